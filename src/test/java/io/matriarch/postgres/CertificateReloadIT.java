package io.matriarch.postgres;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.doctor.StaleCertificate;
import io.matriarch.ha.Operation;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The agent has PostgreSQL load a renewed certificate, unless that reload would do more. */
@Needs(Program.POSTGRES)
class CertificateReloadIT extends TwoMembers {

    @BeforeEach
    void serveTheOldCertificate() throws Exception {
        for (String name : List.of("old", "new")) {
            CertificateAuthority.selfSigned(made(name + ".crt"), made(name + ".key"), name, List.of("localhost"), 90);
        }
        a.mustRun(new Operation.Bootstrap());
        install("old", "crt");
        install("old", "key");
        a.sql("ALTER SYSTEM SET ssl = on");
        a.sql("SELECT pg_reload_conf()");
        TestMember.await("the old certificate is served", () -> serves("old"));
    }

    /** The files keep modification times from before the last reload. */
    @Test
    void itIsLoadedOnceTheKeyMatches() throws Exception {
        install("new", "crt");
        assertEquals(StaleCertificate.UNUSABLE, awaitObstacle().cause());
        assertTrue(serves("old"));
        install("new", "key");
        awaitReload();
    }

    @Test
    void aKeyThatOthersCanReadIsReportedBecausePostgresWouldRejectIt() throws Exception {
        install("new", "key");
        install("new", "crt");
        Path key = a.config.dataDir().resolve("server.key");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        assertEquals(StaleCertificate.UNUSABLE, awaitObstacle().cause());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        awaitReload();
    }

    @Test
    void anotherChangedFileLeavesTheReloadToTheOperator() throws Exception {
        Path rules = a.config.dataDir().resolve("pg_hba.conf");
        Files.writeString(rules, "# half done\n", StandardOpenOption.APPEND);
        install("new", "key");
        install("new", "crt");
        assertEquals(new StaleCertificate(StaleCertificate.OTHER_FILE, rules.toString()), awaitObstacle());
        assertFalse(serves("new"));
        assertTrue(a.postgres.reconfigure(a.config));
        TestMember.await("the finding ends", () -> serves("new") && a.postgres.staleCertificate().isEmpty());
    }

    @Test
    void aSettingThatWaitsForAReloadIsNotApplied() throws Exception {
        a.sql("ALTER SYSTEM SET work_mem = '77MB'");
        install("new", "key");
        install("new", "crt");
        assertTrue(awaitObstacle().file().endsWith("postgresql.auto.conf"));
        assertEquals("4MB", a.ask("SHOW work_mem"));
    }

    @Test
    void aPauseDefersIt() throws Exception {
        a.postgres.applySettings(Map.of("pause", true));
        TestMember.await("the pause is known", a.postgres::wasPausedLast);
        String reloaded = "SELECT pg_conf_load_time() > '" + a.ask("SELECT now()") + "'";
        a.sql("SELECT pg_reload_conf()");
        TestMember.await("no reload is pending", () -> "t".equals(a.quietly(reloaded)));
        install("new", "key");
        install("new", "crt");
        assertEquals(StaleCertificate.PAUSED, awaitObstacle().cause());
        assertFalse(serves("new"));
        a.postgres.applySettings(Map.of("pause", false));
        awaitReload();
    }

    private void awaitReload() {
        TestMember.await("the new certificate is served", () -> a.look().alive() && serves("new"));
        assertEquals(Optional.empty(), a.postgres.staleCertificate());
    }

    private StaleCertificate awaitObstacle() {
        TestMember.await("the finding", () -> a.look().alive() && a.postgres.staleCertificate().isPresent());
        return a.postgres.staleCertificate().orElseThrow();
    }

    private Path made(String name) {
        return directory.resolve(name);
    }

    private void install(String name, String suffix) throws IOException {
        Path file = made("next");
        Files.copy(made(name + "." + suffix), file, COPY_ATTRIBUTES);
        TestMember.giveToPostgres(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Files.move(file, a.config.dataDir().resolve("server." + suffix), REPLACE_EXISTING);
    }

    /** Checks whether a client that trusts only this certificate gets as far as the login. */
    private boolean serves(String name) {
        Properties options = new Properties();
        options.putAll(Map.of("user", "nobody", "password", "none", "sslmode", "verify-ca",
                "sslrootcert", made(name + ".crt").toString()));
        String url = "jdbc:postgresql://127.0.0.1:" + a.config.listenPort() + "/postgres";
        try (Connection connection = DriverManager.getConnection(url, options)) {
            return connection.isValid(1);
        } catch (SQLException e) {
            return e.getSQLState().startsWith("28");
        }
    }
}
