package io.matriarch.tools.migrate;

import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.StandbyRule;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives Patroni's sync key, of which {@code /cluster} shows neither the leader nor the quorum. Pure. */
final class DerivedSync {

    static final String MODE = "synchronous_mode";

    private DerivedSync() {
    }

    /** Returns whether the leader keeps a sync key under this configuration. */
    static boolean applies(DynamicConfig config) {
        boolean synchronous = DynamicConfig.isOn(config.document().get(MODE)) || isQuorum(config);
        return synchronous && StandbyCluster.of(config.document()).isEmpty();
    }

    static boolean isQuorum(DynamicConfig config) {
        return "quorum".equalsIgnoreCase(String.valueOf(config.document().get(MODE)));
    }

    /**
     * Returns the key, or empty if the two sources disagree.
     *
     * @param shown        the synchronous standbys in {@code /cluster}
     * @param standbyNames {@code synchronous_standby_names} of the leader
     */
    static Optional<SyncState> of(MemberName leader, Set<MemberName> shown, String standbyNames) {
        StandbyRule rule = StandbyRule.parse(standbyNames);
        // In strict mode, "*" stands for a standby that has yet to come.
        boolean awaitsAnyone = shown.isEmpty() && folded(rule.members()).equals(Set.of("*"));
        if (!awaitsAnyone && !folded(rule.members()).equals(folded(shown))) {
            return Optional.empty();
        }
        int quorum = Math.max(0, shown.size() - rule.number());
        return Optional.of(new SyncState(Optional.of(leader), quorum, shown, Revision.ABSENT));
    }

    static String disagreement(MemberName leader, Set<MemberName> shown, String standbyNames) {
        return "Patroni's synchronous standbys are " + shown + ", but synchronous_standby_names on " + leader
                + " is '" + standbyNames + "'";
    }

    private static Set<String> folded(Set<MemberName> names) {
        return names.stream().map(name -> name.value().toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }
}
