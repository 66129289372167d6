package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What is said of the situations in which operators ask: cause, loss and what to type, from what members and store say. */
class ExplanationTest {

    private static final Instant NOW = Instant.parse("2026-12-22T03:07:00Z");
    private static final long END = 50_000_000;
    private final Map<String, Object> config = new TreeMap<>();
    private final Map<String, String> replication = new TreeMap<>(Map.of("node1", "", "node2", "streaming", "node3", "streaming"));
    private final Map<MemberName, String> documents = new TreeMap<>();
    private final Map<MemberName, String> facts = new TreeMap<>();
    private final List<JournalEvent> events = new ArrayList<>();
    private Optional<String> leader = Optional.of("node1");
    private String state = "running";
    private boolean majority = true;

    ExplanationTest() {
        facts.put(new MemberName("node1"), "{\"facts\": {\"program\": \"0.1.0\"}}");
        primary("node1");
        replica("node2", END, "");
        replica("node3", END, "");
    }

    private void primary(String name) {
        documents.put(new MemberName(name), "{\"state\": \"running\", \"role\": \"primary\", \"timeline\": 4, \"xlog\": {\"location\": " + END
                + "}, \"matriarch\": {\"leader_lease\": 2.5}}");
    }

    private void replica(String name, long position, String more) {
        documents.put(new MemberName(name), "{\"state\": \"running\", \"role\": \"replica\", \"timeline\": 4, \"xlog\": {\"received_location\": " + position
                + ", \"replayed_location\": " + position + "}, \"matriarch\": {\"leader_lease\": 2.5}" + more + "}");
    }

    private void silent(String name) {
        documents.remove(new MemberName(name));
    }

    private void event(String time, String member, String name, String text, Map<String, Object> about) {
        events.add(new JournalEvent(Instant.parse("2026-12-22T" + time + "Z"), new MemberName(member), name, text, about));
    }

