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

    enum Server { PRIMARY_LEFT_IN_PAUSE, STANDBY_LEFT_IN_PAUSE, OTHER }

    /** No guard stops a primary that was left running in a pause, so an election would add a second one. */
    boolean staysPaused(String removed, ClusterView view) {
        boolean keepsItsData = identifier.equals(Optional.of(removed));
        if (!view.isPaused() || !keepsItsData || server == Server.PRIMARY_LEFT_IN_PAUSE) {
            return false;
        }
        return server == Server.STANDBY_LEFT_IN_PAUSE || view.members().values().stream()
                .filter(member -> member.record().role() == PostgresRole.PRIMARY).anyMatch(listens);
    }

    /** Without a configuration, the next leader would restore its cached one. A founder has none. */
    Map<String, Object> config(boolean paused) {
        Map<String, Object> document = new LinkedHashMap<>(identifier.isPresent() ? initial : Map.of());
        if (paused) {
            document.put("pause", true);
        }
        return document;
    }
}
