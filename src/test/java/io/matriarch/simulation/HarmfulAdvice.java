package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.doctor.Finding;
import io.matriarch.explain.Advice;
import io.matriarch.explain.Assessment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Judges advice by the simulated world: a command that destroys data needs a cause that really exists. */
final class HarmfulAdvice {

    /** No simulated fault is cured by one of these. */
    private static final Pattern NEVER_NEEDED = Pattern.compile("reinit|node remove|raft remove|drop_replication_slot"
            + "|^rm |create-stanza|force-new-cluster(?! --help)|matriarch failover (?!.*--plan)");

    private final World world;
    private final long staleness;
    private final Map<MemberName, Long> blockedAt = new TreeMap<>();
    private long servedAt;

    /** @param staleness how long ago a cause may have ended */
    HarmfulAdvice(World world, long staleness) {
        this.world = world;
        this.staleness = staleness;
    }

    void recordTruth() {
        for (Host host : world.databases()) {
            RestoreVolume volume = world.restores().volume(host);
            PgServer server = host.server().orElseThrow();
            if (volume.tight && !volume.kept.isEmpty() && !server.isPresent()) {
                blockedAt.put(host.name(), world.now());
            }
            if (server.acceptsWrites()) {
                servedAt = world.now();
            }
        }
    }

    /** Returns the commands of {@code explain} and of the doctor that would destroy data without need. */
    List<String> in(Assessment state, List<Finding> findings) {
        List<String> harmful = new ArrayList<>();
        for (Advice step : state.advice()) {
            String command = step.command().orElse("");
            boolean isBlocked = isRecent(step.member().map(blockedAt::get).orElse(0L));
            if (isHarmful(command) || (command.contains("restore finish") && !isBlocked)) {
                harmful.add(command);
            }
        }
        findings.stream().flatMap(found -> found.fix().command().stream()).filter(this::isHarmful)
                .forEach(harmful::add);
        return harmful;
    }

    private boolean isHarmful(String command) {
        return NEVER_NEEDED.matcher(command).find() || (command.contains("restore finish") && !isRecent(servedAt));
    }

    private boolean isRecent(long time) {
        return time > 0 && world.now() - time <= staleness;
    }
}
