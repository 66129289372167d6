package io.matriarch.loop;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import io.matriarch.ha.Contacts.Probes;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Port: asks other members for their status over their REST API. */
public interface PeerProbe extends AutoCloseable {

    /**
     * Asks and waits: until everyone in {@code needed} has answered and those in {@code welcome} have answered or had
     * 100 ms, at most {@code patience} in all.
     *
     * @param apiUrls where each member is to be asked
     * @return the answers that came; members that did not answer are missing
     */
    Map<MemberName, PeerReport> ask(Map<MemberName, String> apiUrls, Set<MemberName> needed,
                                    Set<MemberName> welcome, Duration patience);

    /** Returns whether an {@link #ask} since then has left out a needed member for lack of a thread. */
    @Internal
    default boolean hasSkippedSince(Tick since) {
        return false;
    }

    /** Asks members for a sign of life, everyone at once, and returns without waiting. What they answer is {@link #heard}. */
    default void call(Map<MemberName, String> apiUrls) {
    }

    /**
     * The newest answer of each member to any question for its status, also when it came after {@link #ask} had returned, with the
     * moment that the question was put. One that refuses connections by now is missing.
     */
    default Map<MemberName, PeerReport> heard() {
        return Map.of();
    }

    /** Returns how each member's agent has reacted to the questions for its status. */
    default Map<MemberName, Probes> probes() {
        return Map.of();
    }

    /**
     * Asks members to cut themselves, everyone at once, and returns without waiting for them.
     *
     * @param apiUrls where each member is to be asked
     * @param request what they are asked
     * @return waits until {@code needed} of them have voted, at most until {@code patience} has passed since they were
     *         asked, and gives the votes that came by then, all of the request's epoch; with them those that came too late
     *         for an equal request before. By the same thread
     */
    Supplier<Map<MemberName, CutVote>> cut(Map<MemberName, String> apiUrls, OperatorIntent.CutRequest request, int needed,
                                           Duration patience);

    /**
     * Returns the members that were sent the latest request of {@link #cut}, and have neither refused it nor become
     * unreachable. By the same thread.
     */
    @Internal
    default Set<MemberName> voting() {
        return Set.of();
    }

    /**
     * Asks members to promise not to take the leader lock while the asker leads without the store; waits for all of them.
     *
     * @param apiUrls  where each member is to be asked
     * @param question the body of the request
     * @return how far those are that have promised it; zero for one that does not say
     */
    default Map<MemberName, Lsn> failsafe(Map<MemberName, String> apiUrls, String question, Duration patience) {
        return Map.of();
    }

    /** The same without waiting. {@code then} runs on any thread; it need not run if a promise is missing. */
    @Internal
    default void failsafe(Map<MemberName, String> apiUrls, String question, Duration patience,
                          Consumer<Map<MemberName, Lsn>> then) {
    }

    /** As {@link #call}, for a caller that repeats it several times a second. A lost connection attempt is given up. */
    default void probe(MemberName name, String apiUrl) {
        call(Map.of(name, apiUrl));
    }

    /**
     * Asks a standby to replace its stalled replication connection, and returns without waiting.
     *
     * @param accepted runs on any thread if the standby has given up the connection; never for an older agent
     */
    default void reconnect(MemberName standby, String apiUrl, MemberName leader, Runnable accepted) {
    }

    @Override
    void close();

    /** Returns how much longer than usual an answer may take, if the member's answers have repeatedly been late. */
    default Duration slack(MemberName member) {
        return Duration.ZERO;
    }
}
