package io.matriarch.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.adoption.GeneratedServer.Trait;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After an adoption and after a failover, a server behaves as before, or the plan has named the difference. After the
 * way back, there is none. The property {@code matriarch.adoption} lists other seeds, or traits to try alone.
 */
@Tag(Part.CLUSTERS)
@Needs({Program.IP, Program.PG_LSCLUSTERS})
class AdoptionIT {

    private static final int WITNESS = 3;
    private static final int APPLICATION = 4;
    /** The agent writes these for a replica, and they stay without effect after its promotion. */
    private static final String OF_REPLICATION = "primary_conninfo|primary_slot_name";

    @TempDir
    private Path directory;
    private Machines machines;
    private GeneratedServer server;

    /** What can be observed of a primary. */
    private record Behavior(Map<String, String> settings, String logins, String externalRules, String walDirectory,
                            String orders) {
    }

    static Stream<GeneratedServer> servers() {
        return Stream.of(System.getProperty("matriarch.adoption", "0,1,2").split(",")).map(one -> one.matches("\\d+")
                ? GeneratedServer.of(Integer.parseInt(one))
                : new GeneratedServer(true, EnumSet.of(Trait.valueOf(one))));
    }

    @ParameterizedTest
    @MethodSource("servers")
    void everyDifferenceIsInThePlan(GeneratedServer generated) throws Exception {
        server = generated;
        try (Machines created = new Machines(directory, APPLICATION)) {
            machines = created;
            run(1, server.creation());
            for (int node = 1; node <= WITNESS; node++) {
                run(node, "echo 'raft: {leader_lease: " + LongLease.LENGTH.toSeconds()
                        + "}' >/etc/matriarch/conf.d/lease.yml");
            }
            Behavior before = observe(1);
            assertTrue(before.logins().contains("app@shop") && !before.logins().contains("other"), before.logins());
            String slotsAndRoles = slotsAndRoles();
            String archive = run(1, "ls /mnt/archive");

            String plan = adopt();
            compare(before, 1, plan);
            keepsSecrets(plan);
            failOver();
            compare(before, 2, plan);
            assertEquals(server.has(Trait.UNLOGGED) ? "0" : "1000", carts(2));
            assertEquals(server.has(Trait.UNLOGGED), plan.contains("in shop: public.carts"), plan);
            run(2, "matriarch edit-config --force -p work_mem=32MB");
            await(2, "sql -c 'SHOW work_mem' | grep -x 32MB");

            goBack(plan);
            Behavior back = observe(1);
            assertEquals(List.of(), differences(before, back));
            assertEquals(before, back);
            assertEquals(slotsAndRoles, slotsAndRoles());
            assertTrue(run(1, "ls /mnt/archive").lines().toList().containsAll(archive.lines().toList()));
        }
    }

    private String adopt() throws Exception {
        String timeline = "sql -c 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)'";
        String before = run(1, timeline);
        String output = run(1, "matriarch setup " + server.adoption());
        assertEquals("1000", carts(1));
        assertEquals(before, run(1, timeline), machines.log(1));
        return output.substring(0, output.indexOf("[1/"));
    }

    private void keepsSecrets(String plan) throws Exception {
        String shown = plan + machines.log(1) + machines.log(2) + run(1, "matriarch show-config");
        assertFalse(shown.contains(GeneratedServer.SECRET), shown);
        assertEquals("", run(WITNESS, "grep -rl " + GeneratedServer.SECRET
                + " /var/lib /etc/matriarch || test $? = 1"));
    }

    private void failOver() throws Exception {
        String position = run(1, "sql -c CHECKPOINT -c 'SELECT pg_current_wal_lsn()'");
        await(2, "sql -c \"SELECT pg_last_wal_replay_lsn() >= '" + position + "'\" | grep -x t");
        // A restartpoint runs archive_cleanup_command.
        run(2, "sql -c CHECKPOINT");
        run(1, "kill -KILL $(cat /run/units/matriarch.pid); as $bin/pg_ctl -D $data -m immediate stop");
        await(2, "sql -c 'SELECT pg_is_in_recovery()' | grep -x f");
    }

