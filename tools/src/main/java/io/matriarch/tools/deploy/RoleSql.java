package io.matriarch.tools.deploy;

import io.matriarch.config.Credentials;
import io.matriarch.config.PostgresqlConfig.Authentication;
import io.matriarch.config.Secret;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.setup.Passwords;
import java.sql.SQLException;
import org.postgresql.util.PasswordUtil;

/** SQL for the agents' roles. Passwords are hashed here, so that their clear text reaches neither the server nor its log. */
final class RoleSql {

    private RoleSql() {
    }

    /** Returns statements that set the three passwords. Sent as one query, they are one transaction. */
    static String setPasswords(Authentication roles, Passwords passwords) {
        return alter(roles.superuser(), passwords.superuser()) + alter(roles.replication(), passwords.replication())
                + alter(roles.rewind().orElseThrow(), passwords.rewind());
    }

    private static String alter(Credentials role, Secret password) {
        try {
            return "ALTER ROLE \"" + role.username().replace("\"", "\"\"") + "\" PASSWORD '"
                    + PasswordUtil.encodePassword(role.username(), password.reveal().toCharArray(), "scram-sha-256") + "';\n";
        } catch (SQLException e) {
            throw new CtlError("cannot hash the password of " + role.username() + ": " + e.getMessage());
        }
    }
}
