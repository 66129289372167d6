package io.matriarch.tools;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.config.HostPort;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.raft.RemoteStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The keys of a cluster in its store. One thread. */
final class DcsAccess implements ClusterAccess {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration TO_REMARK = Duration.ofSeconds(1);
    private static final String ADVICE = "A majority of these agents must run and reach each other: check that they run, that 'raft.self_addr' and"
            + " 'raft.partner_addrs' are right, and that no firewall blocks them";

    private final ReplicatedStore store;
    private final StoreDcs dcs;
    private final List<HostPort> tried;
    private final String advice;
    private final Supplier<Optional<StoppedCluster>> stopped;
    private Supplier<Optional<String>> remark = Optional::empty;
    private Supplier<List<JournalEvent>> events;
    /** Instead of the removal itself, once the cluster was found stopped. */
    private Optional<Supplier<WriteResult>> removal = Optional.empty();

    /** Takes the store of a Raft group over, as the other constructor does. */
    DcsAccess(RemoteStore store, ClusterKeys keys, List<HostPort> tried, Supplier<Optional<StoppedCluster>> stopped) {
        this(store, keys, tried, ADVICE, stopped);
        this.remark = () -> store.leadersAccount(TO_REMARK).flatMap(AbsentVoters::sentence);
    }

    /**
     * Takes the store over: closing this closes it.
     *
     * @param tried  the addresses it goes to, for the message when none answers
     * @param advice what to look at then
     */
    DcsAccess(ReplicatedStore store, ClusterKeys keys, List<HostPort> tried, String advice) {
        this(store, keys, tried, advice, Optional::empty);
    }

    private DcsAccess(ReplicatedStore store, ClusterKeys keys, List<HostPort> tried, String advice, Supplier<Optional<StoppedCluster>> stopped) {
        this.stopped = stopped;
        this.advice = advice;
        this.store = store;
        this.dcs = new StoreDcs(store, keys);
        this.events = () -> StoppedCluster.events(dcs);
        this.tried = List.copyOf(tried);
    }

    @Override
    public ClusterView read() {
        return dcs.view(Duration.ZERO, PATIENCE).orElseThrow(() -> unreachable(tried, PATIENCE, advice));
    }

    @Override
    public ClusterView readLast() {
        Optional<ClusterView> answer = dcs.view(Duration.ZERO, PATIENCE);
        if (answer.isPresent()) {
            return answer.get();
        }
        return readStopped();
    }

    private ClusterView readStopped() {
        StoppedCluster cluster = stopped.get().orElseThrow(() -> unreachable(tried, PATIENCE, advice));
        ClusterView view = cluster.read();
        remark = () -> Optional.of(cluster.remark());
        events = cluster::events;
        removal = Optional.of(() -> {
            String next = cluster.remove(view);
            remark = () -> Optional.of(next);
            return new WriteResult.Applied(view.revision());
        });
        return view;
    }

    @Override
    public Known readKnown() {
        Optional<ClusterView> current = dcs.view(Duration.ZERO, PATIENCE);
        Optional<ClusterView> last = current.isPresent() ? current : dcs.lastKnown(PATIENCE).filter(view -> !view.members().isEmpty());
        return last.map(view -> new Known(view, current.isPresent())).orElseGet(() -> new Known(readStopped(), false));
    }

    @Override
    public List<JournalEvent> events() {
        return events.get();
    }

    @Override
    public Optional<String> remark() {
        return remark.get();
    }

    @Override
    public ReplicatedStore replicated() {
        return store;
    }

    @Override
    public WriteResult writeConfig(Map<String, Object> document, Revision expected) {
        return dcs.writeConfig(document, Optional.of(expected), PATIENCE);
    }

    @Override
    public WriteResult requestFailover(Optional<MemberName> leader, Optional<MemberName> candidate,
                                       Optional<String> scheduledAt) {
        return dcs.requestFailover(leader, candidate, scheduledAt, PATIENCE);
    }

    @Override
    public WriteResult requestFailover(Optional<MemberName> leader, Optional<MemberName> candidate, Optional<String> scheduledAt,
                                       Optional<Duration> drain) {
        return dcs.requestFailover(leader, candidate, scheduledAt, drain, PATIENCE);
    }

    @Override
    public WriteResult clearFailover(Revision expected) {
        return dcs.clearFailover(expected, PATIENCE);
    }

    @Override
    public WriteResult remove() {
        return removal.map(Supplier::get).orElseGet(() -> dcs.removeCluster(PATIENCE));
    }

    @Override
    public void close() {
        dcs.close();
        store.close();
    }

    /** The error for a store that does not answer. */
    static CtlError unreachable(List<HostPort> tried, Duration waited) {
        return unreachable(tried, waited, ADVICE);
    }

    private static CtlError unreachable(List<HostPort> tried, Duration waited, String advice) {
        return new CtlError("the store did not answer within " + waited.toSeconds() + " s; tried "
                + tried.stream().map(HostPort::toString).collect(Collectors.joining(", "))
                + ". " + advice);
    }
}
