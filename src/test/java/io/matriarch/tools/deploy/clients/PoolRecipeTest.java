package io.matriarch.tools.deploy.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.DrainFlag;
import io.matriarch.tools.FakeWorld;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The text of {@code dsn --recipe}. {@code PoolRecipesIT} runs it. */
class PoolRecipeTest {

    private static FakeWorld withRouters(String second) {
        FakeWorld world = new FakeWorld();
        world.published.put("a", Map.of("router", Map.of("primary", "10.0.0.1:5000", "replicas", "10.0.0.1:5001", "hold", 40)));
        world.published.put("c", Map.of("router", Map.of("primary", second, "hold", 10)));
        return world;
    }

    private static String recipe(String pool, String... options) {
        FakeWorld world = withRouters("[fd00::3]:5000");
        assertEquals(0, world.run("", Stream.concat(Stream.of("dsn", "--recipe", pool), Stream.of(options)).toArray(String[]::new)), world::err);
        return world.out();
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> part + " is not in:\n" + text);
        }
    }

    private static void assertRefused(FakeWorld world, String reason, String... words) {
        assertTrue(world.run("", words) != 0);
        assertContains(world.err(), reason);
        assertEquals("", world.out());
    }

    @Test
    void everyRecipeHasAllRoutersAndOutlastsTheLongestHold() {
        assertContains(recipe("hikaricp"), "//10.0.0.1:5000,[fd00::3]:5000/postgres?", "setConnectionTimeout(60000)", "\"sslmode\", \"require\"");
        assertContains(recipe("sqlalchemy"), "[(\"10.0.0.1\", 5000), (\"fd00::3\", 5000)]", "\"connect_timeout\": 22,");
        assertContains(recipe("node-postgres"), "[{ host: \"10.0.0.1\", port: 5000 }, { host: \"fd00::3\", port: 5000 }]", "connectionTimeoutMillis: 22 * 1000");
        assertContains(recipe("pgbouncer"), "\n* = host=10.0.0.1,fd00::3 port=5000\n", "\nserver_connect_timeout = 43\n");
        for (PoolRecipe pool : PoolRecipe.values()) {
            assertContains(recipe(pool.toString()), pool.file(), DrainFlag.TEST_QUERY);
            String readers = recipe(pool.toString(), "--role", "replica");
            assertContains(readers, "5001");
            assertFalse(readers.contains("read-write") || readers.contains("=primary"), readers);
        }
    }

    @Test
    void namesAndPathsStayText() {
        String name = "\"\\u0022$1{{query}}\né😀";
        String common = "\"\\\"\\\\u0022$1{{query}}\\n";
        String[] options = {"--dbname", name, "--sslmode", "verify-full", "--sslrootcert", name};
        String utf16 = common + "\\u00e9\\ud83d\\ude00\"";
        assertContains(recipe("hikaricp", options), "/%22%5Cu0022%241%7B%7Bquery%7D%7D%0A%C3%A9%F0%9F%98%80?", "\"sslrootcert\", " + utf16 + ");");
        assertContains(recipe("node-postgres", options), "database: " + utf16 + ",", "readFileSync(" + utf16 + ") },");
        String python = common + "\\U000000e9\\U0001f600\",";
        assertContains(recipe("sqlalchemy", options), "\"dbname\": " + python, "\"sslrootcert\": " + python);
    }

    @Test
    void pgBouncerRefusesWhatItsFileCannotHold() {
        assertRefused(withRouters("10.0.0.3:6000"), "10.0.0.1:5000 and 10.0.0.3:6000 have different ports", "dsn", "--recipe", "pgbouncer");
        assertRefused(withRouters("a,b:5000"), "a,b", "dsn", "--recipe", "pgbouncer");
        assertRefused(withRouters("10.0.0.3:5000"), "cannot hold a path", "dsn", "--recipe", "pgbouncer", "--sslmode", "verify-ca", "--sslrootcert",
                "ca.crt\nauth_type = trust");
    }

    @Test
    void optionsThatWouldBeIgnoredAreRefused() {
        assertRefused(new FakeWorld(), "no member publishes router.listen", "dsn", "--recipe", "hikaricp");
        assertRefused(new FakeWorld(), "node-postgres", "dsn", "--recipe", "c3p0");
        assertRefused(new FakeWorld(), "--recipe and --driver", "dsn", "--recipe", "hikaricp", "--driver", "jdbc");
        assertRefused(new FakeWorld(), "--recipe and --member", "dsn", "--recipe", "hikaricp", "--member", "a");
        assertRefused(new FakeWorld(), "need --recipe", "dsn", "--sslmode", "require");
        assertRefused(new FakeWorld(), "needs --sslrootcert", "dsn", "--recipe", "hikaricp", "--sslmode", "verify-ca");
        assertRefused(new FakeWorld(), "has no effect", "dsn", "--recipe", "hikaricp", "--sslrootcert", "ca.crt");
    }
}
