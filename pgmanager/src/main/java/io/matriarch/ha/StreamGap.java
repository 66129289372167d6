package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.config.Internal;
import java.util.Optional;

/**
 * Measures for how long a replica has failed to stream from a leader that answers it. Such a replica should get no new
 * readers, and its pod is not ready. Without such a leader the rule is off, so it never excludes all members. Pure; one
 * thread at a time.
 */
@Internal
public final class StreamGap {

    private Optional<MemberName> leader = Optional.empty();
    private Optional<Tick> since = Optional.empty();
    private boolean streamed;

    /** Takes in an observation, and returns whether the gap has lasted for {@code ttl}. */
    public boolean isTooLong(Observation seen) {
        Facts f = new Facts(seen, seen.memory());
        PostgresStatus postgres = f.postgres();
        Optional<MemberName> holder = f.leader().map(LeaderLock::holder).filter(name -> !name.equals(f.me()));
        boolean streams = postgres.receiver().filter(receiver -> receiver.status().equals("streaming")).isPresent();
        // A WAL receiver whose WAL is gone calls itself streaming for a moment at each attempt.
        boolean keepsStreaming = streams && streamed;
        boolean needsNoStream = f.settings().nostream() || postgres.restores();
        if (keepsStreaming || needsNoStream || !holder.equals(leader)) {
            since = Optional.empty();
        }
        streamed = streams;
        leader = holder;
        if (keepsStreaming || needsNoStream || holder.isEmpty() || !answersAsLeader(f, holder.get())) {
            return false;
        }
        Tick began = since.orElse(f.now());
        since = Optional.of(began);
        // After its start, a delayed replica streams only once it has replayed what it has.
        return !f.now().isBefore(began.plus(f.settings().ttl()).plus(postgres.applyDelay()));
    }

    private static boolean answersAsLeader(Facts f, MemberName name) {
        if (Liveness.isUnreachable(f, name)) {
            return false;
        }
        PeerReport report = f.seen().peers().get(name);
        boolean leads = report.role() == PostgresRole.PRIMARY || report.role() == PostgresRole.STANDBY_LEADER;
        return leads && report.running() && !report.isForeignPrimary();
    }
}
