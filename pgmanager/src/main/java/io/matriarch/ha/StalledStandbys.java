package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Decision.Note;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Standbys that stay connected but flush nothing, as when their volume hangs. The evidence is the primary's own, so it
 * needs no answer from the standby's agent.
 *
 * <p>Such a standby is passed over after half of {@code primary_stall_timeout} if others can take its place. Otherwise
 * commits wait for the whole timeout, because afterwards fewer members have them.
 */
final class StalledStandbys {

    private StalledStandbys() {
    }

    /** Returns the waits that this observation shows. Time in which the agent did not look proves nothing. */
    static Map<MemberName, FlushWait> observe(Facts f, Map<MemberName, FlushWait> before) {
        Map<MemberName, FlushWait> waits = new HashMap<>();
        SyncCandidates.connected(f).forEach((name, row) -> {
            if (row.sent().compareTo(row.flushed()) > 0) {
                FlushWait known = before.get(name);
                boolean continues = known != null && known.flushed().equals(row.flushed())
                        && f.now().since(known.lastSeen()).compareTo(Vitals.LONGEST_GAP) <= 0;
                waits.put(name, new FlushWait(row.flushed(), continues ? known.since() : f.now(), f.now()));
            }
        });
        return waits;
    }

    /** Returns the candidates that commits may still wait for, in their order. */
    static List<MemberName> without(Facts f, List<MemberName> candidates) {
        Optional<Duration> timeout = timeout(f);
        if (timeout.isEmpty()) {
            return candidates;
        }
        Duration half = timeout.get().dividedBy(2);
        // storage that hangs for several standbys must not make the one that is noticed last a replacement
        long healthy = candidates.stream().filter(name -> !hasWaited(f, name, half.dividedBy(2))).count();
        boolean replaceable = healthy >= f.settings().sync().nodeCount();
        Set<MemberName> awaited = StandbyRule.parse(f.postgres().standbyNames().text()).members();
        return candidates.stream()
                .filter(name -> !hasWaited(f, name, replaceable || !awaited.contains(name) ? half : timeout.get()))
                .toList();
    }

    /** Returns the time until a standby has waited for half of the timeout, if that comes before the usual tick. */
    static Optional<Duration> nextCheck(Facts f) {
        return timeout(f).flatMap(timeout -> f.memory().sync().waits().values().stream()
                .map(wait -> timeout.dividedBy(2).minus(wait.length()))
                .filter(left -> left.compareTo(Duration.ZERO) > 0 && left.compareTo(Facts.CALM) < 0)
                .min(Duration::compareTo));
    }

    /** Names the stalled standbys that commits no longer wait for under the next rule. */
    static List<Note> notes(Facts f, StandbyRule next) {
        Optional<Duration> half = timeout(f).map(timeout -> timeout.dividedBy(2));
        return StandbyRule.parse(f.postgres().standbyNames().text()).members().stream().sorted()
                .filter(name -> half.isPresent() && hasWaited(f, name, half.get()) && !next.members().contains(name))
                .map(name -> Note.warning("Synchronous standby " + name + " has flushed no WAL for "
                        + f.memory().sync().waits().get(name).length().toSeconds()
                        + " s, so commits no longer wait for it; check its data volume and its network"))
                .toList();
    }

    private static boolean hasWaited(Facts f, MemberName name, Duration time) {
        FlushWait wait = f.memory().sync().waits().get(name);
        return wait != null && wait.length().compareTo(time) >= 0;
    }

    private static Optional<Duration> timeout(Facts f) {
        return StallRules.timeout(f.memory().upkeep().config(), f.settings());
    }
}
