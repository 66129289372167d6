package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.ha.PostgresStatus;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** What users set for sessions, of the server or of a role, changes none of the agent's own. */
class SessionSettingsIT extends TwoMembers {

    private static final Map<String, Object> DYNAMIC = Map.of("postgresql", Map.of("parameters", Map.of(
            "default_transaction_read_only", "on", "default_transaction_isolation", "serializable", "lock_timeout", "1ms",
            "search_path", "public, pg_catalog", "standard_conforming_strings", "off", "synchronous_commit", "remote_apply")));

    @Test
    void aSwitchoverWhereTransactionsAreReadOnlyAndSerializable() throws Exception {
        assertTrue(a.postgres.applySettings(DYNAMIC) && b.postgres.applySettings(DYNAMIC));
        a.mustRun(new Operation.Bootstrap());
        for (String role : List.of("boss", "stream", "rewinder")) {
            write(a, "ALTER ROLE " + role + " SET default_transaction_read_only = on", "ALTER ROLE " + role + " SET role = 'pg_monitor'");
        }
        write(a, "CREATE FUNCTION public.pg_is_in_recovery() RETURNS bool LANGUAGE sql AS 'SELECT NOT pg_catalog.pg_is_in_recovery()'",
                "CREATE TABLE public.t (i int)");
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        b.awaitStatus("replica", PostgresStatus::isRunningReplica);
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        b.mustRun(new Operation.Promote());
        b.awaitStatus("primary", PostgresStatus::isRunningPrimary);

        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
    }

    @Test
    void aRewindFromAServerWhereTransactionsAreReadOnly() throws Exception {
        assertTrue(a.postgres.applySettings(DYNAMIC) && b.postgres.applySettings(DYNAMIC));
        a.mustRun(new Operation.Bootstrap());
        write(a, "CREATE TABLE public.t (i int)");
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        write(a, "INSERT INTO public.t VALUES (7)");
        b.mustRun(new Operation.Promote());
        a.mustRun(new Operation.Stop(StopMode.FAST, false, START));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        assertTrue(Files.notExists(a.config.dataDir().resolveSibling("data.aside-1")), "it was rewound, not cloned anew");
    }

    @Test
    void commitsThatWaitForTheReplayAreSeenToWait() throws Exception {
        Map<String, Object> remote = Map.of("postgresql", Map.of("parameters", Map.of("synchronous_commit", "remote_apply")));
        assertTrue(a.postgres.applySettings(remote) && b.postgres.applySettings(remote));
        a.mustRun(new Operation.Bootstrap());
        write(a, "CREATE TABLE public.t (i int)");
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        write(b, "SELECT pg_wal_replay_pause()");
        b.awaitStatus("paused", PostgresStatus::replayPaused);
        write(a, "INSERT INTO public.t VALUES (1)");
        a.awaitStatus("b has it, and has not replayed it", status -> status.replicas().stream().anyMatch(replica ->
                replica.sent().equals(status.flushed()) && replica.flushed().equals(replica.replayed())
                        && replica.flushed().compareTo(status.flushed()) < 0));
    }

    private static void write(TestMember member, String... statements) throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", member.config.authentication().superuser().username());
        login.setProperty("password", member.config.authentication().superuser().password().orElseThrow().reveal());
        login.setProperty("options", "-c default_transaction_read_only=off -c role=none -c search_path=pg_catalog"
                + " -c lock_timeout=0 -c synchronous_commit=local");
        try (Connection connection = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + member.config.listenPort() + "/postgres",
                login); Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
