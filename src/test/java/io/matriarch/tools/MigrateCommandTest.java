package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.GroupStatus.Role;
import io.matriarch.tools.migrate.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MigrateCommandTest {

    private static GroupStatus withPeerThatIs(Role role) {
        return new GroupStatus("/service", GroupStatus.Formation.FORMED, List.of(), "", List.of(new GroupStatus.PeerStatus("id",
                new HostPort("10.0.0.1", 2380), role, role == Role.LEADER, false, 1, 1, 1, OptionalLong.empty())));
    }

    @Test
    void aPeerThatAnswersLateIsThere() {
        Deque<GroupStatus> answers = new ArrayDeque<>(List.of(withPeerThatIs(Role.UNREACHABLE), withPeerThatIs(Role.LEADER)));
        assertEquals(new Check(Check.Verdict.OK, "new group", "formed by 10.0.0.1:2380"), MigrateCommand.group(answers::remove));
    }

    @Test
    void aPeerThatNeverAnswersIsNamed() {
        assertEquals(new Check(Check.Verdict.BAD, "new group", "these peers do not answer: [10.0.0.1:2380]. Start a waiting peer on every"
                + " host (matriarch witness FILE)"), MigrateCommand.group(() -> withPeerThatIs(Role.UNREACHABLE)));
    }

    @Test
    void rollbackHidesTheOptionsOfARunButStillReadsThem() {
        FakeWorld world = new FakeWorld();
        assertEquals(0, world.run("", "migrate", "rollback", "--help"));
        assertTrue(world.out().contains("--from"), world::out);
        assertFalse(world.out().contains("--witness"), world::out);
        assertEquals(2, world.run("", "migrate", "rollback", "--from", "old.yml", "--witness", "w=127.0.0.1"));
        assertTrue(world.err().contains("need --send"), world::err);
    }
}
