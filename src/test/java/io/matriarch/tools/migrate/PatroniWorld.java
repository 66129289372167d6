package io.matriarch.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Jackson;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.ClientConfig;
import io.matriarch.config.CtlConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.PatroniFile;
import io.matriarch.config.RaftConfig;
import io.matriarch.contract.MemoryReplicatedStore;
import io.matriarch.postgres.inspect.CommitRule;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.ObjectMapper;

/** Three members, a model of Patroni 4 with its store and REST API, the new store, and an obedient operator. */
final class PatroniWorld implements MemberDoor, Orders, PatroniHosts {

    static final List<String> NAMES = List.of("a", "b", "c");
    static final String HISTORY = "[[1,100,\"no recovery target specified\"]]";
    private static final ClusterKeys KEYS = ClusterKeys.of("/service", "main");
    private static final int LOOP_WAIT = 3;
    private static final ObjectMapper MAPPER = Jackson.plain();

    final Map<String, Agent> running = new TreeMap<>();
    final Set<String> masked = new TreeSet<>();
    final Map<String, Object> config = new TreeMap<>(Map.of("synchronous_mode", true));
    final List<String> said = new ArrayList<>();
    String primary = "a";
    String lock = "a";
    String syncLeader = "a";
    Set<String> syncStandbys = Set.of("c");
    String standbyNames = "c";
    String version = "4.0.7";
    /** The member whose host is off. */
    String lost = "";
    /** Whether a monitor asks every member for {@code /cluster} each second. */
    boolean isMonitored;
    /** Until this second, no HA loop of Patroni runs. */
    long stuckUntil;
    /** Whether the primary writes 100 bytes each second, which the standbys receive 20 s later. */
    boolean standbysLag;
    boolean isPrimaryStopped;
    long peerStartSeconds;
    long seconds;
    /** For how many seconds nothing ran on the primary. */
    int gap;
    Runnable afterRequest = () -> { };
    boolean operatorMasks = true;
    Runnable afterStop = () -> { };
    /** The member on whose host the command runs. */
    String here = "b";
    /** Whether Patroni accepts changes only from the members that it last read in its store. */
    boolean admitsOnlyMembers;
    boolean admitsNobody;
    /** Whether the leader corrects its name in the sync key, as from 4.1.1. */
    boolean correctsSyncLeader;
    WayBack way = WayBack.UNKNOWN;
    /** The configuration that each Patroni has read at its start or in its last cycle. */
    final Map<String, Map<String, Object>> applied = new TreeMap<>();
    /** Every change that Patroni has accepted. */
    final List<Map<String, Object>> changes = new ArrayList<>();
    /** How many more requests and orders the migrating process lives. */
    int life = Integer.MAX_VALUE;

    /** The hosts of {@code patroni_raft_controller}, and whether it runs there. */
    final Map<String, Boolean> controllers = new TreeMap<>();

    private final boolean raft;
    private final MemoryReplicatedStore store = new MemoryReplicatedStore();
    private final Side fresh = new Side("the new store", store, KEYS, this::voterCommits);
    /** The second at which a waiting peer has caught up; it answers 3 s earlier. */
    private final Map<String, Long> peerReady = new HashMap<>();
    /** The Patronis whose HA loop has seen the pause. The REST API shows it earlier. */
    private final Set<String> pausedLoops = new TreeSet<>();
    private final Map<String, Set<String>> knownMembers = new HashMap<>();
    /** The Patronis that were stopped before their Raft, which saves once a second, had saved the pause. */
    private final Set<String> unsavedPauses = new TreeSet<>();
    private long pausedAt;
    private long lastCycle;
    /** Seconds of the pause proof that are not simulated, because every kill would repeat them. */
    private long skipped;

    PatroniWorld(boolean raft) {
        this.raft = raft;
        NAMES.forEach(name -> running.put(name, Agent.PATRONI));
    }

    RestMigration migration() {
        List<HostPort> partners = new ArrayList<>(List.of(new HostPort("a", 1), new HostPort("c", 1)));
        controllers.keySet().forEach(host -> partners.add(new HostPort(host, 2)));
        RaftConfig peers = new RaftConfig(Path.of("/raft"), Optional.of(new HostPort("b", 1)), Optional.empty(),
                partners, Duration.ofSeconds(3), "");
        ClientConfig client = new ClientConfig(Optional.of("main"), "/service", Optional.empty(),
                new CtlConfig(Optional.empty(), false), Optional.of(peers), Optional.empty());
        PatroniFile file = new PatroniFile(client,
                Optional.of(raft ? PatroniFile.Store.RAFT : PatroniFile.Store.CONSUL), Optional.of(url(here)), false,
                false);
        Patience patience = new Patience(Duration.ofMinutes(1), said::add,
                () -> (seconds + skipped) * 1_000_000_000, this::tick);
        return new RestMigration(file, fresh, this, new Means(this, this, patience, said::add));
    }

