package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Closed;
import io.matriarch.ha.Contacts.Probes;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Tick;
import io.matriarch.loop.HeardReports;
import io.matriarch.loop.NodeStatus;
import io.matriarch.loop.PeerProbe;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** How one agent asks the others: over the links there are, answered from what the other agent last published. */
final class SimulatedPeers implements PeerProbe {

    private static final long WELCOME = 100 * Options.MILLI;
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Pattern LEASE = Pattern.compile("\"lease_ms\":(\\d+)");
    private static final Pattern WAIT = Pattern.compile("\\bwait=(\\d+)");
    private static final Duration LATEST = Duration.ofSeconds(15);
    private static final long VOTER_ACCEPTS = 600 * Options.MILLI;

    private final Machine me;
    private final Network network;
    private final Map<String, Host> byAddress;
    private final Chance chance;
    private final HeardReports heard = new HeardReports();
    private Votes round = new Votes(null, Map.of(), Map.of());
    private Runnable onVote = () -> { };

    /** What has become of one request, however often it was sent. */
    private record Votes(OperatorIntent.CutRequest request, Map<MemberName, CutVote> given,
                         Map<MemberName, Boolean> possible) {
    }

    SimulatedPeers(Machine me, Network network, Map<String, Host> byAddress, Chance chance) {
        this.me = me;
        this.network = network;
        this.byAddress = byAddress;
        this.chance = chance;
    }

    @Override
    public Map<MemberName, PeerReport> ask(Map<MemberName, String> apiUrls, Set<MemberName> needed,
                                           Set<MemberName> welcome, Duration patience) {
        Map<MemberName, PeerReport> reports = new TreeMap<>();
        Set<MemberName> needs = new TreeSet<>(needed);
        needs.retainAll(apiUrls.keySet());
        Set<MemberName> everyone = new TreeSet<>(needs);
        welcome.stream().filter(apiUrls::containsKey).forEach(everyone::add);
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        Tick begun = me.now();
        Runnable check = () -> {
            boolean late = me.now().since(begun).toNanos() >= WELCOME;
            if (reports.keySet().containsAll(late ? needs : everyone)) {
                enough.complete(true);
            }
        };
        everyone.forEach(name -> question(name, apiUrls.get(name), begun, report -> {
            reports.put(name, report);
            check.run();
        }));
        me.onAgent(me.clock().toReal(WELCOME) + 1, check);
        me.await(me.clock().toReal(patience.toNanos()), enough);
        return Map.copyOf(reports);
    }

    /** Asks one member for its status; what comes late is heard all the same. */
    private void question(MemberName name, String where, Tick asked, Consumer<PeerReport> then) {
        heard.asked(name, asked);
        URI url = URI.create(where);
        Host host = byAddress.get(url.getHost());
        if (host == null || !network.isUp(me.id(), host.id())) {
            return;
        }
        if (host.machine().isOn() && !host.machine().isAgentAlive()) {
            answer(host, host.answers().isStarting() ? () -> heard.starting(name, me.now())
                    : () -> heard.refused(name, me.now()));
            return;
        }
        host.machine().onAgent(wayTo(host) + host.machine().work(chance.between(Options.MILLI, 5 * Options.MILLI)), () ->
                host.agent().ifPresent(agent -> agent.status(look(url), status -> answer(host, () -> {
                    if (me.now().since(asked).compareTo(LATEST) < 0) {
                        PeerReport report = report(status).to(asked, Optional.empty());
                        heard.answered(name, report);
                        then.accept(report);
                    }
                }))));
    }

    @Override
    public void call(Map<MemberName, String> apiUrls) {
        new TreeMap<>(apiUrls).forEach((name, url) -> question(name, url, me.now(), report -> { }));
    }

    @Override
    public Map<MemberName, PeerReport> heard() {
        return heard.all();
    }

    @Override
    public Map<MemberName, Probes> probes() {
        return heard.probes();
    }

    /** How long the answer may wait for a new look at the server; zero when the last one will do. */
    private static Duration look(URI url) {
        Matcher wait = WAIT.matcher(Optional.ofNullable(url.getQuery()).orElse(""));
        return url.getQuery() == null ? Duration.ZERO : wait.find() ? Duration.ofMillis(Long.parseLong(wait.group(1))) : LOOK;
    }

