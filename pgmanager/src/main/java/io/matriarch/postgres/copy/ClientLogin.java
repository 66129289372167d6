package io.matriarch.postgres.copy;

import io.matriarch.config.Internal;
import io.matriarch.config.Secret;
import io.matriarch.postgres.Connections;
import io.matriarch.postgres.DurableFiles;
import io.matriarch.postgres.PgPass;
import io.matriarch.postgres.SessionOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Lets a program that uses libpq connect as the agent does. Its password is in a file, never in an argument. */
@Internal
public final class ClientLogin {
    private static final List<String> OPTIONS =
            List.of("sslmode", "sslcert", "sslkey", "sslrootcert", "sslcrl", "krbsrvname");
    private static final Duration TRIAL = Duration.ofSeconds(10);

    private ClientLogin() {
    }

    /** Writes the password file, and returns the environment for a server of this major version. */
    public static Map<String, String> environment(Connections.Target server, int version, Path passwords)
            throws IOException {
        Map<String, String> environment = new HashMap<>(Map.of("PGHOST", server.libpqHost(),
                "PGPASSFILE", passwords.toString(), "PGOPTIONS", SessionOptions.unlimited(version)));
        OPTIONS.stream().filter(server.login().options()::containsKey).forEach(name ->
                environment.put("PG" + name.toUpperCase(Locale.ROOT), server.login().options().get(name)));
        DurableFiles.write(passwords, PgPass.content("*", server.port(), List.of(server.login())), false);
        return environment;
    }

    /** Returns the options that name the port and the role. */
    public static List<String> options(Connections.Target server) {
        return List.of("--port=" + server.port(), "--username=" + server.login().username(), "--no-password");
    }

    /** libpq tries only one password, and during a rotation the server may still have the other. */
    public static Connections.Target accepted(Connections.Target both) throws SQLException {
        if (both.login().alternate().isEmpty() || both.login().password().isEmpty()) {
            return both;
        }
        try {
            Connections.Target first = withOnly(both, both.login().password().get());
            Connections.open(first, "Matriarch", TRIAL, TRIAL).close();
            return first;
        } catch (SQLException e) {
            if (!Connections.isWrongPassword(e)) {
                throw e;
            }
            return withOnly(both, both.login().alternate().get());
        }
    }

    private static Connections.Target withOnly(Connections.Target both, Secret password) {
        return new Connections.Target(both.host(), both.port(), both.database(), both.login().withOnly(password),
                both.sockets(), true);
    }
}
