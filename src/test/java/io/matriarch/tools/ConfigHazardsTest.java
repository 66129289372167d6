package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.cli.MemberApi;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code edit-config} and its plan warn of a lockout, and of settings with which PostgreSQL does not start. */
class ConfigHazardsTest {

    private static final String SHOP = "local all all trust;host shop shop 0.0.0.0/0 md5";
    private static final String OPEN = "host all all all md5;host replication all all md5";

    private final FakeWorld world = new FakeWorld();

    private void reports(String member, String libraries, String overrides) {
        world.replies.put(member + "/doctor", new MemberApi.Reply(200, """
                {'facts': {'host': {'memory': 8589934592}, 'server': {'running': true, 'version': 170002,
                 'overrides': [%s], 'settings': {'login_superuser': 'boss', 'login_replication': 'stream',
                 'login_rewind': 'boss', 'login_database': 'postgres', 'login_host': 'localhost',
                 'ssl_configured': 'off', 'ssl_certificate_exists': 'off',
                 'wal_segment_size': '16777216', 'shared_buffers': '16384', 'max_connections': '100'}},
                 'installation': {'libraries': {'major': 17, 'installed': ['%s']}}}}
                """.formatted(overrides, libraries.replace(",", "','")).replace('\'', '"')));
    }

    @BeforeEach
    void answer() {
        world.allAnswer();
        reports("a", "auto_explain,plpgsql,timescaledb", "");
        reports("b", "auto_explain,plpgsql,timescaledb", "");
        reports("c", "auto_explain,plpgsql", "");
    }

    /** Returns the warnings of a change, which is stored all the same. */
    private String warnings(String option, String change) {
        int before = world.err().length();
        assertEquals(0, world.run("", "edit-config", "--force", option, change), world::err);
        assertEquals("Configuration changed", world.lastLine());
        return world.err().substring(before);
    }

    private static String list(String lines) {
        return "['" + lines.replace(";", "', '") + "']";
    }