    void run() {
        migration().run(() -> migration().plan(view -> List.of()), new PatroniUnit("patroni"));
    }

    void rollback() {
        migration().rollback(List::of, way);
    }

    Side fresh() {
        return fresh;
    }

    void put(String key, String value, long lease) {
        store.apply(new Command.Put(Bytes.of(KEYS.prefix() + key), Bytes.of(value), lease, false));
    }

    /** The agents make b the leader, and keep the synchronous standby. */
    void failOver() {
        primary = "b";
        fresh.settle(seen -> seen.key("leader").map(key -> seen.freeLockFor(new MemberName("b"))));
        tick();
    }

    void lose(String name) {
        lost = name;
        running.remove(name);
    }

    /** The operator resumes Patroni, which promotes the synchronous standby. */
    void resumeWithoutThePrimary() {
        config.remove("pause");
        primary = "c";
    }

    void pass(int length) {
        for (int second = 0; second < length; second++) {
            tick();
        }
    }

    private void tick() {
        seconds++;
        gap += running.containsKey(primary) ? 0 : 1;
        store.pass(Duration.ofSeconds(1));
        running.forEach((name, agent) -> {
            if (agent == Agent.OURS) {
                agentCycle(name);
            } else if (seconds % LOOP_WAIT == 0 && seconds >= stuckUntil && hasStore()) {
                patroniCycle(name);
            }
        });
        if (running.get(lock) != Agent.PATRONI) {
            lock = "";
        }
        if (running.containsValue(Agent.OURS)) {
            assertTrue(isPaused(), "Patroni's store is resumed while an agent runs");
            assertTrue(fresh.read().view().isPaused() || masked.containsAll(NAMES), "resumed before the masks");
        }
    }

    private void agentCycle(String name) {
        long lease = name.charAt(0);
        store.apply(store.lease(lease).isEmpty() ? new Command.LeaseGrant(lease, 5_000)
                : new Command.LeaseRenew(lease, 0, 5_000));
        put("members/" + name, json(Map.of("api_url", url(name), "conn_url", "postgres://" + name + ":5432/postgres",
                "state", "running", "role", role(name))), lease);
        ClusterView view = fresh.read().view();
        boolean canLead = name.equals(primary) && !isPrimaryStopped;
        if (view.isUnlocked() && canLead && (!isStandby() || view.failover().isPresent())) {
            put("leader", name, lease);
        }
    }

    private void patroniCycle(String name) {
        lastCycle = seconds;
        applied.put(name, Map.copyOf(config));
        knownMembers.put(name, registered());
        pausedLoops.remove(name);
        if (isPaused()) {
            pausedLoops.add(name);
        }
        if (!name.equals(primary) || isPrimaryStopped || isStandby()) {
            return;
        }
        lock = name;
        syncLeader = correctsSyncLeader ? name : syncLeader;
        if (config.get("synchronous_mode").equals(false)) {
            syncStandbys = Set.of();
            standbyNames = "";
        } else if (syncStandbys.isEmpty() || standbyNames.isEmpty()) {
            syncLeader = name;
            syncStandbys = Set.of("c");
            standbyNames = "c";
        }
    }

    private Set<String> registered() {
        return NAMES.stream().filter(name -> running.get(name) == Agent.PATRONI).collect(Collectors.toSet());
    }

    private List<Long> voterCommits() {
        return NAMES.stream().map(name -> peerReady.getOrDefault(name, 0L)).filter(ready -> ready - 3 <= seconds)
                .map(ready -> ready <= seconds ? seconds : 0).toList();
    }

    private boolean hasStore() {
        int peers = Collections.frequency(running.values(), Agent.PATRONI)
                + Collections.frequency(controllers.values(), true);
        return !raft || peers > (NAMES.size() + controllers.size()) / 2;
    }

    @Override
    public boolean listens(HostPort address) {
        return address.port() == 1 ? running.get(address.host()) == Agent.PATRONI : controllers.get(address.host());
    }

    boolean isPaused() {
        return config.containsKey("pause");
    }

    private boolean isStandby() {
        return config.containsKey("standby_cluster");
    }

    private String role(String name) {
        String leader = isStandby() ? "standby_leader" : "primary";
        return name.equals(primary) ? leader : "replica";
    }

    private static String url(String name) {
        return "http://" + name + ":8008/patroni";
    }

    private static String json(Object value) {
        return MAPPER.valueToTree(value).toString();
    }

    private void live() {
        if (life-- == 0) {
            throw new MigrationWorld.Killed();
        }
    }

