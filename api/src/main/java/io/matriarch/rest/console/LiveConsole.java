package io.matriarch.rest.console;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.config.RestApiConfig;
import io.matriarch.dcs.Background;
import io.matriarch.doctor.Finding;
import io.matriarch.ha.Tick;
import io.matriarch.loop.MemberCalls;
import io.matriarch.loop.NodeStatus;
import io.matriarch.rest.ClusterEvents;
import io.matriarch.rest.Console;
import io.matriarch.rest.Evidence;
import io.matriarch.rest.ExplanationOfPast;
import io.matriarch.rest.JsonText;
import io.matriarch.rest.RestPorts;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console of a running agent. It looks at the cluster once a second while a page is open, whoever many there are, and every ten seconds for
 * the curves; without the store or PostgreSQL it says what it knows, and of when. Threads: any.
 */
public final class LiveConsole implements Console, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LiveConsole.class);
    private static final Duration PACE = Duration.ofMillis(950);
    /** Of a document that is given again. */
    private static final Duration SAME = Duration.ofMillis(900);
    private static final Duration STORE = Duration.ofMillis(300);
    /** The own peer hears from the Raft leader several times a second. */
    private static final Duration CURRENT = Duration.ofSeconds(2);
    private static final Duration EVER = Duration.ofDays(36_500);
    /** How old the looks at PostgreSQL may get while somebody watches. */
    private static final Duration LOOK = Duration.ofSeconds(2);
    private static final ClusterView NOTHING = new ClusterView(Revision.ABSENT, Optional.empty(), Optional.empty(), new TreeMap<>(), DynamicConfig.ABSENT,
            Optional.empty(), TimelineHistory.ABSENT, new ClusterStatus(Lsn.ZERO, Map.of(), List.of()), Optional.empty(), Map.of());

    private final RestPorts ports;
    private final Sources sources;
    private final MemberName me;
    private final LiveMembers members;
    private final ClusterEvents events;
    private final LiveMember self;
    private final LiveActions actions;
    private final LiveSubscribers subscribers = new LiveSubscribers();
    private final Curves curves = new Curves();
    private final Background.Repetition samples;
    private Optional<Background.Repetition> rounds = Optional.empty();
    /** Of the looks, which come one after the other. */
    private final WalHistory wal = new WalHistory();
    private Optional<Look> last = Optional.empty();
    private Instant read = Instant.EPOCH;
    private volatile Optional<String> refusal = Optional.of("the agent is starting");

    /**
     * What it asks besides.
     *
     * @param findings what the doctor of this member found last
     * @param group    the voters as the own peer sees them; empty without one
     * @param calls    the way to the other members, for the console alone; closed with this
     */
    public record Sources(Supplier<List<Finding>> findings, Supplier<List<GroupPeer>> group, MemberCalls calls) {
    }

    private record Look(Tick at, Snapshot snapshot, Map<String, Object> state) {
    }

    /** Begins with the curves. */
    public LiveConsole(RestPorts ports, Sources sources) {
        this.ports = ports;
        this.sources = sources;
        this.me = new MemberName(ports.name());
        this.members = new LiveMembers(me, sources.calls(), ports.ticker(), ports.wall());
        this.actions = new LiveActions(me, () -> now().snapshot(), sources.calls());
        this.events = new ClusterEvents(ports.journal(), ports.dcs(), ports.name());
        this.self = new LiveMember(ports, sources, members);
        this.samples = Background.repeat(LOG, "sample the curves", Curves.STEP, () -> curves.add(self.position()));
    }

    @Override
    public void serve(RestApiConfig config) {
        refusal = !config.consoleActions() ? Optional.of("The cluster can be changed from here with console: {actions: true} in the configuration file of "
                + me + ".") : config.authentication().isEmpty() ? Optional.of("The cluster can be changed from here once restapi.authentication has a login.")
                : Optional.empty();
    }

    @Override
    public Optional<Answer> get(String name, Map<String, String> query) {
        return switch (name) {
            case "state" -> Optional.of(new Answer(200, JsonText.write(state())));
            case "member" -> Optional.of(new Answer(200, self.document(Optional.ofNullable(query.get(LiveMember.MAX_AGE)).filter(text -> text.matches("\\d{1,9}"))
                    .map(text -> Duration.ofMillis(Long.parseLong(text))))));
            case "samples" -> Optional.of(new Answer(200, JsonText.write(curves.document())));
            case "plan" -> Optional.of(actions.plan(query));
            case "action" -> Optional.of(actions.progress(Optional.ofNullable(query.get("id"))));
            case "outage" -> Optional.of(outage(query));
            case "curves" -> Optional.of(new Answer(200, JsonText.write(Curves.merge(Map.of(me, curves.document()), wall()))));
            default -> Optional.empty();
        };
    }

    @Override
    public Answer act(Map<String, Object> action, Optional<String> authorization) {
        return refusal.map(why -> LiveActions.refused(403, why)).orElseGet(() -> actions.begin(action, authorization.orElse("")));
    }

    /** As {@code explain failover N} tells it, in the zone of the subscriber. */
    private Answer outage(Map<String, String> query) {
        String number = query.getOrDefault("n", "1");
        if (!number.matches("[1-9]\\d{0,5}")) {
            return LiveActions.refused(400, "n: a number from 1 on is expected");
        }
        try {
            Evidence seen = now().snapshot().seen().in(ZoneId.of(query.getOrDefault("zone", "Z")));
            return new Answer(200, JsonText.write(Map.of("lines", ExplanationOfPast.failover(seen, Integer.parseInt(number)))));
        } catch (DateTimeException e) {
            return LiveActions.refused(400, "zone: a name such as Europe/Berlin is expected");
        }
    }

    @Override
    public Optional<Subscription> follow(Subscriber subscriber) {
        Optional<Subscription> subscription = subscribers.add(subscriber);
        if (subscription.isPresent()) {
            begin();
            Background.run(LOG, "greet a page", CompletableFuture.runAsync(() -> LiveSubscribers.greet(subscriber, state())));
        }
        return subscription;
    }

    private void begin() {
        synchronized (subscribers) {
            if (rounds.isEmpty()) {
                rounds = Optional.of(Background.repeat(LOG, "watch the cluster", PACE, this::round));
            }
        }
    }

    private void round() {
        synchronized (subscribers) {
            if (subscribers.isEmpty()) {
                rounds.ifPresent(Background.Repetition::close);
                rounds = Optional.empty();
                return;
            }
        }
        subscribers.tell(state(), wall());
    }

    private Map<String, Object> state() {
        return now().state();
    }

    private synchronized Look now() {
        Tick now = ports.ticker().now();
        if (last.filter(look -> now.since(look.at()).compareTo(SAME) < 0).isEmpty()) {
            Snapshot snapshot = look();
            last = Optional.of(new Look(now, snapshot, StateDocument.of(snapshot)));
        }
        return last.get();
    }

    private Snapshot look() {
        Optional<ClusterView> current = ports.dcs().view(CURRENT, STORE);
        Optional<NodeStatus> known = ports.board().read();
        read = current.isPresent() ? wall() : known.map(NodeStatus::dcsLastSeen).filter(read::isBefore).orElse(read);
        ClusterView view = current.or(() -> known.flatMap(NodeStatus::cluster)).or(() -> ports.dcs().view(EVER, STORE)).orElse(NOTHING);
        Map<MemberName, MemberAnswer> answers = members.ask(view, LOOK);
        MemberAnswer.parse(self.document(Optional.of(LOOK)), wall()).ifPresent(own -> answers.put(me, own));
        return Snapshots.of(new Snapshots.Found(ports.scope(), view, current.isPresent(), read), answers, lags(view, answers), events.all(STORE),
                wall(), new Snapshot.Server(me, ports.program().orElse(ports.version()), refusal));
    }

    private Map<MemberName, Snapshot.Lag> lags(ClusterView view, Map<MemberName, MemberAnswer> answers) {
        view.leader().map(lock -> answers.get(lock.holder())).ifPresent(leads -> leads.position().ifPresent(position -> wal.note(leads.at(), position)));
        Map<MemberName, Snapshot.Lag> lags = new TreeMap<>();
        answers.forEach((name, answer) -> {
            if (!view.isLockedBy(name)) {
                answer.position().flatMap(position -> wal.lag(answer.at(), position)).ifPresent(lag -> lags.put(name, lag));
            }
        });
        return lags;
    }

    /** To the millisecond, as journals have it. */
    private Instant wall() {
        return ports.wall().instant().truncatedTo(ChronoUnit.MILLIS);
    }

    @Override
    public void close() {
        samples.close();
        synchronized (subscribers) {
            rounds.ifPresent(Background.Repetition::close);
        }
        sources.calls().close();
    }
}
