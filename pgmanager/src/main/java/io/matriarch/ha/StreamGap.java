package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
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
    private boolean hasLasted;

    /** Takes in an observation, and returns whether the gap has lasted for {@code ttl}. */
    public boolean isTooLong(Observation seen) {
        Facts f = new Facts(seen, seen.memory());
        Optional<MemberName> now = f.leader().map(LeaderLock::holder).filter(name -> !name.equals(f.me()))
                .filter(name -> runsAsLeader(f.seen().peers().get(name)));
        if (!now.equals(leader)) {
            end();
        }
        leader = now;
        boolean answers = leader.isPresent() && !Liveness.isUnreachable(f, leader.get());
        // A busy server answers late, and may well be streaming.
        boolean isUnknown = f.postgres().state() == PostgresState.RUNNING && !f.postgres().connectable();
        if (answers && !isUnknown) {
            measure(f);
        }
        return answers && hasLasted;
    }

    private void measure(Facts f) {
        PostgresStatus postgres = f.postgres();
        boolean streams = postgres.receiver().filter(receiver -> receiver.status().equals("streaming")).isPresent();
        // A WAL receiver whose WAL is gone calls itself streaming for a moment at each attempt.
        boolean keepsStreaming = streams && streamed;
        streamed = streams;
        if (keepsStreaming || f.settings().nostream() || postgres.restores()) {
            end();
        } else if (!streams) {
            Tick began = since.orElse(f.now());
            since = Optional.of(began);
            // After its start, a delayed replica streams only once it has replayed what it has.
            hasLasted = !f.now().isBefore(began.plus(f.settings().ttl()).plus(postgres.applyDelay()));
        }
    }

    private void end() {
        since = Optional.empty();
        hasLasted = false;
    }

    /** @param last null if the member has never answered */
    private static boolean runsAsLeader(PeerReport last) {
        if (last == null || !last.running() || last.isForeignPrimary()) {
            return false;
        }
        return last.role() == PostgresRole.PRIMARY || last.role() == PostgresRole.STANDBY_LEADER;
    }
}
