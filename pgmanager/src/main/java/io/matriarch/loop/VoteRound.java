package io.matriarch.loop;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.Tick;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The votes for one request as they come in, however often it is sent. A vote that came too late for one wait counts in the
 * next: who is cut stays cut. Any thread.
 */
final class VoteRound {

    /** The second question replaces one that went into a dead connection. More would only burden a slow voter. */
    private static final int MOST_OPEN = 2;
    /** A member that has accepted a connection may lose one packet. */
    private static final int FAILURES_AFTER_CONTACT = 2;

    private final OperatorIntent.CutRequest request;
    private final Map<MemberName, CutVote> votes = new HashMap<>();
    private final Map<MemberName, Integer> open = new HashMap<>();
    private final Map<MemberName, String> refusals = new HashMap<>();
    /** For each member, the failed attempts after which its vote is no longer expected. */
    private final Map<MemberName, Integer> failuresLeft = new HashMap<>();

    VoteRound(OperatorIntent.CutRequest request) {
        this.request = request;
    }

    boolean isOf(OperatorIntent.CutRequest other) {
        return other.equals(request);
    }

    /** Notes that a member is asked; false when it has voted already, or has enough questions open. */
    synchronized boolean ask(MemberName name) {
        boolean needed = !votes.containsKey(name) && open.getOrDefault(name, 0) < MOST_OPEN;
        if (needed) {
            open.merge(name, 1, Integer::sum);
            failuresLeft.putIfAbsent(name, 1);
        }
        return needed;
    }

    /** Checks whether a member has been asked, and has not answered yet. */
    synchronized boolean isOpen(MemberName name) {
        return open.containsKey(name) && !votes.containsKey(name);
    }

    /** Notes whether a member accepts connections. That matters only while it owes an answer. */
    synchronized void reached(MemberName name, boolean accepts) {
        if (isOpen(name)) {
            failuresLeft.compute(name, (n, left) -> accepts ? FAILURES_AFTER_CONTACT : left - 1);
        }
    }

    /** Returns the members that have voted or may still do so. */
    synchronized Set<MemberName> voting() {
        return failuresLeft.keySet().stream().filter(name -> votes.containsKey(name) || failuresLeft.get(name) > 0)
                .collect(Collectors.toSet());
    }

    /** What became of one question; null when there was no answer. A vote for something else counts for nothing. */
    synchronized void settle(MemberName name, CutVote vote) {
        open.computeIfPresent(name, (n, questions) -> questions > 1 ? questions - 1 : null);
        if (vote != null && vote.epoch().equals(request.epoch())) {
            votes.put(name, vote);
        }
        failuresLeft.merge(name, -1, Integer::sum);
        notifyAll();
    }

    /** Notes a refusal. Returns whether it is the member's first, or has another reason than before. */
    synchronized boolean refused(MemberName name, String refusal) {
        failuresLeft.put(name, 0);
        return !refusal.equals(refusals.put(name, refusal));
    }

    /** Waits until so many have voted or nobody is left who might, at most until {@code end}. The votes so far. */
    synchronized Map<MemberName, CutVote> await(int needed, Ticker ticker, Tick end) {
        try {
            for (long left = left(ticker, end); left > 0 && votes.size() < needed && !open.isEmpty(); left = left(ticker, end)) {
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new HashMap<>(votes);
    }

    private static long left(Ticker ticker, Tick end) {
        return end.since(ticker.now()).toMillis();
    }
}
