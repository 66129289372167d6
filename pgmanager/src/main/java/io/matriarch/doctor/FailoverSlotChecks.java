package io.matriarch.doctor;

import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import java.util.ArrayList;
import java.util.List;

/** Whether PostgreSQL copies the slots with {@code failover = true}, which the agents leave to it. */
final class FailoverSlotChecks {

    private FailoverSlotChecks() {
    }

    static void look(ClusterFacts cluster, Findings found) {
        List<String> slots = cluster.primary().stream().flatMap(primary -> primary.slots().stream())
                .filter(slot -> slot.logical() && slot.kept()).map(ServerFacts.Slot::name).toList();
        if (slots.isEmpty() || cluster.view().members().size() < 2) {
            return;
        }
        List<String> faults = new ArrayList<>();
        for (String setting : List.of("sync_replication_slots", "hot_standby_feedback")) {
            List<MemberName> members = cluster.view().members().values().stream()
                    .filter(member -> isCandidate(cluster, member) && cluster.has(member.name(), setting, "off"))
                    .map(Member::name).toList();
            if (!members.isEmpty()) {
                faults.add(setting + " is off on " + Words.names(members));
            }
        }
        if (!faults.isEmpty()) {
            found.add(Check.SLOTS_LOGICAL, Severity.WARNING, cluster.leader().orElseThrow(),
                    "The slots with failover = true (" + String.join(", ", slots) + ") are not copied, because "
                            + String.join(" and ", faults) + ". A switchover there fails, and a failover loses them.",
                    Remedy.run("matriarch edit-config -p sync_replication_slots=on -p hot_standby_feedback=on"));
        }
    }

    private static boolean isCandidate(ClusterFacts cluster, Member member) {
        return !cluster.view().isLockedBy(member.name()) && !member.record().nofailover();
    }
}
