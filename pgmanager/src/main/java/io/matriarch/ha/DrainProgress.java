package io.matriarch.ha;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which sessions a drain waits for, and which it ends. One for each drain, given one look at the sessions after the other; all times count
 * from the announcement of the hold.
 *
 * <p>First everybody goes on working, until the transactions of that moment are over and clients that have just connected have had time
 * for what they came for. Then each session is ended between two transactions. Sessions that begin later have not come through a router:
 * to wait for them, or to end them, would never stop.
 */
public final class DrainProgress {

    /** Until routers have heard of the hold. */
    static final Duration TO_HOLD = Duration.ofMillis(100);
    /** A router on a busy machine may let connections through for so long. */
    static final Duration LATE_ROUTER = Duration.ofMillis(400);
    /** A session that is younger may be idle only because its first statement is on its way. */
    static final Duration YOUNG = Duration.ofSeconds(2);
    /** For how long such a session is left alone after its login. */
    static final Duration FIRST_STATEMENT = Duration.ofMillis(600);

    private final Map<Long, Watched> watched = new HashMap<>();
    private boolean looked;
    private boolean ending;

    /**
     * One process that serves a client.
     *
     * @param age         since it began; empty while it logs in
     * @param transaction tells its open transaction from the next one; empty while there is none
     */
    public record Session(long pid, Optional<Duration> age, Optional<String> transaction) {
    }

    /**
     * What follows from one look.
     *
     * @param end  processes to end now
     * @param over nobody is waited for any more
     */
    public record Step(List<Long> end, boolean over) {
    }

    private record Watched(Duration sparedUntil, Optional<String> transaction) {

        boolean isStillIn(Session session) {
            return transaction.isPresent() && transaction.equals(session.transaction);
        }
    }

    public Step next(List<Session> sessions, Duration now) {
        boolean admits = !ending && (!looked || now.compareTo(LATE_ROUTER) < 0);
        looked = true;
        List<Session> counted = sessions.stream().filter(session -> admits || watched.containsKey(session.pid)).toList();
        if (!ending) {
            counted.forEach(session -> watch(session, now));
            if (now.compareTo(TO_HOLD) < 0 || counted.stream().anyMatch(session -> isAwaited(session, now))) {
                return new Step(List.of(), false);
            }
            ending = true;
            counted.forEach(session -> watched.put(session.pid, new Watched(Duration.ZERO, session.transaction)));
        }
        // one that goes from transaction to transaction is never seen idle: it is ended as the next one begins
        List<Long> end = counted.stream().filter(session -> !isAwaited(session, now)).map(Session::pid).toList();
        end.forEach(watched::remove);
        return new Step(end, end.size() == counted.size());
    }

    private void watch(Session session, Duration now) {
        if (session.age.isEmpty() || !watched.containsKey(session.pid)) {
            boolean young = session.age.orElse(Duration.ZERO).compareTo(YOUNG) < 0;
            watched.put(session.pid, new Watched(young ? now.plus(FIRST_STATEMENT) : Duration.ZERO, session.transaction));
        }
    }

    private boolean isAwaited(Session session, Duration now) {
        Watched known = watched.get(session.pid);
        return now.compareTo(known.sparedUntil) < 0 || known.isStillIn(session);
    }
}
