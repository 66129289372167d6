package io.matriarch.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a stranger sees who installs the Debian package, upgrades it while it runs a primary, and removes it. */
@Needs({Program.DPKG_DEB, Program.PG_LSCLUSTERS})
class PackageIT {

    private static final Path PROGRAM = Path.of("packaging/target/matriarch").toAbsolutePath();

    /** One member, a group of its own. */
    static final String CONFIGURATION = """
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

    /** No directory for temporary files: classes are not recorded, which would take as long as all the rest. */
    private static final String INSTALL = "TMPDIR=/nowhere dpkg -i /run/packages/matriarch_1.0_*.deb";

    static final String AS_POSTGRES = "setpriv --reuid=postgres --regid=postgres --init-groups ";

    /** The name of a class of the JDK in an import, or in a string, by which it is loaded at run time. */
    private static final Pattern JDK_CLASS = Pattern.compile("(?:\"|import )((?:com\\.sun|sun|jdk|javax?)\\.[a-z0-9.]+\\.[A-Z]\\w+)[\";]");

    @TempDir
    private static Path packages;

    @TempDir
    private Path view;

    @Test
    void installedUpgradedRemovedAndPurged() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages)) {
            buildTwoVersions();
            system.succeed("v=$(ls /usr/lib/postgresql | sort -V | tail -n 1); pg_createcluster --port 5499 $v strangers --start -- --no-sync");

            String installed = system.succeed(INSTALL);
            assertTrue(installed.contains("/strangers (/var/lib/postgresql/"), installed);
            assertTrue(installed.endsWith("Then run: systemctl enable --now matriarch"), installed);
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

            // A machine has processes without an executable: its kernel threads. A zombie stands in for them.
            system.succeed("setsid perl -e 'fork or exit; sleep' >/dev/null 2>&1 </dev/null & until pgrep -r Z -x perl; do sleep 0.1; done");
            system.succeed("mkdir /usr/lib/matriarch/0.9-unused");
            String upgraded = system.succeed("TMPDIR=/nowhere dpkg -i /run/packages/matriarch_1.1_*.deb");
            assertTrue(upgraded.contains("1.1 runs after its next start"), upgraded);
            assertTrue(upgraded.endsWith("Then run: systemctl restart matriarch"), upgraded);
            assertEquals(agent, system.succeed(AGENT));
            assertEquals(postmaster, system.succeed("head -n 1 /var/lib/postgresql/matriarch/main/postmaster.pid"));
            assertEquals(CONFIGURATION.strip(), system.succeed("cat /etc/matriarch/matriarch.yml"));
            // what it has not needed so far is there still, as it was
            system.succeed("test -x $(readlink /proc/" + agent + "/exe)");
            system.succeed("! test -e /usr/lib/matriarch/0.9-unused");
            assertNotEquals(system.succeed("readlink /proc/" + agent + "/exe"), system.succeed("readlink -f /usr/lib/matriarch/current/runtime/bin/java"));

            CopyOfThisSystem.Outcome refused = system.run("dpkg --remove matriarch");
            assertEquals(1, refused.code(), refused.output());
            assertTrue(refused.output().contains("not removed: no other member can take over from node1"), refused.output());
            assertTrue(refused.output().contains("systemctl stop matriarch"), refused.output());
            assertEquals(postmaster, system.succeed("head -n 1 /var/lib/postgresql/matriarch/main/postmaster.pid"));
            assertEquals("installed", system.succeed("dpkg-query -W -f '${db:Status-Status}' matriarch"));
            // The agent's own options reach the commands that the removal runs, so these must not run as root.
            List<String> javaUsers = system.succeed("stat -c %U /tmp/java-*.log").lines().toList();
            assertTrue(javaUsers.size() > 1, "no command had the agent's environment");
            assertEquals(Set.of("postgres"), Set.copyOf(javaUsers));

            system.succeed("kill " + agent + "; tail --pid=" + agent + " -f /dev/null");
            system.succeed("dpkg --remove matriarch");
            assertEquals(CONFIGURATION.strip(), system.succeed("cat /etc/matriarch/matriarch.yml"));
            system.succeed("! test -e /usr/lib/matriarch");
            system.succeed("dpkg --purge matriarch");
            system.succeed("test -s /etc/matriarch/matriarch.yml && test -d /var/lib/matriarch/raft && test -s /var/lib/postgresql/matriarch/main/PG_VERSION");
        }
    }

    @Test
    void autoremoveKeepsAServerThatNoPackageDependsOn() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages)) {
            buildTwoVersions();
            system.succeed("""
                    set -e
                    mkdir -p /tmp/server/DEBIAN
                    printf '%s: %s\\n' Package postgresql-99 Version 1 Architecture all Maintainer none \\
                        Description server >/tmp/server/DEBIAN/control
                    dpkg-deb --build /tmp/server
                    dpkg -i /tmp/server.deb
                    apt-mark auto postgresql-99
                    """);
            String autoremove = "apt-get --simulate autoremove";
            assertTrue(system.succeed(autoremove).contains("Remv postgresql-99"));
            system.succeed(INSTALL);
            assertFalse(system.succeed(autoremove).contains("Remv postgresql-99"));
        }
    }

    @Test
    void theRuntimeHasTheClassesThatAreLoadedByName() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages)) {
            buildTwoVersions();
            // The name server is an unused port of this view's own loopback interface.
            system.succeed("rm -f /etc/resolv.conf; echo 'nameserver 127.0.0.1' >/etc/resolv.conf;"
                    + " echo '{scope: main, etcd3: {srv: example.test}}' >/tmp/srv.yml");
            String listed = system.run("MATRIARCH_JAVA_OPTS=-Dcom.sun.jndi.dns.timeout.retries=1"
                    + " /run/packages/deb/usr/lib/matriarch/package/bin/matriarch -c /tmp/srv.yml list").output();
            assertTrue(listed.contains("DNS did not answer for example.test: DNS error"), listed);

            Set<String> missing = modulesNamedInTheSources();
            assertTrue(missing.containsAll(List.of("java.sql", "jdk.naming.dns")), missing::toString);
            system.succeed("/run/packages/runtime/bin/java --list-modules").lines().forEach(module -> missing.remove(module.replaceFirst("@.*", "")));
            assertEquals(Set.of(), missing, "add these modules in build-packages");
        }
    }

    /** The witness runs as systemd would run it: as the user of its unit, with a copy of the key made when it starts. */
    @Test
    void aWitnessLoadsItsRenewedCertificate() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages)) {
            buildTwoVersions();
            system.succeed(INSTALL);
            String steps = system.succeed("matriarch setup --dir /tmp/cluster --node a=127.0.0.2 --node b=127.0.0.3 --witness w=127.0.0.1");
            String send = steps.lines().filter(line -> line.endsWith(" -c w | tar -C /etc --backup -x")).findFirst().orElseThrow();
            system.succeed(send);
            system.succeed("grep -x User=postgres /usr/lib/systemd/system/matriarch-witness.service");
            system.succeed("install -D -o postgres -m 0400 /etc/matriarch/raft.key /run/credentials/matriarch-witness.service/raft.key");
            system.succeed("setsid " + AS_POSTGRES + "matriarch witness /etc/matriarch/witness.yml >/tmp/witness.log 2>&1 </dev/null &");
            system.succeed("for i in {1..500}; do exec 3<>/dev/tcp/127.0.0.1/2380 && exit; sleep 0.2; done 2>/dev/null; cat /tmp/witness.log; exit 1");

            system.succeed("matriarch tls issue --dir /tmp/cluster --node w=127.0.0.1 && cp /tmp/cluster/w/*.crt /tmp/cluster/w/*.key /etc/matriarch/");
            String log = system.succeed("for i in {1..500}; do grep -q 'new certificates' /tmp/witness.log && break; sleep 0.2; done; cat /tmp/witness.log");
            assertTrue(log.contains("raft: new certificates are in force"), log);
        }
    }

    @Test
    void everyUnitCanReadTheDirectoryThatTheManualMakesWithoutApt() throws Exception {
        try (CopyOfThisSystem system = CopyOfThisSystem.start(view, packages); Stream<Path> files = Files.list(Path.of("packaging/systemd"))) {
            String create = Files.readAllLines(Path.of("packaging/docs/install.md")).stream().map(String::strip)
                    .filter(line -> line.matches("install -d .*/etc/matriarch\\b.*")).findFirst().orElseThrow();
            system.succeed("rm -rf /etc/matriarch; " + create);
            system.succeed(create.replace("/etc/matriarch", "/etc/matriarch-%i")); // for the template units
            List<Path> units = files.filter(file -> file.toString().endsWith(".service")).toList();
            assertEquals(6, units.size());
            for (Path unit : units) {
                List<String> lines = Files.readAllLines(unit);
                String configuration = lines.stream().filter(line -> line.startsWith("ExecStart=")).findFirst().orElseThrow().replaceFirst(".* ", "");
                // A unit without a user gets a dynamic one, which owns no file.
                String user = lines.stream().filter(line -> line.startsWith("User=")).findFirst().orElse("User=nobody").substring("User=".length());
                system.succeed("install -m 0644 /dev/null " + configuration + " && runuser -u " + user + " -- cat " + configuration);
            }
        }
    }

    private static Set<String> modulesNamedInTheSources() throws IOException, ClassNotFoundException {
        Set<String> modules = new TreeSet<>();
        for (String module : List.of("config", "statemachine", "raft", "pgmanager", "api", "tools", "packaging")) {
            try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Matcher name = JDK_CLASS.matcher(Files.readString(file));
                    while (name.find()) {
                        modules.add(Class.forName(name.group(1), false, ClassLoader.getSystemClassLoader()).getModule().getName());
                    }
                }
            }
        }
        return modules;
    }

    /** Every Java process with the agent's environment leaves a file, whose owner shows the user of that process. */
    private static String startPrimary(CopyOfThisSystem system) throws IOException, InterruptedException {
        system.succeed("MATRIARCH_JAVA_OPTS=-Xlog:gc:file=/tmp/java-%p.log setsid " + AS_POSTGRES + "matriarch agent /etc/matriarch/matriarch.yml"
                + " >/tmp/agent.log 2>&1 </dev/null &");
        system.succeed("for i in {1..300}; do exec 3<>/dev/tcp/127.0.0.1/8008 && printf 'GET /primary HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200'"
                + " && exit; sleep 0.2; done 2>/dev/null; cat /tmp/agent.log; exit 1");
        return system.succeed(AGENT);
    }

    private static void buildTwoVersions() throws IOException, InterruptedException {
        if (Files.exists(packages.resolve("matriarch_1.1_all.deb"))) {
            return;
        }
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
