package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.raft.ChangeReport;
import io.matriarch.raft.GroupStatus;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The commands that look at the consensus group and change it. */
class RaftCommandsTest {

    private final FakeWorld world = new FakeWorld();

    @Test
    void raftFormNeedsTheTypedAddress() {
        assertEquals(1, world.run("y\n", "raft", "form", "--without", "c:1"));
        assertEquals(List.of(), world.requests);
        assertEquals(0, world.run("c:1\n", "raft", "form", "--without", "c:1"));
        assertEquals(List.of("form without [c:1]"), world.requests);
        assertTrue(world.out().contains("formed by a:1,b:1"), world.out());
    }

    @Test
    void raftFormNamesWhoDidNotAgree() {
        world.objections.put("b:1", "belongs to a group already");
        assertEquals(1, world.run("c:1\n", "raft", "form", "--without", "c:1"));
        assertTrue(world.out().contains("b:1: belongs to a group already"), world.out());
        assertEquals(1, world.run("x:1\n", "raft", "form", "--without", "x:1"));
        assertTrue(world.err().contains("only addresses of the configuration"), world.err());
    }

    @Test
    void raftMembersShowsPeersAndWhatIsMissing() {
        world.group = new GroupStatus("/service", GroupStatus.Formation.FORMED, List.of(new HostPort("10.0.0.3", 5010)),
                "one voter is away", List.of(
                new GroupStatus.PeerStatus("0a1b2c3d-1111", new HostPort("10.0.0.1", 5010), GroupStatus.Role.LEADER, true,
                        false, 3, 120, 120, OptionalLong.empty()),
                new GroupStatus.PeerStatus("deadbeef-2222", new HostPort("10.0.0.3", 5010), GroupStatus.Role.UNREACHABLE,
                        false, false, 0, -1, -1, OptionalLong.of(4000))));
        assertEquals(0, world.run("", "raft", "members"));
        assertEquals(List.of("+ Raft group: /service (formed) ----+-------------+------+--------+---------+-------------+",
                "| Address       | Id       | Role   | Raft leader | Term | Commit | Applied | State       |"),
                world.out().lines().limit(2).toList());
        assertEquals(List.of("| 10.0.0.1:5010 | 0a1b2c3d | leader | *           |    3 |    120 |     120 | running     |",
                "| 10.0.0.3:5010 | deadbeef |        |             |      |        |         | unreachable |"),
                world.out().lines().skip(3).limit(2).toList());
        assertTrue(world.out().endsWith(" Waiting for: 10.0.0.3:5010\n one voter is away\n"));
        assertEquals(2, world.run("", "raft"));
    }

    @Test
    void aChangeOfTheRaftGroupIsPlannedThenAskedThenMade() {
        world.changed = report("", ChangeReport.Refusal.NONE, "b:1 is no longer in the group");
        assertEquals(0, world.run("", "raft", "remove", "b:1", "--plan"));
        assertEquals(List.of("plan remove b:1"), world.requests);
        assertEquals("Before: 3 voters (a:1, b:1, c:1), quorum 2, tolerates the loss of 1\n"
                + "After:  2 voters (a:1, c:1), quorum 2, tolerates the loss of 0\n"
                + "Warning: the group stops when one more voter fails.\nNothing was changed.\n", world.out());
        assertEquals(1, world.run("n\n", "raft", "remove", "b:1"));
        assertEquals(List.of("plan remove b:1", "plan remove b:1"), world.requests);
        assertEquals(0, world.run("", "raft", "remove", "b:1", "--force"));
        assertEquals("remove b:1", world.requests.get(3));
        assertTrue(world.out().endsWith("Done: b:1 is no longer in the group.\n"), world.out());
    }

    @Test
    void aChangeOfTheRaftGroupThatIsRefusedSaysWhy() {
        world.changed = report("the group would lose its quorum", ChangeReport.Refusal.QUORUM, "");
        assertEquals(1, world.run("", "raft", "add", "d:1", "--listener"));
        assertEquals(List.of("plan add d:1 as a listener"), world.requests);
        assertTrue(world.err().contains("the group would lose its quorum"), world.err());
    }

    @Test
    void addingAPeerThatJoinedByItselfIsNoError() {
        world.changed = report("b:1 is a voter of the group already", ChangeReport.Refusal.KNOWN_PEER, "");
        assertEquals(0, world.run("", "raft", "add", "b:1"));
        assertTrue(world.out().endsWith("Nothing to do: b:1 is a voter of the group already.\n"), world.out());
        assertEquals(1, world.run("", "raft", "add", "b:1", "--listener"));
        assertEquals(List.of("plan add b:1", "plan add b:1 as a listener"), world.requests);
    }

    @Test
    void aNewClusterIsForcedOnlyWithTheWordsThatNameTheLoss() {
        String words = "lose b:1, c:1 and every write after entry 7";
        assertEquals(1, world.run("yes\n", "raft", "force-new-cluster"));
        assertTrue(world.out().contains("Given up: b:1,c:1. Move the raft.data_dir of each aside before it starts again"), world.out());
        assertEquals(1, world.run("", "raft", "force-new-cluster", "--confirm", "yes"));
        assertTrue(world.err().contains("--confirm must be: " + words), world.err());
        assertEquals(List.of("let go", "let go"), world.requests);
        assertEquals(0, world.run("", "raft", "force-new-cluster", "--confirm", words));
        assertEquals(0, world.run(words + "\n", "raft", "force-new-cluster"));
        assertEquals(List.of("let go", "let go", "found anew", "let go", "found anew", "let go"), world.requests);
    }

    private static ChangeReport report(String refusal, ChangeReport.Refusal kind, String outcome) {
        HostPort a = new HostPort("a", 1);
        HostPort b = new HostPort("b", 1);
        HostPort c = new HostPort("c", 1);
        return new ChangeReport(refusal, kind, new ChangeReport.Footing(List.of(a, b, c), List.of(), List.of()),
                new ChangeReport.Footing(List.of(a, c), List.of(), List.of()),
                List.of("the group stops when one more voter fails"), outcome);
    }
}
