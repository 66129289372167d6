package io.matriarch.harness;

import java.nio.charset.StandardCharsets;
import org.postgresql.util.PasswordUtil;

/**
 * SCRAM with one iteration instead of 4,096. Agents, commands and clients that log in again and again otherwise spend
 * up to a tenth of their time on the hash. Not for tests with production deadlines, in which a login's time counts.
 */
public final class CheapLogins {

    private CheapLogins() {
    }

    /** Returns the statement that stores a role's present password anew. */
    public static String statement(String role, String password) {
        byte[] salt = role.getBytes(StandardCharsets.UTF_8);
        String secret = PasswordUtil.encodeScramSha256(password.toCharArray(), 1, salt);
        return "ALTER ROLE " + role + " PASSWORD '" + secret + "'";
    }
}