    private String hba(String lines) {
        return warnings("-s", "postgresql.pg_hba=" + list(lines));
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void thePrintedLinesEndALockout() {
        String warning = hba(SHOP);
        assertHas("postgresql.pg_hba would LOCK OUT", warning);
        assertHas("host postgres boss 127.0.0.1/32 METHOD", warning);
        assertHas("host replication stream 10.0.0.3/32 METHOD", warning);
        String lines = warning.substring(warning.lastIndexOf(": ") + 2).strip().replace("METHOD", "md5");
        assertEquals("", hba(lines + ";" + SHOP));
    }

    @Test
    void theWarningPrecedesThePromptAndIsInThePlan() {
        world.atPrompt = () -> assertHas("LOCK OUT", world.err());
        world.run("n\n", "edit-config", "-s", "postgresql.pg_hba=" + list(SHOP));
        assertEquals(List.of(), world.writes);
        assertEquals(0, world.run("", "edit-config", "--plan", "-s", "postgresql.pg_hba=" + list(SHOP)));
        assertHas("LOCK OUT", world.out());
    }

    @Test
    void theJobOfTheChartStoresOnlyAHarmlessChange() {
        assertEquals(2, world.run("", "edit-config", "--force", "--refuse-hazards", "-p", "shared_buffers=900GB"));
        assertHas("Nothing was changed: PostgreSQL may NOT START", world.err());
        assertEquals(List.of(), world.writes);

        assertEquals(0, world.run("", "edit-config", "--force", "--refuse-hazards", "-p", "shared_buffers=1GB"));
        assertEquals("Configuration changed", world.lastLine());
    }

    @Test
    void aLockoutIsFoundWithoutTheMembers() {
        world.apiDown = true;
        assertHas("host replication USER 10.0.0.1/32 METHOD", hba(SHOP));
        assertFalse(hba("local all boss peer;host replication stream 10.0.0.0/8 md5").contains("LOCK OUT"));
    }

    @Test
    void theRuleForARewindIsNamedWithoutTheMembers() {
        world.apiDown = true;
        assertFalse(hba(SHOP).contains("REWIND_USER"));
        assertHas("host postgres REWIND_USER 10.0.0.1/32 METHOD",
                warnings("-s", "postgresql={use_pg_rewind: true, pg_hba: " + list(SHOP + ";# other") + "}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"host all all all md5", "host all all 0.0.0.0/0 reject;" + OPEN,
        "hostssl all all all md5;hostssl replication all all md5",
        "host all all all md5;host \"replication\" all all md5",
        "host all,replication all 127.0.0.1/32 md5;host all,replication all 10.0.0.0 255.255.255.254 md5",
        "host all all 127.0.0.1/32 md5;host replication all all md5", "# host all,replication all all md5"})
    void theseLockOut(String lines) {
        assertHas("LOCK OUT", hba(lines));
    }

    @ParameterizedTest
    @ValueSource(strings = {OPEN, "host all, replication +admins samenet md5 # note", "include_dir hba.d",
        "hostnossl all all all reject;host all +guests all reject;" + OPEN, "host @dbs /^.*$ .example.com md5",
        "host all all 127.0.0.1/32 md5;host all,replication \"boss\",stream 10.0.0.0 255.255.255.0 md5",
        OPEN + ";host all all ::1/128 ldap ldapserver=x ldapprefix=\"cn=a, b\""})
    void theseMayAdmitEverybody(String lines) {
        assertEquals("", hba(lines));
    }

    @ParameterizedTest
    @ValueSource(strings = {"host shop secret 10.0.0.7 md5", "host shop secret md5", "hots shop secret all md5",
        "host shop secret 10.0.0.0/33 md5", "host shop secret all scram", "host shop secret all peer",
        "local shop secret 10.0.0.0/8 md5", "host shop secret all md5 clientcert"})
    void anInvalidLineIsNamedAndNotQuoted(String line) {
        String warning = hba(OPEN + ";" + line);
        assertHas("NOT START with entry 3 of postgresql.pg_hba", warning);
        assertFalse(warning.contains("secret"), warning);
    }

    @Test
    void aListOfOneRoleIsJudgedForThatRole() {
        assertEquals("", warnings("-s", "postgresql.pg_hba_replica=" + list("host all all 127.0.0.1/32 md5")));
        assertHas("pg_hba_primary would LOCK OUT", warnings("-s", "postgresql.pg_hba_primary=" + list(SHOP)));
    }

    @Test
    void turningSslOffCanLockOut() {
        world.config.put("postgresql", Map.of("parameters", Map.of("ssl", "on"),
                "pg_hba", List.of("hostssl all,replication all all md5")));
        assertEquals("", warnings("-p", "work_mem=8MB"));
        assertHas("LOCK OUT", warnings("-p", "ssl=off"));
    }

    @Test
    void aMemberWithItsOwnValueIsNotAffected() {
        reports("b", "", "{'key': 'parameters.shared_buffers', 'source': 'alter_system'}");
        assertHas("NOT START on a and c: it needs", warnings("-p", "shared_buffers=1TB"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shared_buffers=64GB | Lower shared_buffers | shared_buffers=2GB
            max_locks_per_transaction=10000000 | Lower max_locks_per_transaction | max_locks_per_transaction=1024
            huge_pages=on | none are reserved | huge_pages=try
            superuser_reserved_connections=100 | below max_connections | superuser_reserved_connections=99
            reserved_connections=97 | plus reserved_connections is 100 | reserved_connections=96
            min_wal_size=16MB | at least 32MB | min_wal_size=32MB
            ssl=on | ssl_cert_file does not exist | ssl=off
            shared_preload_libraries=auto_explain, timescaledb | on c: the library timescaledb | \
            shared_preload_libraries=$libdir/auto_explain.so,/opt/other
            session_preload_libraries=autoexplain | REFUSE EVERY SESSION | session_preload_libraries=auto_explain
            """)
    void aParameterThatPreventsAStart(String harmful, String warning, String harmless) {
        assertHas(warning, warnings("-p", harmful));
        assertEquals("", warnings("-p", harmless));
    }
}
