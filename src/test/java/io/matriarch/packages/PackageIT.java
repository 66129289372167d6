package io.matriarch.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a stranger sees who installs the Debian package, upgrades it while it runs a primary, and removes it. */
@Needs({Program.DPKG_DEB, Program.PG_LSCLUSTERS})
class PackageIT {

    private static final Path PROGRAM = Path.of("packaging/target/matriarch").toAbsolutePath();

    /** One member, a group of its own. */
    private static final String CONFIGURATION = """
            scope: main
            name: node1
            restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}
            raft: {data_dir: /var/lib/matriarch/raft, self_addr: '127.0.0.1:2380'}
            etcd_adapter: off
            bootstrap: {initdb: [{auth-local: trust}, no-sync]}
            postgresql:
              listen: 127.0.0.1:5432
              connect_address: 127.0.0.1:5432
              data_dir: /var/lib/postgresql/matriarch/main
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
            """;

    private static final String AGENT = "pgrep -f 'matriarch.jar agent'";

    @TempDir
    private Path packages;

    @TempDir
    private Path view;

    @Test
    void installedUpgradedRemovedAndPurged() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages)) {
            buildTwoVersions();
            system.succeed("v=$(ls /usr/lib/postgresql | sort -V | tail -n 1); pg_createcluster --port 5499 $v strangers --start -- --no-sync");

            // no directory for temporary files: classes are not recorded, which would take as long as all the rest
            String installed = system.succeed("TMPDIR=/nowhere dpkg -i /run/packages/matriarch_1.0_*.deb");
            assertTrue(installed.contains("/strangers (/var/lib/postgresql/"), installed);
            assertTrue(installed.endsWith("Then type: systemctl enable --now matriarch"), installed);
            assertEquals("", system.run(AGENT).output());
            assertTrue(system.succeed("pg_lsclusters").matches("(?s).*strangers +5499 +online.*"));
            assertEquals("700 postgres\n700 postgres\n600 postgres", system.succeed(
                    "stat -c '%a %U' /etc/matriarch /var/lib/matriarch /etc/matriarch/matriarch.yml"));
            assertTrue(system.succeed("matriarch --version").startsWith("matriarch "));
            assertTrue(system.succeed("man matriarch-switchover | cat").contains("EXIT STATUS"));
            assertTrue(system.succeed(". /usr/share/bash-completion/completions/matriarch; complete -p matriarch").contains("matriarch"));
            assertEquals("0", system.succeed("perl -e 'our %nrconf; do \"/etc/needrestart/conf.d/matriarch.conf\"; die $@ if $@;"
                    + " for (keys %{$nrconf{override_rc}}) { print $nrconf{override_rc}{$_} if \"matriarch.service\" =~ $_ }'"));

            assertEquals("", system.succeed("if command -v systemd-analyze >/dev/null; then"
                    + " systemd-analyze verify --man=no /usr/lib/systemd/system/matriarch{,-witness,-waiting}.service 2>&1 | grep matriarch || true; fi"));

            Files.writeString(packages.resolve("matriarch.yml"), CONFIGURATION);
            system.succeed("cat /run/packages/matriarch.yml >/etc/matriarch/matriarch.yml");
            String agent = startPrimary(system);
            String postmaster = system.succeed("head -n 1 /var/lib/postgresql/matriarch/main/postmaster.pid");

            String upgraded = system.succeed("TMPDIR=/nowhere dpkg -i /run/packages/matriarch_1.1_*.deb");
            assertTrue(upgraded.contains("1.1 runs after its next start"), upgraded);
            assertTrue(upgraded.endsWith("Then type: systemctl restart matriarch"), upgraded);
            assertEquals(agent, system.succeed(AGENT));
            assertEquals(postmaster, system.succeed("head -n 1 /var/lib/postgresql/matriarch/main/postmaster.pid"));
            assertEquals(CONFIGURATION.strip(), system.succeed("cat /etc/matriarch/matriarch.yml"));
            // what it has not needed so far is there still, as it was
            system.succeed("test -x $(readlink /proc/" + agent + "/exe)");
            assertNotEquals(system.succeed("readlink /proc/" + agent + "/exe"), system.succeed("readlink -f /usr/lib/matriarch/current/runtime/bin/java"));

            CopyOfThisSystem.Outcome refused = system.run("dpkg --remove matriarch");
            assertEquals(1, refused.code(), refused.output());
            assertTrue(refused.output().contains("not removed: no other member can take over from node1"), refused.output());
            assertTrue(refused.output().contains("systemctl stop matriarch"), refused.output());
            assertEquals(postmaster, system.succeed("head -n 1 /var/lib/postgresql/matriarch/main/postmaster.pid"));
            assertEquals("installed", system.succeed("dpkg-query -W -f '${db:Status-Status}' matriarch"));

            system.succeed("kill " + agent + "; tail --pid=" + agent + " -f /dev/null");
            system.succeed("dpkg --remove matriarch");
            assertEquals(CONFIGURATION.strip(), system.succeed("cat /etc/matriarch/matriarch.yml"));
            system.succeed("! test -e /usr/lib/matriarch");
            system.succeed("dpkg --purge matriarch");
            system.succeed("test -s /etc/matriarch/matriarch.yml && test -d /var/lib/matriarch/raft && test -s /var/lib/postgresql/matriarch/main/PG_VERSION");
        }
    }

    private static String startPrimary(CopyOfThisSystem system) throws IOException, InterruptedException {
        system.succeed("setsid setpriv --reuid=postgres --regid=postgres --init-groups matriarch agent /etc/matriarch/matriarch.yml"
                + " >/tmp/agent.log 2>&1 </dev/null &");
        system.succeed("for i in {1..300}; do exec 3<>/dev/tcp/127.0.0.1/8008 && printf 'GET /primary HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200'"
                + " && exit; sleep 0.2; done 2>/dev/null; cat /tmp/agent.log; exit 1");
        return system.succeed(AGENT);
    }

    private void buildTwoVersions() throws IOException, InterruptedException {
        ProcessBuilder build = new ProcessBuilder("bash", "-c", "packaging/deb/build-packages \"$1\" 1.0 \"$2\" && cd \"$2\""
                + " && sed -i 's/^Version: .*/Version: 1.1/' deb/DEBIAN/control && dpkg-deb --root-owner-group -Znone --build deb matriarch_1.1_all.deb",
                "build", PROGRAM.toString(), packages.toString()).redirectErrorStream(true);
        build.environment().put("JAVA_HOME", System.getProperty("java.home"));
        build.environment().put("MATRIARCH_DEB_COMPRESSION", "none");
        Process process = build.start();
        String output = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