    /** Runs the commands as the plan has printed them. */
    private void goBack(String plan) throws Exception {
        run(1, "systemctl start matriarch");
        await(2, "sql -c 'SELECT application_name, state FROM pg_stat_replication' | grep -x 'n1|streaming'");
        await(1, "matriarch switchover --candidate n1 --force; test ! -e $data/standby.signal");
        await(1, "sql -c 'SELECT slot_name, active FROM pg_replication_slots' | grep -x 'n2|t'");
        Map<String, List<Integer>> places = Map.of("once, if there is a primary", List.of(1), "on n1", List.of(1),
                "on every node", List.of(1, 2), "on every witness", List.of(WITNESS));
        String environment = server.debian() ? "" : "set -a; . $data/environment\n";
        String commands = plan.substring(plan.indexOf("To undo"));
        for (MatchResult step : Pattern.compile("(?m)^ +(on.*?): (.*)").matcher(commands).results().toList()) {
            for (int machine : places.get(step.group(1))) {
                run(machine, (machine == 1 ? environment : "") + step.group(2));
            }
        }
    }

    private void compare(Behavior before, int primary, String plan) throws Exception {
        Behavior now = observe(primary);
        List<String> unnamed = differences(before, now).stream().filter(name -> !name.matches(OF_REPLICATION))
                .filter(name -> !isNamedAsChanged(name, plan)).toList();
        assertEquals(List.of(), unnamed, plan);
        assertEquals(before.logins(), now.logins(), plan);
        assertEquals(before.externalRules(), now.externalRules());
        assertEquals(before.walDirectory(), now.walDirectory());
        assertEquals(before.orders(), now.orders());
        if (server.has(Trait.ROUTERS)) {
            await(APPLICATION, "PGPASSWORD=open $bin/psql -h 192.0.2.2 -p 5000 shop app -c ''");
            assertEquals(before.logins(), logins(2, 5000), plan);
        }
    }

    private static boolean isNamedAsChanged(String setting, String plan) {
        return plan.lines().filter(line -> !line.contains("ALTER SYSTEM") && !line.contains(" kept"))
                .anyMatch(Pattern.compile("\\b" + Pattern.quote(setting) + "\\b").asPredicate());
    }

    private static List<String> differences(Behavior before, Behavior now) {
        return before.settings().keySet().stream()
                .filter(name -> !Objects.equals(before.settings().get(name), now.settings().get(name))).toList();
    }

    private Behavior observe(int primary) throws Exception {
        if (server.has(Trait.ARCHIVING)) {
            String segment = run(primary, "sql -c 'CREATE TABLE t (); DROP TABLE t'"
                    + " -c 'SELECT pg_walfile_name(pg_switch_wal())'");
            await(primary, "ls /mnt/archive/" + segment);
        }
        Map<String, String> settings = new TreeMap<>();
        run(primary, """
                sql -c "SELECT name, setting FROM pg_settings WHERE name !~ '^(shared_memory_size|num_os_semaphores)'
                    UNION SELECT name, current_setting(name, true)
                    FROM unnest('{shop.motto, shop.region, shop.month}'::text[]) name"
                """).lines().map(row -> row.split("\\|", 2)).forEach(row -> settings.put(row[0], row[1]));
        String externalRules = run(primary, """
                sql -c "SELECT user_name, address, options FROM pg_hba_file_rules WHERE auth_method ~ 'ldap|radius'"
                """);
        return new Behavior(settings, logins(primary, 5433), externalRules, run(primary, "readlink -f $data/pg_wal"),
                run(primary, "sql shop -c 'SELECT count(*), sum(generate_series) FROM orders'"));
    }

    /** Returns who can log in to which database from the application's machine. */
    private String logins(int machine, int port) throws Exception {
        return run(APPLICATION, """
                for role in app other banned; do for database in shop postgres; do
                    PGPASSWORD=open $bin/psql -XAt -h 192.0.2.%d -p %d $database $role \\
                        -c "SELECT user || '@' || current_database()" 2>/dev/null || true
                done; done""".formatted(machine, port));
    }

    private String slotsAndRoles() throws Exception {
        return run(1, "sql -c 'SELECT slot_name FROM pg_replication_slots UNION SELECT usename FROM pg_user' | sort");
    }

    private String carts(int primary) throws Exception {
        return run(primary, "sql shop -c 'SELECT count(*) FROM carts'");
    }

    private String run(int machine, String script) throws Exception {
        return machines.run(machine, GeneratedServer.shell(script));
    }

    private void await(int machine, String command) throws Exception {
        machines.await(machine, GeneratedServer.shell(command));
    }
}