    private PeerReport report(NodeStatus status) {
        PostgresStatus postgres = status.postgres();
        return new PeerReport(me.now(), postgres.connectable() || postgres.closed() == Closed.CONSISTENT, postgres.role(), postgres.position(),
                postgres.timeline(), postgres.guard().trouble().isPresent(), status.tags()).with(postgres.vitals().report())
                .waitingFor(Math.max(0, postgres.received().value() - postgres.replayed().value()), Optional.empty())
                .withSlotCopies(Optional.of(postgres.handover().slotCopies()).filter(copies -> postgres.isRunningReplica()));
    }

    @Override
    public Supplier<Map<MemberName, CutVote>> cut(Map<MemberName, String> apiUrls, OperatorIntent.CutRequest request,
                                                  int needed, Duration patience) {
        Tick end = me.now().plus(patience);
        if (!request.equals(round.request)) {
            round = new Votes(request, new TreeMap<>(), new TreeMap<>());
        }
        Votes votes = round;
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        onVote = () -> {
            if (votes.given.size() >= needed) {
                enough.complete(true);
            }
        };
        new TreeMap<>(apiUrls).forEach((name, url) -> {
            if (!votes.given.containsKey(name)) {
                askForVote(votes, name, byAddress.get(URI.create(url).getHost()));
            }
        });
        onVote.run();
        return () -> {
            me.await(me.clock().toReal(Math.max(0, end.since(me.now()).toNanos())), enough);
            Map<MemberName, CutVote> came = new TreeMap<>(votes.given);
            came.keySet().retainAll(apiUrls.keySet());
            return came;
        };
    }

    private void askForVote(Votes votes, MemberName name, Host host) {
        votes.possible.putIfAbsent(name, true);
        boolean accepts = host != null && host.machine().isAgentAlive()
                && network.isUp(me.id(), host.id()) && network.isUp(host.id(), me.id());
        if (!accepts) {
            me.onAgent(VOTER_ACCEPTS, () -> votes.possible.put(name, votes.given.containsKey(name)));
        }
        if (host == null || !network.isUp(me.id(), host.id())) {
            return;
        }
        host.machine().onAgent(wayTo(host) + Options.MILLI, () ->
                host.agent().ifPresent(agent -> agent.cut(votes.request, vote -> answer(host, () -> {
                    vote.ifPresent(given -> votes.given.put(name, given));
                    votes.possible.put(name, votes.given.containsKey(name));
                    onVote.run();
                }))));
    }

    @Override
    public Set<MemberName> voting() {
        return round.possible.keySet().stream().filter(round.possible::get).collect(Collectors.toSet());
    }

    @Override
    public Map<MemberName, Lsn> failsafe(Map<MemberName, String> apiUrls, String question, Duration patience) {
        CompletableFuture<Map<MemberName, Lsn>> all = new CompletableFuture<>();
        failsafe(apiUrls, question, patience, all::complete);
        me.await(me.clock().toReal(patience.toNanos()), all);
        return all.getNow(Map.of());
    }

    @Override
    public void failsafe(Map<MemberName, String> apiUrls, String question, Duration patience,
                         Consumer<Map<MemberName, Lsn>> then) {
        Matcher field = LEASE.matcher(question);
        Duration lease = Duration.ofMillis(field.find() ? Long.parseLong(field.group(1)) : 0);
        Map<MemberName, Lsn> promised = new TreeMap<>();
        apiUrls.forEach((name, url) -> {
            Host host = byAddress.get(URI.create(url).getHost());
            if (network.isUp(me.id(), host.id())) {
                host.machine().onAgent(wayTo(host), () -> host.agent().filter(agent -> agent.promises(me.name(), lease))
                        .ifPresent(agent -> answer(host, () -> {
                            promised.put(name, Lsn.ZERO);
                            if (promised.size() == apiUrls.size()) {
                                then.accept(promised);
                            }
                        })));
            }
        });
    }

    @Override
    public void reconnect(MemberName standby, String apiUrl, MemberName leader, Runnable accepted) {
        Host host = byAddress.get(URI.create(apiUrl).getHost());
        if (host != null && network.isUp(me.id(), host.id())) {
            host.machine().onAgent(wayTo(host), () ->
                    host.agent().filter(agent -> agent.reconnects(leader)).ifPresent(agent -> answer(host, accepted)));
        }
    }

    private long wayTo(Host host) {
        return network.delay(me.id(), host.id()) + host.answers().connecting(me, host.machine().incarnation());
    }

    private void answer(Host from, Runnable arrive) {
        me.onAgent(network.delay(from.id(), me.id()) + from.answers().answering(), () -> {
            if (network.isUp(from.id(), me.id())) {
                arrive.run();
            }
        });
    }

    @Override
    public void close() {
        // Nothing is open between two questions.
    }
}
