package io.matriarch.tools.roll;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus;
import io.matriarch.rest.JsonText;
import io.matriarch.rest.PlanGround;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A cluster in memory, led by a at first. A member is away for some seconds after each step, and no step may be taken meanwhile. */
final class FakeCluster implements RollPorts {

    static final ClusterKeys KEYS = ClusterKeys.of("/service", "main");
    static final long END = 0x9000000;

    /** One member. */
    static final class Node {
        final Map<String, Object> tags = new TreeMap<>();
        final Map<String, Object> pending = new TreeMap<>();
        /** Fields that replace those of a healthy member's status. */
        final Map<String, Object> status = new TreeMap<>();
        long version = 170_005;
        long installed = version;
        long awayUntil;
        int starts;
        long delayMillis;
    }

    final Map<String, Node> nodes = new TreeMap<>();
    final Map<String, Object> config = new TreeMap<>();
    final Map<String, String> keys = new TreeMap<>();
    /** The voters by address. */
    final Map<String, GroupStatus.Role> voters = new TreeMap<>();
    final List<String> steps = new ArrayList<>();
    final List<String> said = new ArrayList<>();
    String leader = "a";
    String synchronous = "b";
    boolean stop;
    int exitCode;
    Consumer<String> command = name -> nodes.get(name).installed = 170_006;
    Runnable afterStep = () -> { };
    private long now;

    FakeCluster(String... names) {
        for (String name : names) {
            nodes.put(name, new Node());
            voters.put(name + ":2380", GroupStatus.Role.FOLLOWER);
        }
    }

    void pending(String parameter, String from, String to, String... names) {
        Stream.of(names).forEach(name -> nodes.get(name).pending.put(parameter, Map.of("old_value", from, "new_value", to)));
    }

    void bounce(String name) {
        Node node = nodes.get(name);
        node.starts++;
        node.version = node.installed;
        node.pending.clear();
        node.awayUntil = now + Duration.ofSeconds(12).toNanos();
        if (name.equals(synchronous) || leader.equals(synchronous)) {
            synchronous = nodes.keySet().stream().filter(other -> !other.equals(name) && !other.equals(leader)).findFirst().orElse(name);
        }
    }

    @Override
    public RollState look() {
        Map<String, String> stored = new TreeMap<>(Map.of("leader", leader, "config", JsonText.write(config)));
        if (config.containsKey("synchronous_mode")) {
            stored.put("sync", JsonText.write(Map.of("leader", leader, "sync_standby", synchronous)));
        }
        stored.putAll(keys);
        Map<MemberName, String> answers = new TreeMap<>();
        nodes.forEach((name, node) -> {
            if (node.awayUntil <= now) {
                stored.put("members/" + name, JsonText.write(Map.of("conn_url", "postgres://" + name + ":5432/postgres",
                        "api_url", "http://" + name + ":8008/patroni", "state", "running", "role", role(name), "tags", node.tags,
                        MemberRecord.APPLY_DELAY, node.delayMillis)));
                answers.put(new MemberName(name), status(name, node));
            }
        });
        ClusterView view = ClusterDocuments.view(KEYS, new Revision(1), stored.entrySet().stream()
                .map(key -> new StoredKey(KEYS.prefix() + key.getKey(), key.getValue(), new Revision(1), new LeaseId(1))).toList());
        List<GroupStatus.PeerStatus> peers = voters.entrySet().stream().map(voter -> new GroupStatus.PeerStatus(voter.getKey(),
                HostPort.parse(voter.getKey(), 1), voter.getValue(), false, false, 1, 1, 1, OptionalLong.empty())).toList();
        return new RollState(PlanGround.of("main", view, answers, Instant.EPOCH),
                Optional.of(new GroupStatus("/service", GroupStatus.Formation.FORMED, List.of(), "", peers)));
    }

    private String role(String name) {
        return !name.equals(leader) ? "replica" : config.containsKey("standby_cluster") ? "standby_leader" : "primary";
    }

    private String status(String name, Node node) {
        Map<String, Object> status = new TreeMap<>(Map.of("state", "running", "role", role(name), "timeline", 2, "tags", node.tags,
                "postmaster_start_time", "start " + node.starts, "server_version", node.version, "replication_state", "streaming",
                "pending_restart", !node.pending.isEmpty(), "pending_restart_reason", node.pending,
                "xlog", role(name).equals("primary") ? Map.of("location", END) : Map.of("received_location", END, "replayed_location", END)));
        status.putAll(node.status);
        return JsonText.write(status);
    }

    private void step(String text, Runnable effect) {
        assertTrue(nodes.values().stream().allMatch(node -> node.awayUntil <= now), text + " while a member is away");
        steps.add(text);
        effect.run();
        afterStep.run();
    }

    @Override
    public void restart(RollMember member, PostgresRole role) {
        assertEquals(role(member.name()), role.wire());
        step("restart " + member.name(), () -> bounce(member.name()));
    }

    @Override
    public void switchover(RollMember from, String candidate) {
        step(from.name() + " to " + candidate, () -> {
            leader = candidate;
            if (!config.containsKey("standby_cluster")) {
                bounce(from.name());
            }
        });
    }

    @Override
    public int command(RollMember member) {
        assertNotEquals(leader, member.name());
        step("command " + member.name(), () -> command.accept(member.name()));
        return exitCode;
    }

    @Override
    public List<JournalEvent> events() {
        return List.of();
    }

    @Override
    public boolean isLocal(RollMember member) {
        return member.name().equals("c");
    }

    @Override
    public boolean isStopRequested() {
        return stop;
    }

    @Override
    public void say(String line) {
        said.add(line);
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void sleep(Duration time) {
        now += time.toNanos();
    }
}
