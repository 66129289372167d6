package io.matriarch.rest.console;

import io.matriarch.cluster.BackupSamples;
import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.rest.JsonText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A cluster of node1, node2 and node3 at one moment, healthy until a test changes something. node1 is the primary, and is asked. */
final class ClusterFixture {

    static final Instant NOW = Instant.parse("2026-12-22T03:07:00Z");
    static final String IDENTIFIER = "7277694203142172922";
    static final long END = 0x5A3F0D8;
    private static final List<String> NODES = List.of("node1", "node2", "node3");

    final Map<String, Object> config = new TreeMap<>(Map.of("ttl", 30));
    final List<JournalEvent> events = new ArrayList<>();
    final Map<String, Node> nodes = new LinkedHashMap<>();
    Optional<String> leader = Optional.of("node1");
    Optional<FailoverRequest> failover = Optional.empty();
    Optional<BackupState> backup = Optional.empty();
    Optional<RestoreOperation> operation = Optional.empty();
    String servedBy = "node1";
    boolean majority = true;
    Instant asOf = NOW;
    Optional<String> refusal = Optional.empty();

    /** One member, as it answers. */
    static final class Node {
        final Map<String, Object> status = new LinkedHashMap<>();
        final Map<String, Object> part = new LinkedHashMap<>();
        final Map<String, Boolean> reaches = new TreeMap<>();
        final List<Map<String, Object>> findings = new ArrayList<>();
        Optional<Map<String, Object>> work = Optional.empty();
        Map<String, Object> tags = Map.of();
        Map<String, Object> extra = Map.of();
        String recorded = "running";
        Optional<String> replication = Optional.of("streaming");
        Optional<Snapshot.Lag> lag = Optional.of(new Snapshot.Lag(0, Optional.of(0.0)));
        boolean answers = true;
    }

    ClusterFixture() {
        NODES.forEach(name -> nodes.put(name, new Node()));
        NODES.forEach(name -> NODES.stream().filter(other -> !other.equals(name)).forEach(other -> nodes.get(name).reaches.put(other, true)));
        primary("node1");
        replica("node2", END);
        replica("node3", END);
        follow("node1", "node2", "node3");
        event("2026-12-21T09:30:00.000", "node1", "LEADING", "is the primary: writes are accepted", Map.of("guarded", true));
    }

    Node node(String name) {
        return nodes.get(name);
    }

    void primary(String name) {
        Map<String, Object> status = node(name).status;
        status.clear();
        status.putAll(Map.of("state", "running", "role", "primary", "timeline", 5, "xlog", Map.of("location", END), "matriarch", Map.of("leader_lease", 2.5)));
        node(name).replication = Optional.empty();
    }

    void replica(String name, long position) {
        Map<String, Object> status = node(name).status;
        status.clear();
        status.putAll(Map.of("state", "running", "role", "replica", "timeline", 5, "replication_state", "streaming", "xlog",
                Map.of("received_location", position, "replayed_location", position), "matriarch", Map.of("leader_lease", 2.5)));
    }

    /** Who streams from a member. */
    void follow(String source, String... followers) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (String name : followers) {
            rows.add(Map.of("application_name", name, "state", "streaming"));
        }
        node(source).status.put("replication", rows);
    }

    void silent(String... names) {
        for (String name : names) {
            node(name).answers = false;
            nodes.values().forEach(other -> other.reaches.replace(name, false));
            nodes.values().forEach(other -> other.status.remove("replication"));
        }
    }

    void event(String time, String member, String name, String text, Map<String, Object> about) {
        events.add(new JournalEvent(Instant.parse(time + "Z"), new MemberName(member), name, text, about));
    }

    /** node1 was gone for some time, and node2 has led since. */
    void failover() {
        event("2026-12-22T03:04:10.602", "node2", "RACE_ASKS", "asking the other members how far they are", Map.of("former_leader", "node1", "renewed",
                "2026-12-22T03:04:08.102Z"));
        event("2026-12-22T03:04:10.611", "node2", "ACQUIRE", "acquired session lock as a leader", Map.of("position", "0/5A3F0D8", "last_position", "0/5A3F0D8",
                "others", Map.of("node1", "silent", "node3", "0/5A3F0D8")));
        event("2026-12-22T03:04:10.731", "node2", "LEADING", "is the primary: writes are accepted", Map.of());
        leader = Optional.of("node2");
        primary("node2");
        replica("node1", END);
        node("node1").replication = Optional.of("streaming");
        follow("node2", "node1", "node3");
    }

    /** The Raft leader and the peers that answer it. */
    private List<Map<String, Object>> group(String self, String raftLeader) {
        List<Map<String, Object>> peers = new ArrayList<>();
        NODES.forEach(name -> peers.add(new GroupPeer(name + ":2222", name.equals(raftLeader), name.equals(self), name.equals(self) ? Optional.of(true)
                : self.equals(raftLeader) || name.equals(raftLeader) ? Optional.of(nodes.containsKey(name) && node(name).answers) : Optional.empty()).document()));
        return peers;
    }

    private ClusterView view() {
        TreeMap<MemberName, Member> members = new TreeMap<>();
        nodes.forEach((name, node) -> {
            boolean leads = leader.filter(name::equals).isPresent();
            members.put(new MemberName(name), new Member(new MemberName(name), new Revision(3), new Member.MemberRecord(
                    Optional.of("postgres://" + name + ":5432/postgres"), Optional.of("http://" + name + ":8008/patroni"), node.recorded,
                    leads ? PostgresRole.PRIMARY : PostgresRole.REPLICA, "4.1.4", Optional.of(new Lsn(END)), Optional.empty(), Optional.empty(), node.replication,
                    Optional.of(new Timeline(5)), false, node.tags, node.extra)));
        });
        return new ClusterView(new Revision(7), Optional.of(IDENTIFIER), leader.map(name -> new LeaderLock(new MemberName(name), new LeaseId(1),
                new Revision(2))), members, new DynamicConfig(Map.copyOf(config), new Revision(5)), failover, TimelineHistory.ABSENT,
                new ClusterStatus(new Lsn(END), Map.of(), NODES), Optional.empty(), Map.of(), Optional.empty(), BackupSamples.key(backup),
                BackupSamples.key(operation));
    }

    Map<String, Object> document() {
        return StateDocument.of(snapshot());
    }

    Snapshot snapshot() {
        Map<MemberName, MemberAnswer> answers = new TreeMap<>();
        Map<MemberName, Snapshot.Lag> lags = new TreeMap<>();
        Set<String> answering = new TreeSet<>(nodes.keySet());
        answering.removeIf(name -> !node(name).answers);
        nodes.forEach((name, node) -> {
            if (node.answers) {
                Map<String, Object> part = new LinkedHashMap<>(node.part);
                part.put("reaches", node.reaches);
                part.put("findings", node.findings);
                part.put("group", group(name, majority ? answering.iterator().next() : ""));
                node.work.ifPresent(work -> part.put("work", work));
                Map<String, Object> status = new LinkedHashMap<>(node.status);
                status.put("tags", node.tags);
                status.put("console", part);
                answers.put(new MemberName(name), MemberAnswer.parse(JsonText.write(status), NOW).orElseThrow());
                node.lag.filter(lag -> !leader.equals(Optional.of(name))).ifPresent(lag -> lags.put(new MemberName(name), lag));
            }
        });
        return Snapshots.of(new Snapshots.Found("main", view(), majority, asOf), answers, lags, events, NOW,
                new Snapshot.Server(new MemberName(servedBy), "0.1.0", refusal));
    }
}
