package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.doctor.Finding;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final Map<String, Lsn> slots = new TreeMap<>();
    private Optional<String> leader = Optional.of("node1");
    private String state = "running";
    private boolean majority = true;
    private Optional<SyncState> sync = Optional.empty();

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
        documents.put(new MemberName(name), "{\"state\": \"running\", \"role\": \"replica\", \"replication_state\": \"" + replication.get(name)
                + "\", \"timeline\": 4, \"xlog\": {\"received_location\": " + position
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
                new ClusterStatus(new Lsn(END), slots, List.of()), sync, Map.of());
        Evidence seen = Evidence.of("main", view, majority, documents, events, NOW, ZoneOffset.UTC);
        return seen.with(Diagnosis.of("main", view, documents, facts, NOW).findings()).withFacts(facts);
    }

    private void assertExplained(int exitCode, String text) {
        Explanation explanation = Explanation.of(seen());
        assertEquals(text, String.join("\n", explanation.lines()) + "\n");
        assertEquals(exitCode, explanation.exitCode());
    }

    @Test
    void aCallbackHasFailedOnAReplica() {
        facts.put(new MemberName("node2"), """
                {"facts": {"program": "0.1.0",
                  "agent": {"failed_hooks": [{"hook": "on_role_change", "error": "exited with code 1"}]}}}""");
        Explanation explanation = Explanation.of(seen());
        assertEquals("  node2: The last run of on_role_change exited with code 1.", explanation.lines().get(2));
        assertEquals(1, explanation.exitCode());
    }

    @Test
    void thePrimarysAgentIsStarved() {
        facts.put(new MemberName("node1"), """
                {"facts": {"program": "0.4.0",
                  "host": {"starved": true, "worst_stall": 30000, "lease": 30000, "usual_lease": 2500}}}""");
        assertEquals("  node1: The agent is starved of CPU. While this member leads, a failover takes at least 30 s"
                + " instead of 2.5 s.", Explanation.of(seen()).lines().get(2));
    }

    @Test
    void aNodeIsLost() {
        failover();
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node2 is the primary since 03:04:10; the previous primary was node1.
                What is wrong:
                  node1 is unreachable from here.
                To do:
                  check the network, disk space and certificates; start node1 if it is down, \
                which loses nothing: systemctl start matriarch (on node1)
                Replicas:
                  node1  unreachable
                  node3  streaming, 0 bytes behind
                If node2 is lost now, node3 leads after about 3 s. The most recent commits may be lost: replication is asynchronous.
                Last outage, at 03:04:08:
                  Why   node1 stopped renewing the leader lock for an unknown reason.
                  Cost  no write was acknowledged for about 2.6 s. At least 128 bytes of WAL are lost, with any commits in them: replication is asynchronous.
                  More  matriarch explain failover
                """);
    }

    @Test
    void thePostmasterCrashedAndIsBack() {
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:08", "node1", "START_PRIMARY", "starting primary after failure", Map.of());
        event("03:04:09.500", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        assertExplained(0, """
                Cluster main works. node1 is the primary.
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, node2 or node3 leads after about 3 s. The most recent commits may be lost: replication is asynchronous.
                Last outage, at 03:04:08:
                  Why   PostgreSQL on node1 exited while its agent held the leader lock.
                  Cost  no write was acknowledged for at least 1.5 s. No acknowledged commit is lost.
                  More  matriarch explain node1
                """);
    }

    @Test
    void thePostmasterCrashedAndStarts() {
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:06:50", "node1", "START_PRIMARY", "starting primary after failure", Map.of());
        state = "starting";
        documents.put(new MemberName("node1"), "{\"state\": \"starting\", \"role\": \"primary\"}");
        assertExplained(2, """
                Cluster main has NO PRIMARY for at least 10.0 s. Writes fail.
                  node1 holds the leader lock, but its PostgreSQL is not ready: starting.
                  node2 can lead as soon as the lock is free.
                  node3 can lead as soon as the lock is free.
                To do:
                  wait a few seconds, then check again: matriarch explain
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
                  node2 cannot lead: 36 MB behind, more than maximum_lag_on_failover (1.0 MB).
                  node3 cannot lead: 37 MB behind, more than maximum_lag_on_failover (1.0 MB).
                What is wrong:
                  node1 is unreachable from here.
                To do:
                  check the network, disk space and certificates; start node1 if it is down, \
                which loses nothing: systemctl start matriarch (on node1)
                  or see what a promotion of node2 would lose: matriarch failover main --candidate node2 --plan
                """);
    }

    @Test
    void allReplicasAreTagged() {
        replica("node2", END, ", \"tags\": {\"nofailover\": true}");
        replica("node3", END, ", \"tags\": {\"nofailover\": true}");
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                To do:
                  let node2 lead: remove nofailover from the tags in its configuration file, then: matriarch reload main node2
                  let node3 lead: remove nofailover from the tags in its configuration file, then: matriarch reload main node3
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, no member can take over.
                  node2  cannot lead: tag nofailover
                  node3  cannot lead: tag nofailover
                """);
    }

    @Test
    void theMajorityIsLost() {
        facts.clear(); // those of the fixture have no Raft peer
        majority = false;
        silent("node1");
        silent("node3");
        event("02:00:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:30", "node2", "STORE_UNREACHABLE", "DCS is not accessible", Map.of("store", "silent"));
        assertExplained(3, """
                It is UNKNOWN whether cluster main accepts writes. This command cannot reach node1 and node3, and has no majority.
                  The unreachable members have a primary only if they have a majority.
                What is wrong:
                  node1 is unreachable from here.
                  node3 is unreachable from here.
                To do:
                  check the network, disk space and certificates; start node1 if it is down, \
                which loses nothing: systemctl start matriarch (on node1)
                  check the network, disk space and certificates; start node3 if it is down, \
                which loses nothing: systemctl start matriarch (on node3)
                  check the network, disk space and certificates: each Raft voter must answer \
                at its raft.self_addr: matriarch raft status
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
                  node1 holds the leader lock, but its PostgreSQL is not ready: stopped.
                What is wrong:
                  node1: The disk of /data (data) has 0 bytes of 93 GB free.
                  node2 is unreachable from here.
                  node3 is unreachable from here.
                To do:
                  node1: Enlarge the disk, or find files to remove (never from pg_wal): du -xh --max-depth=2 /data | sort -h | tail (on node1)
                  check the network, disk space and certificates; start node2 if it is down, \
                which loses nothing: systemctl start matriarch (on node2)
                  check the network, disk space and certificates; start node3 if it is down, \
                which loses nothing: systemctl start matriarch (on node3)
                """);
    }

    @Test
    void theMembersHaveDifferentPasswords() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        facts.put(new MemberName("node3"), "{\"facts\": {\"program\": \"0.1.0\", \"mesh\": {\"links\": [{\"member\": \"node1\", "
                + "\"replication\": \"password authentication failed for user 'replicator'\", \"replication_state\": \"28P01\"}]}}}");
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                What is wrong:
                  PostgreSQL rejects the password of the replication user (node3 to node1), so a replica can neither reconnect nor be reinitialized.
                  node3 is not streaming WAL; it is 4.9 kB behind.
                To do:
                  Set postgresql.authentication.replication.password to the role's password in the configuration file of every member, then: matriarch reload main
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  in archive recovery, 4.9 kB behind
                If node1 is lost now, node2 leads after about 3 s. The most recent commits may be lost: replication is asynchronous.
                """);
    }

    @Test
    void aPeerWithoutAMemberKeyIsSilent() {
        facts.put(new MemberName("node1"), "{\"facts\": {\"program\": \"0.1.0\", \"peer\": {\"self\": \"node1:2380\"}}}");
        facts.put(new MemberName("node2"), """
                {"facts": {"program": "0.1.0", "peer": {"self": "node2:2380", "leads": true, "voters": [{"address": "node1:2380", "answers": true},
                {"address": "node2:2380", "answers": true}, {"address": "witness:2380", "answers": false}]}}}""");
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                What is wrong:
                  The Raft leader gets no response from the voter witness:2380.
                To do:
                  check the network, disk space and certificates: each Raft voter must answer \
                at its raft.self_addr: matriarch raft status
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, no member can take over: no majority of the Raft voters would be left.
                """);
    }

    @Test
    void aReplicaCannotFollow() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        event("03:00:00", "node3", "FOLLOW_AGAIN", "checking why the replica does not stream from node1", Map.of());
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                What is wrong:
                  node3 is not streaming WAL; it is 4.9 kB behind.
                To do:
                  the cause is unknown; look for it in the agent's log on node3: \
                journalctl -u matriarch -n 50 (on node3)
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  in archive recovery, 4.9 kB behind
                If node1 is lost now, node2 leads after about 3 s. The most recent commits may be lost: replication is asynchronous.
                """);
    }

    @Test
    void aForgottenPause() {
        config.put("pause", true);
        events.add(new JournalEvent(Instant.parse("2026-12-19T16:20:00Z"), new MemberName("node2"), "pause", "changed the configuration: pause",
                Map.of("by", "admin", "from", "10.0.0.9")));
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                To do:
                  management is paused since 2026-12-19 16:20:00 by admin from 10.0.0.9, so there is no automatic failover: matriarch resume
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  streaming, 0 bytes behind
                If node1 is lost now, no member can take over.
                  node2  cannot lead: management is paused
                  node3  cannot lead: management is paused
                """);
    }

    @Test
    void oneLinkIsBroken() {
        replication.put("node3", "in archive recovery");
        replica("node3", END - 5000, "");
        facts.put(new MemberName("node3"), "{\"facts\": {\"program\": \"0.1.0\", \"mesh\": {\"links\": [{\"member\": \"node1\", "
                + "\"postgres\": \"no answer within 1 s\"}]}}}");
        assertExplained(1, """
                Cluster main accepts writes, but needs attention. node1 is the primary.
                What is wrong:
                  node3: This member cannot reach PostgreSQL of node1, which is reachable from elsewhere: no answer within 1 s.
                  node3 is not streaming WAL; it is 4.9 kB behind.
                To do:
                  node3: Repair the link or open the ports in the firewall; to test them: matriarch setup --check (on node3)
                Replicas:
                  node2  streaming, 0 bytes behind
                  node3  in archive recovery, 4.9 kB behind
                If node1 is lost now, node2 leads after about 3 s. The most recent commits may be lost: replication is asynchronous.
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

    /** The successor's journal is missing if it failed at once, or if its Raft data was discarded after a quorum loss. */
    @Test
    void aHandOverToAMemberThatThenLostTheLockIsNotBlamedOnTheFormerLeader() {
        event("03:04:00", "node1", "LEADING", "is the primary: writes are accepted", Map.of());
        event("03:04:05", "node1", "SWITCHOVER_STOPS", "switchover: demoting myself", Map.of());
        event("03:04:06", "node1", "HAND_OVER", "switchover: leader key handed over to node3", Map.of());
        event("03:04:30", "node2", "ACQUIRE", "trying to acquire the leader lock", Map.of());
        event("03:04:31", "node2", "LEADING", "is the primary: writes are accepted", Map.of());
        List<String> lines = ExplanationOfPast.failover(seen(), 1);
        assertEquals(List.of("Why not node3: unknown.",
                "Why node1 was replaced: node1 handed the leader lock to another member, which then lost it."), lines.subList(lines.size() - 4, lines.size() - 2));
    }

    @Test
    void theLastFailover() {
        failover();
        assertEquals("""
                Failover of 2026-12-22 03:04: node1 -> node2, no write acknowledged for about 2.6 s
                  03:04:08.102  node1  last seen as the leader
                  03:04:10.602  node2  RACE_ASKS  asking the other members how far they are
                  03:04:10.611  node2  ACQUIRE    acquired session lock as a leader
                  03:04:10.731  node2  LEADING    is the primary: writes are accepted
                Why not node3: it was at 0/2FAF000, and node2 took the lock first.
                Why node1 was replaced: node1 stopped renewing the leader lock for an unknown reason.
                At least 128 bytes of WAL are lost, with any commits in them: replication is asynchronous.
                The former primary has reported no WAL after the fork. If it has any, an agent of 0.3.0 or later \
                reports it after rejoining.
                """, String.join("\n", ExplanationOfPast.failover(seen(), 1)) + "\n");
        assertEquals(List.of("The members' event journals record no earlier leader change. To list all timelines: matriarch history main"),
                ExplanationOfPast.failover(seen(), 2));
    }

    @Test
    void oneMember() {
        failover();
        Explanation lost = ExplanationOfPast.member(seen(), new MemberName("node1"));
        assertEquals("""
                The state of node1 is unknown. Its last published state: running.
                What is wrong:
                  node1 is unreachable from here.
                To do:
                  check the network, disk space and certificates; start node1 if it is down, \
                which loses nothing: systemctl start matriarch (on node1)
                Its last events:
                  02:00:00.000  node1  LEADING  is the primary: writes are accepted
                """, String.join("\n", lost.lines()) + "\n");
        assertEquals(1, lost.exitCode());
        assertEquals(0, ExplanationOfPast.member(seen(), new MemberName("node3")).exitCode());
    }

    @Test
    void aSecondPrimaryInAPauseIsNamedBeforeTheAdviceToResume() {
        config.put("pause", true);
        primary("node2");
        String text = String.join("\n", Explanation.of(seen()).lines()).replaceAll("\\s+", " ");
        assertTrue(text.contains("node2 runs as a second primary, without the leader lock."), text);
        assertTrue(text.matches(".*save the rows that you need from node2.*matriarch resume.*"), text);
    }

    @Test
    void aHigherLagLimitIsNotAdvisedForAReplicaThatIsNotSynchronous() {
        config.put("synchronous_mode", true);
        sync = Optional.of(new SyncState(Optional.of(new MemberName("node1")), 0, Set.of(new MemberName("node3")), new Revision(6)));
        replica("node2", 1000, "");
        replica("node3", 1000, "");
        String text = String.join("\n", Explanation.of(seen()).lines());
        assertTrue(text.contains("let node3 lead despite its lag"), text);
        assertFalse(text.contains("let node2 lead"), text);
    }

    @Test
    void theLagOfTheStandbySiteIsThatOfItsSlot() {
        config.put("other_site", Map.of("host", "far", "primary_slot_name", "far"));
        slots.put("far", new Lsn(END - (32 << 20)));
        List<String> lines = Explanation.of(seen()).lines();
        assertTrue(lines.contains("Standby site: 32 MB of WAL not received"), lines::toString);
    }

    @Test
    void aSuspendedPrimaryIsNamed() {
        majority = false;
        silent("node2");
        silent("node3");
        String status = """
                {"state": "running", "role": "primary", "patroni": {"name": "node1"},
                 "matriarch": {"suspended": true}}""";
        documents.put(new MemberName("node1"), status);
        Explanation withoutStore = ExplanationWithoutStore.of("main", "timeout", status, "[]", ZoneOffset.UTC);
        for (Explanation explanation : List.of(Explanation.of(seen()), withoutStore)) {
            String text = String.join("\n", explanation.lines());
            assertTrue(text.contains("PostgreSQL on node1 is suspended"), text);
            assertEquals(3, explanation.exitCode());
        }
    }

    @Test
    void theDoctorNamesTheNetworkForSilentMembers() {
        silent("node2");
        silent("node3");
        List<Finding> findings = new ArrayList<>(Diagnosis.of("main", seen().view(), documents, facts, NOW).findings());
        findings.addAll(Diagnosis.withoutStore("timeout").findings());
        List<String> starts = findings.stream().map(Finding::remedy)
                .filter(text -> text.contains("systemctl start")).toList();
        assertEquals(4, starts.size(), starts::toString);
        starts.forEach(text -> assertTrue(text.contains("network"), text));
    }
}
