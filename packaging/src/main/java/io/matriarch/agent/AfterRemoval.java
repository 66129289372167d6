package io.matriarch.agent;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.PostgresRole;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a {@link LateRemoval} leaves in the store.
 *
 * @param identifier the system identifier of this member's data, if it has any
 * @param initial    {@code bootstrap.dcs}
 * @param server     the state in which this member found its PostgreSQL
 * @param listens    whether another member's PostgreSQL accepts connections
 */
record AfterRemoval(Optional<String> identifier, Map<String, Object> initial, Server server,
        Predicate<Member> listens) {

    enum Server { RUNNING_PRIMARY, STANDBY_LEFT_IN_PAUSE, OTHER }

    /** No guard stops a primary that was left running in a pause, so an election would add a second one. */
    boolean staysPaused(String removed, ClusterView view) {
        if (!view.isPaused() || server == Server.RUNNING_PRIMARY) {
            return false;
        }
        // Its primary's member key may have expired, or that server may be unreachable.
        boolean isFormerStandby = server == Server.STANDBY_LEFT_IN_PAUSE && identifier.equals(Optional.of(removed));
        return isFormerStandby || view.members().values().stream()
                .filter(member -> member.record().role() == PostgresRole.PRIMARY).anyMatch(listens);
    }

    /** Without a configuration, the next leader would restore its cached one, and a founder writes its own. */
    Map<String, Object> config(boolean paused) {
        Map<String, Object> document = new LinkedHashMap<>(identifier.isPresent() || paused ? initial : Map.of());
        if (paused) {
            document.put("pause", true);
        }
        return document;
    }
}
