package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.Credentials;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.Secret;
import io.matriarch.ha.Operation;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that hold a second password keep working when the roles get it, without a reload. */
class AlternatePasswordIT {

    @TempDir(factory = TestMember.InMemory.class)
    private Path directory;

    private static Credentials withNext(Credentials login) {
        return new Credentials(login.username(), login.password(), login.options(), Optional.of(new Secret("next")));
    }

    private TestMember member(String name) throws Exception {
        return TestMember.with(name, directory, c -> new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                new PostgresqlConfig.Authentication(withNext(c.authentication().superuser()), withNext(c.authentication().replication()),
                        c.authentication().rewind().map(AlternatePasswordIT::withNext)), c.parameters(), c.pgHba(), c.tools()), bootstrap -> bootstrap);
    }

    @Test
    void aReplicaStreamsAgainAndANewOneIsCloned() throws Exception {
        TestMember.giveToPostgres(directory);
        try (TestMember a = member("a"); TestMember b = member("b"); TestMember c = member("c")) {
            a.mustRun(new Operation.Bootstrap());
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            try (Connection session = a.connect(); Statement statement = session.createStatement()) {
                statement.execute("ALTER ROLE boss PASSWORD 'next'; ALTER ROLE stream PASSWORD 'next'; ALTER ROLE rewinder PASSWORD 'next'");
                statement.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename IN ('boss', 'stream') AND pid <> pg_backend_pid()");
                TestMember.await("the old walsender has exited", () -> a.look().replicas().stream().noneMatch(r -> r.state().equals("streaming")));
            }
            // The HA rules repeat this operation while a replica does not stream.
            b.mustRun(new Operation.Follow(Optional.of(a.asUpstream())));
            b.awaitStreamingFrom(a);
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            assertEquals(Optional.of("streaming"), c.awaitStatus("c answers", status -> status.replicationState().isPresent()).replicationState());
        }
    }
}
