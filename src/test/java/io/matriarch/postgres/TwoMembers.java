package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Operation;
import io.matriarch.ha.SlotName;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Tests with two members on real PostgreSQL, both still empty. */
public abstract class TwoMembers {

    public static final Duration START = Duration.ofSeconds(30);

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    public TestMember a;
    public TestMember b;

    @BeforeEach
    void members() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        b = TestMember.of("2.b", directory);
    }

    @AfterEach
    void end() {
        a.close();
        b.close();
    }

    void say(String text, long since) {
        System.out.printf("%s: %s: %d ms%n", getClass().getSimpleName(), text,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since));
    }

    /** Founds a cluster on {@code a} that {@code b} streams from. */
    void pair() throws SQLException {
        long t = System.nanoTime();
        a.mustRun(new Operation.Bootstrap());
        say("bootstrap", t);
        assertTrue(a.postgres.changeSlots(List.of(new io.matriarch.ha.SlotStep.CreatePhysical(SlotName.of(new MemberName(b.name))))));
        a.sql("CREATE TABLE t (i int)");
        t = System.nanoTime();
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        say("clone until streaming", t);
    }
}
