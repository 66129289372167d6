package io.matriarch.store;

import io.matriarch.config.Internal;
import java.util.Optional;
import java.util.UUID;

/**
 * What the holder of the leader lock tells the store with a renewal, beside the life that it asks for.
 *
 * <p>Peers before 0.5.0 refuse a command with a further field, so the terms take the place of the WAL position in
 * {@link Command.LeaseRenew}, which no version evaluates. From the highest bit on, that number has eight bits that are
 * set, 20 for {@code countedMillis}, 15 for {@code limitMillis} and 21 for {@code peer}. The terms hold only for the
 * renewal that carries them.
 *
 * @param countedMillis the time on which the holder and its guard rely. The lease never ends earlier
 * @param limitMillis   the most to which a slow Raft leader may stretch the lease; 0 if the holder does not know it
 * @param peer          the {@link #tagOf tag} of the Raft peer on the holder's machine; {@link #NO_PEER} without one
 */
@Internal
public record LeaseTerms(long countedMillis, long limitMillis, int peer) {

    public static final int NO_PEER = 0;

    private static final long MARK = 0xFFL << 56;
    private static final int COUNTED_SHIFT = 36;
    private static final int LIMIT_SHIFT = 21;
    private static final long MOST_COUNTED = (1 << 20) - 1;
    private static final long MOST_LIMIT = (1 << 15) - 1;
    private static final int MOST_PEER = (1 << 21) - 1;

    /** Returns a short form of a peer's identity. */
    public static int tagOf(UUID peer) {
        return 1 + Math.floorMod(peer.getLeastSignificantBits(), MOST_PEER);
    }

    /** Returns the terms of a renewal. Without them, its whole life counts. */
    public static Optional<LeaseTerms> of(Command.LeaseRenew renewal) {
        long bits = renewal.position();
        if ((bits & MARK) != MARK) {
            return Optional.empty();
        }
        return Optional.of(new LeaseTerms((bits >>> COUNTED_SHIFT) & MOST_COUNTED, (bits >>> LIMIT_SHIFT) & MOST_LIMIT,
                (int) bits & MOST_PEER));
    }

    /** Returns a renewal with these terms, or without any if the counted time is too long to be told. */
    public Command.LeaseRenew renewal(long lease, long lifeMillis) {
        long bits = MARK | (countedMillis << COUNTED_SHIFT) | (Math.min(limitMillis, MOST_LIMIT) << LIMIT_SHIFT) | peer;
        return new Command.LeaseRenew(lease, countedMillis > MOST_COUNTED ? 0 : bits, lifeMillis);
    }
}
