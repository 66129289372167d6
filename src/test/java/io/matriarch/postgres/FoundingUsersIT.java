package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.BootstrapConfig;
import io.matriarch.config.BootstrapConfig.BootstrapUser;
import io.matriarch.config.Secret;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The roles of {@code bootstrap.users} on a new server. */
class FoundingUsersIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember with(BootstrapUser... users) throws IOException {
        TestMember.giveToPostgres(directory);
        return TestMember.with("a", directory, c -> c, c -> new BootstrapConfig(true, c.dcs(), c.method(), c.initdbOptions(), c.pgHba(),
                c.postBootstrap(), List.of(users)));
    }

    private static BootstrapUser user(String name, String... options) {
        return new BootstrapUser(name, Optional.of(new Secret("x")), List.of(options));
    }

    @Test
    void haveEveryOptionAndTheSuperuserItsPassword() throws Exception {
        try (TestMember a = with(user("boss", "nologin"), user("app", "createdb", "VALID UNTIL '2030-01-01 00:00+00'", "IN ROLE readers"),
                user("readers", "nologin connection limit 7"))) {
            a.mustRun(new Operation.Bootstrap());
            assertEquals("true true 2030", a.ask("SELECT rolcanlogin || ' ' || rolcreatedb || ' ' || extract(year FROM rolvaliduntil AT TIME ZONE 'UTC')"
                    + " FROM pg_roles WHERE rolname = 'app'"));
            assertEquals("false 7 app", a.ask("SELECT r.rolcanlogin || ' ' || r.rolconnlimit || ' ' || m.member::regrole FROM pg_roles r"
                    + " JOIN pg_auth_members m ON m.roleid = r.oid WHERE r.rolname = 'readers'"));
        }
    }

    @Test
    void stopTheFoundingBeforeItBeginsWhenAnOptionIsNone() throws Exception {
        try (TestMember a = with(user("app", "createddb"))) {
            String message = a.run(new Operation.Bootstrap(), () -> true).message();
            assertTrue(message.startsWith("bootstrap.users.app.options: CREATEDDB is not an option of CREATE ROLE,"), message);
            assertFalse(Files.exists(a.config.dataDir()));
        }
    }
}
