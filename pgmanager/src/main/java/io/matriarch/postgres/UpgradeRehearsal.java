package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Loads the schema of the running primary into a scratch cluster of the old version, and runs the real
 * {@code pg_upgrade} on that. {@code pg_upgrade --check} misses too much, such as a view on a removed catalog column.
 */
record UpgradeRehearsal(ScratchCluster cluster, Programs from, Programs to, UpgradeFindings found) {
    private static final Pattern ERROR = Pattern.compile("(?m)^psql:.*? ERROR:  (?!role \".*\" already exists)(.*)$");
    private static final int ERRORS_NAMED = 3;

    /** Returns how long {@code pg_upgrade} took. */
    Duration run(Connections.Target primary, Map<String, String> settings)
            throws OperationFailedException, IOException, SQLException {
        Path work = cluster.home().scratch();
        Path old = work.resolve("old");
        Path fresh = work.resolve("new");
        Map<String, String> ofExtensions = ofExtensions(settings);
        Path schema = dump(ClientLogin.accepted(primary), work);
        cluster.initdb(from, old);
        load(schema, cluster.start(from, old, ofExtensions, Map.of()));
        cluster.initdb(to, fresh);
        PgUpgrade upgrade = new PgUpgrade(work, from, to);
        upgrade.sync(fresh); // the time must not include the writing of the old cluster
        long began = System.nanoTime();
        try {
            upgrade.run(old, fresh, cluster.has().user(), ofExtensions, cluster.limits());
        } catch (OperationFailedException e) {
            throw new OperationFailedException("In the rehearsal, " + e.getMessage(), e);
        }
        return Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    }

    /** Returns the settings without which the objects of extensions cannot be dumped or restored. */
    static Map<String, String> ofExtensions(Map<String, String> settings) {
        Map<String, String> kept = new TreeMap<>(settings);
        kept.keySet().removeIf(name -> !name.contains(".") && !name.equals(CopySettings.LIBRARIES)
                && !name.equals("dynamic_library_path"));
        return kept;
    }

    private Path dump(Connections.Target primary, Path work) throws OperationFailedException, IOException {
        Path schema = work.resolve("schema.sql");
        List<String> arguments = new ArrayList<>(List.of("--schema-only", "--no-role-passwords", "--no-tablespaces",
                "--no-subscriptions", "--no-sync", "--lock-wait-timeout=60s", "--file=" + schema));
        arguments.addAll(ClientLogin.options(primary));
        Programs.Result result = from.run("pg_dumpall", arguments,
                ClientLogin.environment(primary, from.binaries().majorVersion(), work.resolve("pgpass")),
                Programs.UNLIMITED);
        if (!result.ok()) {
            throw new OperationFailedException("The schema cannot be dumped for the rehearsal: " + result.complaint());
        }
        return schema;
    }

    private void load(Path schema, PrivateServer server) throws OperationFailedException, IOException {
        List<String> arguments = new ArrayList<>(List.of("--no-psqlrc", "--quiet", "--dbname=postgres",
                "--output=/dev/null", "--file=" + schema));
        arguments.addAll(ClientLogin.options(server.target()));
        Programs.Result result = from.run("psql", arguments, ClientLogin.environment(server.target(),
                from.binaries().majorVersion(), schema.resolveSibling("pgpass")), Programs.UNLIMITED);
        List<String> errors = ERROR.matcher(result.errors()).results().map(error -> error.group(1)).toList();
        if (!result.ok()) {
            throw new OperationFailedException("The schema cannot be loaded for the rehearsal: " + server.errors());
        }
        if (!errors.isEmpty()) {
            found.remark("The rehearsal lacks " + errors.size() + " objects that could not be created: "
                    + String.join("; ", errors.subList(0, Math.min(errors.size(), ERRORS_NAMED))) + ".");
        }
        server.stop();
    }
}
