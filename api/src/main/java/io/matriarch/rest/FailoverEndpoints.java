package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.DroppedRequest;
import io.matriarch.ha.FailsafeList;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders to move the leader lock: written into the store, then watched until their fate is known. */
final class FailoverEndpoints {

    private static final Logger LOG = LoggerFactory.getLogger(FailoverEndpoints.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration FRESH_ENOUGH = Duration.ofSeconds(1);
    /** An event follows its decision at once, and reaches the other members two seconds later. */
    private static final Duration OWN_EVENT = Duration.ofMillis(500);
    private static final Duration SHARED_EVENT = Duration.ofSeconds(3);
    private static final Duration SHORTEST_LOOP_WAIT = Duration.ofSeconds(10);

    private final RestPorts ports;
    private final ClusterReader cluster;
    private final Eligibility eligibility;

    FailoverEndpoints(RestPorts ports, ClusterReader cluster) {
        this.ports = ports;
        this.cluster = cluster;
        this.eligibility = new Eligibility(ports.peers()::ask);
    }

    Reply switchover(Request request) throws Refusal {
        return order(true, request);
    }

    Reply failover(Request request) throws Refusal {
        return order(false, request);
    }

    /** Withdraws a scheduled switchover, which another tool may have written. */
    Reply deleteSwitchover() throws Refusal {
        Optional<FailoverRequest> pending = cluster.fresh().failover().filter(f -> f.scheduledAt().isPresent());
        if (pending.isEmpty()) {
            return Reply.text(404, "no switchover is scheduled");
        }
        WriteResult result = ports.dcs().clearFailover(pending.get().modified(), ClusterReader.TIMEOUT);
        if (result instanceof WriteResult.Rejected) {
            return Reply.errorPage(409, "Conflict", "The request was changed concurrently");
        }
        return result.isApplied() || cluster.fresh().failover().isEmpty() ? Reply.text(200, "scheduled switchover deleted")
                : Reply.text(503, "the store did not confirm the deletion; it may still take effect");
    }

    private Reply order(boolean switchover, Request request) throws Refusal {
        Map<String, Object> body = request.body().required();
        ClusterView view = cluster.fresh();
        FailoverOrder order = FailoverOrder.parse(switchover, body, view, ports.wall().instant());
        if (order.switchover() && !switchover) {
            LOG.warn("received failover request for a named leader: performing a switchover instead");
        }
        boolean promised = ports.board().read().filter(own -> FailsafeList.isEmbedded(own.settings())
                && own.isFailsafeAt(ports.ticker().now())).isPresent();
        if (promised && view.leader().isEmpty()) {
            throw Refusal.text(412, "the primary runs in failsafe mode, without the store. Restore its connections"
                    + " to the Raft peers, or replace it with: matriarch edit-config -s failsafe_mode=false");
        }
        if (order.at().isEmpty()) {
            eligibility.check(order, view);
        }
        Optional<MemberName> leader = order.leader().map(MemberName::new);
        Optional<String> at = order.at().map(TimeText::iso);
        WriteResult written = order.site().isPresent()
                ? ports.dcs().requestSwitchover(leader.orElseThrow(), order.site().get(), at, order.drain(), ClusterReader.TIMEOUT)
                : ports.dcs().requestFailover(leader, order.candidate().map(MemberName::new), at, order.drain(), ClusterReader.TIMEOUT);
        if (written instanceof WriteResult.Rejected || written instanceof WriteResult.Unknown && order.at().isPresent()) {
            return Reply.text(503, "failed to write failover key into DCS");
        }
        if (order.at().isPresent()) {
            return Reply.text(202, "Switchover scheduled");
        }
        ports.control().wake();
        return await(order, view, written);
    }

    /** Waits until the lock has moved, or the request is gone without that. */
    private Reply await(FailoverOrder order, ClusterView before, WriteResult written) {
        Optional<String> holder = before.leader().map(l -> l.holder().value());
        Revision since = written instanceof WriteResult.Applied a ? a.revision() : before.revision();
        boolean isWritten = written.isApplied();
        Duration loopWait = cluster.status().map(s -> s.settings().loopWait()).orElse(SHORTEST_LOOP_WAIT);
        long seconds = 2 * Math.max(SHORTEST_LOOP_WAIT.toSeconds(), loopWait.toSeconds()) + order.drain().map(Duration::toSeconds).orElse(0L);
        Tick end = ports.ticker().now().plus(Duration.ofSeconds(seconds));
        while (ports.ticker().now().isBefore(end)) {
            Optional<ClusterView> view = ports.dcs().view(FRESH_ENOUGH, FRESH_ENOUGH)
                    .filter(v -> v.revision().compareTo(since) >= 0);
            if (view.isPresent()) {
                isWritten |= view.get().failover().isPresent();
                Optional<Reply> fate = order.fate(view.get(), holder, isWritten);
                if (fate.isPresent()) {
                    boolean dropped = written.isApplied() && view.get().leader().map(l -> l.holder().value()).equals(holder);
                    return dropped ? withReasons(fate.get(), view.get().leader().orElseThrow().holder(), since) : fate.get();
                }
            }
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break; // the agent is shutting down; the order stands
            }
        }
        return Reply.text(503, order.title() + " status unknown after " + seconds
                + " seconds; operation may still be in progress");
    }

    /** Adds why the leader has dropped the request. One of an earlier release does not say. */
    private Reply withReasons(Reply failure, MemberName leader, Revision request) {
        boolean here = leader.value().equals(ports.name());
        Duration patience = here ? OWN_EVENT : SHARED_EVENT;
        Tick end = ports.ticker().now().plus(patience);
        try {
            for (long poll = 0; poll < patience.dividedBy(POLL) && ports.ticker().now().isBefore(end); poll++) {
                List<String> reasons = DroppedRequest.reasons(here ? ports.journal().events()
                        : JournalEvent.parseAll(ports.dcs().sharedEvents(FRESH_ENOUGH).getOrDefault(leader, "[]")), request);
                if (!reasons.isEmpty()) {
                    return Reply.text(503, failure.body() + ": " + String.join("; ", reasons));
                }
                Thread.sleep(POLL.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return failure;
    }
}
