package io.matriarch.tools.deploy.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.deploy.ServiceDropIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the former service has supplied is carried over or named. */
class FormerServiceTest {

    @Test
    void otherDirectivesAndDependentUnitsAreNamed() {
        FormerStartup.Unit unit = new FormerStartup.Unit("db.service", true, """
                [Unit]
                After=network.target
                [Service]
                ExecStart=/usr/bin/postgres
                Environment=KEY=hidden
                # Nice=5
                MemoryMax = 8G
                ExecStartPre=/usr/bin/unlock hidden
                """, List.of("shop.service"));
        List<String> notes = new FormerStartup(Path.of("/data"), "/bin", Optional.empty(), Optional.of(unit)).notes();
        assertTrue(notes.get(0).contains(": MemoryMax, ExecStartPre. "), notes::toString);
        assertTrue(notes.get(1).endsWith("shop.service"), notes::toString);
        assertFalse(notes.toString().contains("hidden"));
    }

    @Test
    void theDropInHasMountsRaisedLimitsAndWritablePaths() {
        ServiceDropIn dropIn = new ServiceDropIn(List.of(Path.of("/usr/local/pgsql/data"), Path.of("/wal 100%")),
                List.of(), """
                Max stack size            33554432             unlimited            bytes
                Max open files            1024                 524288               files
                Max locked memory         unlimited            unlimited            bytes
                """);
        assertEquals(List.of("[Unit]", "After=usr-local-pgsql-data.mount", "After=usr-local-pgsql.mount",
                "After=usr-local.mount", "After=usr.mount", "After=wal\\x20100\\x25.mount",
                "RequiresMountsFor=\"/var/lib/matriarch/raft\"", "Wants=usr-local-pgsql-data.mount",
                "Wants=usr-local-pgsql.mount", "Wants=usr-local.mount", "Wants=usr.mount",
                "Wants=wal\\x20100\\x25.mount", "[Service]", "ReadWritePaths=\"-/usr/local/pgsql\"",
                "LimitSTACK=33554432", "LimitMEMLOCK=infinity"), dropIn.text().lines().skip(1).toList());
    }
}