    private Map<String, Object> status(String name) {
        Map<String, Object> fields = new HashMap<>(Map.of("state", "running", "role", role(name), "timeline", 2,
                "server_version", 150_020, "database_system_identifier", "7001", "replication_state", "streaming",
                "patroni", Map.of("version", version, "scope", "main"),
                "xlog", Map.of("received_location", standbysLag ? 100 * seconds : 100),
                "dcs_last_seen", isMonitored ? seconds : seconds / LOOP_WAIT,
                "pause", version.equals("3.0.2") ? pausedLoops.contains(name) : isPaused()));
        if (running.get(name) == Agent.OURS) {
            fields.putAll(Map.of("matriarch", Map.of(), "pause", fresh.read().view().isPaused()));
        }
        if (isPrimaryStopped && name.equals(primary)) {
            fields.put("state", "stopped");
        }
        return fields;
    }

    private Map<String, Object> listed(String name) {
        String leader = isStandby() ? "standby_leader" : "leader";
        boolean isSynchronous = !config.get("synchronous_mode").equals(false);
        String replica = isSynchronous && syncStandbys.contains(name) ? "sync_standby" : "replica";
        return Map.of("name", name, "role", name.equals(lock) ? leader : replica, "state", "running",
                "api_url", url(name), "host", name);
    }

    @Override
    public Answer ask(String apiUrl) {
        live();
        String name = Movers.host(apiUrl);
        if (name.equals(lost)) {
            return new Answer.Silent("timed out");
        }
        return running.containsKey(name) ? new Answer.Document(status(name)) : new Answer.Closed();
    }

    @Override
    public Reply send(String method, String apiUrl, String path, Map<String, Object> body) throws IOException {
        live();
        String name = Movers.host(apiUrl);
        assertNotEquals(Agent.OURS, running.get(name), "a request for Patroni went to an agent");
        if (!running.containsKey(name) || !hasStore()) {
            throw new IOException("no answer");
        }
        if (path.equals("liveness")) {
            skipped += stuckUntil == 0 ? 4 : 0;
            long threshold = name.equals(primary) ? 30 : 60;
            return new Reply(pausedLoops.contains(name) || lastCycle + LOOP_WAIT + threshold > seconds ? 200 : 503, "");
        }
        if (path.equals("cluster")) {
            knownMembers.put(name, registered());
        }
        boolean isKnown = knownMembers.getOrDefault(name, Set.of()).contains(here);
        if (!method.equals("GET") && (admitsNobody || (admitsOnlyMembers && !isKnown))) {
            return new Reply(403, "Access is denied");
        }
        changes.add(body);
        if (!isPaused()) {
            pausedAt = seconds;
        }
        if (method.equals("PUT")) {
            config.clear();
        }
        if (path.equals("failover")) {
            lock = body.get("candidate").toString();
        } else {
            body.forEach((key, value) -> config.compute(key, (same, before) -> value));
        }
        if (method.equals("PATCH")) { // it wakes the loop
            applied.put(name, Map.copyOf(config));
        }
        afterRequest.run();
        return new Reply(200, switch (path) {
            case "patroni" -> json(status(name));
            case "history" -> HISTORY;
            case "cluster" -> json(Map.of("members",
                    NAMES.stream().filter(member -> running.get(member) == Agent.PATRONI).map(this::listed).toList()));
            default -> json(config);
        });
    }

    @Override
    public CommitRule commitRule(HostPort server) {
        assertEquals(primary, server.host());
        return new CommitRule(standbyNames, new Lsn(standbysLag ? 100 * (seconds + 20) : 100));
    }

    @Override
    public boolean isMasked(MemberName member, String host) {
        return masked.contains(host);
    }

    @Override
    public void stop(MemberName member, String host, Agent agent) {
        assertEquals(agent, running.remove(host));
        boolean paused = agent == Agent.PATRONI ? pausedLoops.remove(host) : fresh.read().view().isPaused();
        assertTrue(paused, "the stop of " + agent + " took PostgreSQL down on " + host);
        assertTrue(peerReady.values().stream().allMatch(ready -> ready <= seconds), "Raft has lost its majority");
        if (raft && agent == Agent.PATRONI && seconds <= pausedAt + 1) {
            unsavedPauses.add(host);
        }
        if (operatorMasks) {
            masked.add(host);
        }
        afterStop.run();
        live();
    }

    @Override
    public void start(MemberName member, String host, Agent agent) {
        assertNull(running.put(host, agent));
        peerReady.put(host, seconds + peerStartSeconds);
        if (agent == Agent.PATRONI) {
            assertFalse(unsavedPauses.remove(host), host + " starts without the pause, and can promote its standby");
            masked.remove(host);
            knownMembers.remove(host);
            applied.put(host, Map.copyOf(config));
            assertFalse(host.equals(primary) && running.containsValue(Agent.OURS), "the replicas return first");
        }
        live();
    }
}
