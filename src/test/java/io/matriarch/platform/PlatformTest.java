package io.matriarch.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Advice follows the files of the system. */
class PlatformTest {

    @TempDir
    private Path root;

    private Platform with(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
        return new SystemFiles(root).platform();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ID=ubuntu;ID_LIKE=debian                      | postgresql | apt-get install postgresql-15
            ID="rhel";VERSION_ID="8.10"                   | pgsql      | dnf module install postgresql:15/server
            ID="ol";ID_LIKE="fedora";VERSION_ID="9.4"     | pgsql      | dnf module install postgresql:15/server
            ID=rocky;ID_LIKE="rhel centos";VERSION_ID=10  | pgsql      | dnf install postgresql15-server
            ID="opensuse-leap";ID_LIKE="suse opensuse"    | pgsql      | zypper install postgresql15-server
            NAME=Linux                                    | postgresql | your package manager to install postgresql-15
            """)
    void recognizesTheDistribution(String release, String home, String command) throws IOException {
        Platform platform = with("usr/lib/os-release", release.replace(';', '\n'));
        assertEquals(Path.of("/var/lib", home), platform.postgresHome());
        assertEquals(command, platform.installPostgres(OptionalInt.of(15), Optional.empty()));
    }

    @Test
    void prefersPgdgUnlessTheBinariesAreOfTheDistribution() throws IOException {
        assertEquals("dnf install pgbackrest (from the PGDG repository)",
                with("etc/os-release", "ID=rhel\nVERSION_ID=9").install(Software.PGBACKREST));
        Platform platform = with("etc/yum.repos.d/pgdg-redhat-all.repo", "");
        assertEquals("dnf install postgresql18-server", platform.installPostgres());
        assertEquals("dnf module install postgresql:16/server",
                platform.installPostgres(OptionalInt.empty(), Optional.of(Path.of("/usr/bin"))));
    }

    @Test
    void usesTheHomeOfPostgresOnlyIfItExists() throws IOException {
        assertEquals(Path.of("/var/lib/postgresql"),
                with("etc/passwd", "postgres:x:26:26::/home/postgres:/bin/sh\n").postgresHome());
        assertEquals(Path.of("/home/postgres"), with("home/postgres/.profile", "").postgresHome());
    }

    @Test
    void namesTheFirewallServiceOnlyIfItOpensThePort() throws IOException {
        assertEquals("ufw allow 2380/tcp", with("etc/os-release", "ID=debian").openPort(2380));
        assertTrue(with("usr/bin/firewall-cmd", "").openPort(2380).contains(" --add-port=2380/tcp "));
        Platform platform = with("usr/lib/firewalld/services/matriarch.xml", "");
        assertTrue(platform.openPort(2380).contains(" --add-service=matriarch "));
        assertTrue(platform.openPort(5433).contains(" --add-port=5433/tcp "));
        assertTrue(platform.openNode(5433, true).contains(" --add-service=matriarch-router --add-port=5433/tcp "));
    }
}
