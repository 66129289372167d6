package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user gives as options of a role reaches the server, or is named. */
class RoleOptionsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        createrole, createdb                    | LOGIN CREATEROLE CREATEDB |
        CREATEDB NOLOGIN                        | CREATEDB NOLOGIN |
        Login login                             | LOGIN |
        connection limit 5                      | LOGIN CONNECTION LIMIT 5 |
        Valid Until '2030-01-01 12:00 CET'      | LOGIN VALID UNTIL '2030-01-01 12:00 CET' |
        IN ROLE readers, "Writers", createdb    | LOGIN CREATEDB | GRANT readers TO "app"; GRANT "Writers" TO "app"
        in group readers nocreatedb             | LOGIN NOCREATEDB | GRANT readers TO "app"
        role anna, bert admin carla             | LOGIN | GRANT "app" TO anna; GRANT "app" TO bert; GRANT "app" TO carla WITH ADMIN OPTION
        """)
    void arrive(String written, String attributes, String grants) {
        RoleOptions options = RoleOptions.of(List.of(written));
        assertEquals(attributes, String.join(" ", options.attributes()));
        assertEquals(grants == null ? "" : grants, String.join("; ", options.grants("\"app\"")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        createddb              | CREATEDDB is not an option of CREATE ROLE
        create-db              | CREATE-DB is not an option of CREATE ROLE
        createdb; DROP TABLE t | CREATEDB; is not an option of CREATE ROLE
        VALID UNTIL 2030-01-01 | VALID UNTIL and a time in single quotes
        VALID UNTIL            | VALID UNTIL and a time in single quotes
        VALID UNTIL 'a         | VALID UNTIL and a time in single quotes
        CONNECTION LIMIT many  | CONNECTION LIMIT and a number
        IN readers             | IN must be followed by ROLE and role names
        IN ROLE                | IN ROLE must be followed by role names
        IN ROLE a, b;          | IN ROLE must be followed by role names
        PASSWORD 'hush'        | the password belongs in the password key
        'hush'                 | a quoted string is not an option
        """)
    void areNamed(String written, String sentence) {
        String message = assertThrows(IllegalArgumentException.class, () -> RoleOptions.of(List.of(written))).getMessage();
        assertTrue(message.contains(sentence), message);
        assertTrue(!message.contains("hush"), message);
    }

    @Test
    void ofUsersAreReadFromListsAndTexts(@TempDir Path directory) throws Exception {
        String users = """
            bootstrap:
              initdb: {auth: md5}
              users:
                a: {options: [createdb, VALID UNTIL '2030-01-01']}
                b: {options: 'IN ROLE x, y'}
                c:
                d: {options: [createddb]}
            """;
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST + users);
        assertEquals(List.of("[createdb, VALID UNTIL '2030-01-01']", "[IN ROLE x, y]", "[]", "[createddb]"),
            loaded.config().bootstrap().users().stream().map(user -> user.options().toString()).toList());
        assertEquals(1, loaded.warnings().size(), loaded.warnings().toString());
        assertTrue(loaded.warnings().get(0).contains("m.yml:22: bootstrap.users.d.options: CREATEDDB is not an option of CREATE ROLE"), loaded.warnings().toString());
    }
}
