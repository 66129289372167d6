package io.matriarch.tools.roll;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.PostgresRole;
import java.time.Duration;
import java.util.List;

/** What a roll needs of the world. A method that fails throws {@link RollException}. */
public interface RollPorts {

    /** Reads the cluster, and throws a {@code CtlError} if the store or the Raft group does not answer. */
    RollState look();

    /** The events of the members' journals. */
    List<JournalEvent> events();

    /** Restarts PostgreSQL, provided that the member still has this role. */
    void restart(RollMember member, PostgresRole role);

    void switchover(RollMember leader, String candidate);

    /** Runs the operator's command for a member, and returns its exit code. */
    int command(RollMember member);

    /** Whether a member runs on this machine. */
    boolean isLocal(RollMember member);

    /** Whether the operator wants the roll to end after the present step. */
    boolean isStopRequested();

    void say(String line);

    long nanoTime();

    void sleep(Duration time);
}