    /** node1 is gone, and node2 has taken over. */
    private void failover() {
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:10.602", "node2", "RACE_ASKS", "asking the other members how far they are", Map.of("former_leader", "node1",
                "renewed", "2026-12-22T03:04:08.102Z"));
        event("03:04:10.611", "node2", "ACQUIRE", "acquired session lock as a leader", Map.of("position", "0/2FAF000", "last_position", "0/2FAF080",
                "others", Map.of("node1", "silent", "node3", "0/2FAF000")));
        event("03:04:10.731", "node2", "LEADING", "is the primary: writes are accepted", Map.of());
        leader = Optional.of("node2");
        primary("node2");
        silent("node1");
    }

    private Evidence seen() {
        TreeMap<MemberName, Member> members = new TreeMap<>();
        for (String name : replication.keySet()) {
            boolean leads = leader.filter(name::equals).isPresent();
            members.put(new MemberName(name), new Member(new MemberName(name), new Revision(3), new Member.MemberRecord(
                    Optional.of("postgres://" + name + ":5432/postgres"), Optional.of("http://" + name + ":8008/patroni"), leads ? state : "running",
                    leads ? PostgresRole.PRIMARY : PostgresRole.REPLICA, "4.1.4", Optional.of(new Lsn(END)), Optional.empty(), Optional.empty(),
                    Optional.of(replication.get(name)).filter(text -> !text.isEmpty()), Optional.of(new Timeline(4)), false, Map.of(), Map.of())));
        }
        ClusterView view = new ClusterView(new Revision(7), Optional.of("42"), leader.map(name -> new LeaderLock(new MemberName(name), new LeaseId(1),
                new Revision(2))), members, new DynamicConfig(Map.copyOf(config), new Revision(5)), Optional.empty(), TimelineHistory.ABSENT,
                new ClusterStatus(new Lsn(END), Map.of(), List.of()), Optional.empty(), Map.of());
        Evidence seen = Evidence.of("main", view, majority, documents, events, NOW, ZoneOffset.UTC);
        return seen.with(Diagnosis.of("main", view, documents, facts, NOW).findings());
    }

    private void assertExplained(int exitCode, String text) {
        Explanation explanation = Explanation.of(seen());
        assertEquals(text, String.join("\n", explanation.lines()) + "\n");
        assertEquals(exitCode, explanation.exitCode());
    }

    @Test
    void aNodeIsLost() {
        failover();
        assertExplained(1, """
                Cluster main works. node2 is the primary since 03:04:10; until then it was node1.
                  Why   node1 stopped renewing the leader lock at 03:04:08.
                  Cost  no write was acknowledged for about 2.6 s. At least 128 bytes of the log are lost, and with them the last commits: replication is asynchronous.
                  More  matriarch explain failover
                  node1  does not answer
                  node3  streaming, 0 bytes behind
                If node2 is lost now, node3 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                To do:
                  bring node1 back, which does not answer at http://node1:8008/patroni: systemctl start matriarch
                """);
    }

    @Test
    void thePostmasterCrashedAndIsBack() {
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:08", "node1", "START_PRIMARY", "starting primary after failure", Map.of());
        event("03:04:09.500", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        assertExplained(0, """
                Cluster main works. node1 is the primary.
                  Why   PostgreSQL of node1 ended by itself at 03:04:08.
                  Cost  no write was acknowledged for about 1.5 s. No acknowledged commit is lost.
                  More  matriarch explain node1
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, node2 or node3 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                """);
    }

    @Test
    void thePostmasterCrashedAndStarts() {
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:06:50", "node1", "START_PRIMARY", "starting primary after failure", Map.of());
        state = "starting";
        documents.put(new MemberName("node1"), "{\"state\": \"starting\", \"role\": \"primary\"}");
        assertExplained(2, """
                Cluster main has NO PRIMARY for 10.0 s. Writes fail.
                  node1  holds the leader lock, and its PostgreSQL is not ready: starting. It ended by itself at 03:06:50. No acknowledged commit is lost once it runs again
                  node2  can lead, and does so as soon as the lock is free
                  node3  can lead, and does so as soon as the lock is free
                To do:
                  wait a few seconds, and ask again: matriarch explain
                """);
    }

    @Test
    void allLagMoreThanTheLimit() {
        leader = Optional.empty();
        silent("node1");
        replica("node2", END - 38_000_000, "");
        replica("node3", END - 39_000_000, "");
        assertExplained(2, """
                Cluster main has NO PRIMARY. Writes fail.
                  node1  cannot lead: does not answer
                  node2  cannot lead: 38000000 bytes behind, maximum_lag_on_failover is 1048576
                  node3  cannot lead: 39000000 bytes behind, maximum_lag_on_failover is 1048576
                To do:
                  start node1, which loses nothing: systemctl start matriarch (on node1)
                  or promote node2, which loses the last 38000000 bytes of the log: matriarch failover main --candidate node2 --plan
                """);
    }

    @Test
    void allReplicasAreTagged() {
        replica("node2", END, ", \"tags\": {\"nofailover\": true}");
        replica("node3", END, ", \"tags\": {\"nofailover\": true}");
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, nobody can take over:
                  node2  cannot lead: tag nofailover
                  node3  cannot lead: tag nofailover
                To do:
                  let node2 lead: take nofailover out of the tags in its configuration file, then: matriarch reload main node2
                  let node3 lead: take nofailover out of the tags in its configuration file, then: matriarch reload main node3
                """);
    }

    @Test
    void theMajorityIsLost() {
        majority = false;
        silent("node1");
        silent("node3");
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:30", "node2", "STORE_UNREACHABLE", "DCS is not accessible", Map.of("store", "silent"));
        assertExplained(2, """
                Cluster main has NO PRIMARY for 2 min 30 s. Writes fail.
                  The agents have no majority, without which nobody may lead. No acknowledged commit is lost by that. This is what one of them had last:
                  node1  does not answer
                  node2  answers, and its PostgreSQL can be read
                  node3  does not answer
                To do:
                  start node1, which loses nothing: systemctl start matriarch (on node1)
                  start node3, which loses nothing: systemctl start matriarch (on node3)
                  only if those machines are gone for good, on the node with the most data: matriarch raft force-new-cluster
                """);
    }

    @Test
    void aDiskIsFull() {
        state = "stopped";
        documents.put(new MemberName("node1"), "{\"state\": \"stopped\", \"role\": \"primary\"}");
        silent("node2");
        silent("node3");
        facts.put(new MemberName("node1"), "{\"facts\": {\"program\": \"0.1.0\", \"disks\": {\"volumes\": [{\"holds\": \"data\", \"path\": \"/data\", "
                + "\"device\": \"1\", \"free\": 0, \"total\": 100000000000}]}}}");
        assertExplained(2, """
                Cluster main has NO PRIMARY. Writes fail.
                  node1  holds the leader lock, and its PostgreSQL is not ready: stopped. No acknowledged commit is lost once it runs again
                  node2  cannot lead: does not answer
                  node3  cannot lead: does not answer
                What is wrong:
                  node1: The disk of /data (data) has 0 bytes of 93 GB left.
                  A full disk stops PostgreSQL, and destroys no data.
                To do:
                  start node2, which loses nothing: systemctl start matriarch (on node2)
                  start node3, which loses nothing: systemctl start matriarch (on node3)
                  node1: See what takes the room: du -xh --max-depth=2 /data | sort -h | tail
                """);
    }

    @Test
    void theMembersHaveDifferentPasswords() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        facts.put(new MemberName("node3"), "{\"facts\": {\"program\": \"0.1.0\", \"mesh\": {\"links\": [{\"member\": \"node1\", "
                + "\"replication\": \"password authentication failed for user 'replicator'\"}]}}}");
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  does not follow, in archive recovery, 5000 bytes behind
                If node1 is lost now, node2 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                What is wrong:
                  node3: Its replication user may not log in to node1, which it needs after a failover: password authentication failed for user 'replicator'.
                  No data is lost by that, but a replica that may not log in falls behind.
                To do:
                  node3: give it the passwords of the others, under postgresql.authentication in its configuration file, then: matriarch reload main
                """);
    }

    @Test
    void aPeerWithoutAMemberKeyIsSilent() {
        facts.put(new MemberName("node2"), """
                {"facts": {"program": "0.1.0", "peer": {"leads": true, "voters": [{"address": "node1:2380", "answers": true},
                {"address": "node2:2380", "answers": true}, {"address": "witness:2380", "answers": false}]}}}""");
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, node2 or node3 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                What is wrong:
                  No further peer may fail: 2 of 3 answer, 2 are needed, and witness:2380 is silent.
                  No data is lost by that, but with the next peer the cluster loses its primary.
                To do:
                  Open the way from the Raft leader to witness:2380 or, if no agent runs there: systemctl start matriarch
                """);
    }

    @Test
    void aReplicaCannotFollow() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        event("03:00:00", "node3", "FOLLOW_AGAIN", "checking why the replica does not stream from node1", Map.of());
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  does not follow, in archive recovery, 5000 bytes behind
                If node1 is lost now, node2 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                To do:
                  if node3 does not catch up (checking why the replica does not stream from node1), copy it anew from the primary, which loses nothing: matriarch reinit main node3
                """);
    }

    @Test
    void aForgottenPause() {
        config.put("pause", true);
        events.add(new JournalEvent(Instant.parse("2026-12-19T16:20:00Z"), new MemberName("node2"), "pause", "changed the configuration: pause",
                Map.of("by", "admin", "from", "10.0.0.9")));
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, nobody can take over:
                  node2  cannot lead: management is paused
                  node3  cannot lead: management is paused
                To do:
                  matriarch resume: management is paused since 2026-12-19 16:20:00 by admin from 10.0.0.9, and nobody takes over meanwhile
                """);
    }

    @Test
    void oneLinkIsBroken() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        facts.put(new MemberName("node3"), "{\"facts\": {\"program\": \"0.1.0\", \"mesh\": {\"links\": [{\"member\": \"node1\", "
                + "\"postgres\": \"no answer within 1 s\"}]}}}");
        assertExplained(1, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  does not follow, in archive recovery, 5000 bytes behind
                If node1 is lost now, node2 leads after about 3 s. The commits of the last moments may be lost: replication is asynchronous.
                What is wrong:
                  node3: It cannot reach PostgreSQL of node1, which others reach: no answer within 1 s.
                  No data is lost by that, but neither can replicate from the other.
                To do:
                  node3: See what is in between, from node3: matriarch setup --check; then open the port in the firewall
                """);
    }

    @Test
    void anOrderOfBeforeIsNoPartOfAFailover() {
        event("03:04:04", "node3", "switchover", "switchover: Successfully switched over to \"node1\"", Map.of("from", "10.0.0.9"));
        event("03:04:05", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        failover();
        events.remove(2); // what led before that
        assertTrue(ExplanationOfPast.failover(seen(), 1).stream().noneMatch(line -> line.contains("switchover")));
    }

    @Test
    void theLastFailover() {
        failover();
        assertEquals("""
                Failover of 2026-12-22 03:04: node1 -> node2, no write acknowledged for about 2.6 s
                  03:04:08.102  node1  last sign of it as the leader
                  03:04:10.602  node2  RACE_ASKS  asking the other members how far they are
                  03:04:10.611  node2  ACQUIRE    acquired session lock as a leader
                  03:04:10.731  node2  LEADING    is the primary: writes are accepted
                Why not node3: it was at 0/2FAF000, and node2 took the lock first.
                Why node1 went: node1 stopped renewing the leader lock.
                At least 128 bytes of the log are lost, and with them the last commits: replication is asynchronous.
                """, String.join("\n", ExplanationOfPast.failover(seen(), 1)) + "\n");
        assertEquals(List.of("The journals of the members have no older change of the leader. See all timelines: matriarch history main"),
                ExplanationOfPast.failover(seen(), 2));
    }

    @Test
    void oneMember() {
        failover();
        Explanation lost = ExplanationOfPast.member(seen(), new MemberName("node1"));
        assertEquals("""
                node1 does not answer at http://node1:8008/patroni. It was: running.
                Its last events:
                  02:00:00.000  node1  LEADING  is the primary: writes are accepted
                To do:
                  bring node1 back, which does not answer at http://node1:8008/patroni: systemctl start matriarch
                """, String.join("\n", lost.lines()) + "\n");
        assertEquals(1, lost.exitCode());
        assertEquals(0, ExplanationOfPast.member(seen(), new MemberName("node3")).exitCode());
    }
}
