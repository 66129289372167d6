package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.config.BackupAccess;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The promotion of a member that was not the standby leader, with a stand-in for pgBackRest. */
class LostSiteArchiveIT extends ArchivingMembers {

    private static final ArchiveAdvice LOST_SITE =
            new ArchiveAdvice(false, false, true, new Timeline(1), TimelineHistory.ABSENT);

    /** Leaves row 1 only in the archive, which is the managed repository of {@code b}. */
    @BeforeEach
    void loseThePrimary() throws Exception {
        Path program = Files.writeString(directory.resolve("pgbackrest"), """
                #!/bin/sh
                [ "$3" = archive-get ] || exit 1
                . ARCHIVE/fault
                cp "ARCHIVE/$4" "$5"
                """.replace("ARCHIVE", archive.toString()));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        b.close();
        b = TestMember.with("c", directory, config -> withProgram(config, program), UnaryOperator.identity());
        configure(Map.of("backup", Map.of("repository", Map.of("path", archive.toString()))), b);
        pair();
        disconnect(b);
        archiveRow(a, 1);
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
    }

    private static PostgresqlConfig withProgram(PostgresqlConfig c, Path program) {
        return new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.proxyAddress(),
                c.dataDir(), c.configDir(), c.pgpass(), c.authentication(), c.parameters(), c.pgHba(), c.pgIdent(),
                c.recoveryConf(), c.tools(), false, false, c.hooks(), c.replicaMethods(), c.customConf(),
                c.configBaseName(), c.access(), c.variants(),
                new BackupAccess(Optional.empty(), false, Map.of(), Optional.of(program), Map.of()));
    }

    @Test
    void replaysASlowRepositoryInPlaceOfALostSite() throws Exception {
        beforeEachFetch("[ -e \"$PWD/waited\" ] || { touch \"$PWD/waited\"; sleep 7; }");
        Path configuration = b.home.resolve("data.pgbackrest/pgbackrest.conf");
        Files.delete(configuration); // a member of a standby cluster has none
        b.postgres.advise(LOST_SITE);
        b.mustRun(new Operation.Promote());
        assertTrue(hasRow(b, 1));
        assertTrue(Files.exists(configuration));
    }

    @Test
    void givesUpARepositoryThatHangs() throws Exception {
        hang();
        b.postgres.advise(LOST_SITE);
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (2)");
        assertTrue(Files.exists(archive.resolve("hanging")));
    }

    @Test
    void doesNotReadTheRepositoryInAnOrdinaryFailover() throws Exception {
        b.postgres.advise(FAILOVER);
        b.mustRun(new Operation.Promote());
        assertEquals("0", b.ask("SELECT count(*) FROM t"));
    }
}
