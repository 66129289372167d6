package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs {@code pg_upgrade --link}. Its servers get a private configuration, so they admit no client, archive nothing and
 * wait for no standby, whatever the user has set.
 *
 * @param work a private directory for the configuration, the output and the sockets
 */
record PgUpgrade(Path work, Programs from, Programs to) {
    private static final int HAS_ARCHIVE_LIBRARY = 15;
    private static final int HAS_SYNC_METHOD = 17;
    private static final int MOST_JOBS = 8;
    /** pg_restore creates up to a thousand objects in one transaction, each with several locks. */
    private static final int LOCKS_OF_A_RESTORE = 6400;
    private static final String LOCKS = "max_locks_per_transaction";
    private static final Pattern PLAIN_SHORT_PATH = Pattern.compile("[\\w./-]{1,80}");
    private static final Set<String> PROGRAMS = Set.of("pg_upgrade", "pg_ctl", "pg_dump", "pg_dumpall", "pg_restore",
            "pg_resetwal", "psql", "vacuumdb", "initdb");
    private static final Duration TO_STOP = Duration.ofSeconds(60);
    private static final Duration BETWEEN_SCANS = Duration.ofMillis(50);

    /**
     * Converts the data, and syncs the result. An interrupt kills only {@code pg_upgrade}; then call {@link #end}.
     *
     * @param settings the libraries and the settings of extensions
     * @param limits   the values that the agent passes on the command line. Other ones would reach the old data's WAL
     */
    void run(Path old, Path fresh, String user, Map<String, String> settings, Map<String, String> limits)
            throws OperationFailedException, IOException {
        StringBuilder text = new StringBuilder();
        settings.forEach((name, value) -> SettingsFile.append(text, name, value));
        DurableFiles.write(work.resolve("upgrade.conf"), text.toString(), false);
        Files.writeString(work.resolve("upgrade.hba"), "local all all trust\n");
        Files.writeString(work.resolve("upgrade.ident"), "");
        boolean isUsable = PLAIN_SHORT_PATH.matcher(work.toString()).matches();
        Path sockets = isUsable ? work : Files.createTempDirectory("matriarch-upgrade");
        int jobs = Math.min(MOST_JOBS, Runtime.getRuntime().availableProcessors());
        List<String> arguments = new ArrayList<>(List.of("--link", "--old-datadir=" + old, "--new-datadir=" + fresh,
                "--old-bindir=" + from.binaries().directory(), "--new-bindir=" + to.binaries().directory(),
                "--username=" + user, "--socketdir=" + sockets, "--jobs=" + jobs,
                "--old-options=" + oldOptions(limits), "--new-options=" + newOptions(limits)));
        arguments.addAll(syncMethod());
        Path output = work.resolve("upgrade.out");
        Process process = to.builder(to.command("pg_upgrade", arguments)).directory(work.toFile())
                .redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            if (process.waitFor() != 0) {
                throw new OperationFailedException("pg_upgrade failed: " + PgUpgradeOutput.cause(output, fresh));
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new OperationFailedException("cancelled while running pg_upgrade", e);
        } finally {
            if (!isUsable) {
                DataDirectory.removeTree(sockets);
            }
        }
    }

    /** With {@code archive_mode} on and no command, the old server keeps every WAL file for a later archiver. */
    private String oldOptions(Map<String, String> limits) {
        Map<String, String> options = new LinkedHashMap<>(limits);
        options.putAll(Map.of("archive_mode", "on", "archive_command", ""));
        if (from.binaries().majorVersion() >= HAS_ARCHIVE_LIBRARY) {
            options.put("archive_library", "");
        }
        return options(options);
    }

    private static String newOptions(Map<String, String> limits) {
        Map<String, String> options = new LinkedHashMap<>(limits);
        int needed = LOCKS_OF_A_RESTORE / Integer.parseInt(limits.get("max_connections"));
        options.put(LOCKS, Integer.toString(Math.max(needed, Integer.parseInt(limits.get(LOCKS)))));
        return options(options);
    }

    /** They pass through two shells, so they are plain words. The paths are relative to the working directory. */
    private static String options(Map<String, String> given) {
        Map<String, String> all = new TreeMap<>(given);
        all.keySet().removeAll(List.of("listen_addresses", "port", "cluster_name"));
        all.putAll(Map.of("config_file", "upgrade.conf", "hba_file", "upgrade.hba", "ident_file", "upgrade.ident",
                "ssl", "off", "synchronous_standby_names", "", "logging_collector", "off", "log_destination", "stderr",
                "lc_messages", "C", "shared_buffers", "128MB", "huge_pages", "off"));
        all.putAll(Map.of("default_transaction_read_only", "off", "statement_timeout", "0",
                "external_pid_file", "upgrade.pid"));
        return all.entrySet().stream().map(option -> "-c " + option.getKey() + "=" + option.getValue())
                .collect(Collectors.joining(" "));
    }

    /** One call for the file system is much faster than one for each file, if the kernel reports its errors. */
    private List<String> syncMethod() {
        boolean isSafe = RecoverySync.reportsErrors(System.getProperty("os.version", ""));
        return to.binaries().majorVersion() >= HAS_SYNC_METHOD && isSafe ? List.of("--sync-method=syncfs") : List.of();
    }

    /** Syncs a data directory of the new version, with its tablespaces. */
    void sync(Path data) throws OperationFailedException {
        List<String> arguments = new ArrayList<>(List.of("--sync-only", "--pgdata=" + data));
        arguments.addAll(syncMethod());
        Programs.Result result = to.run("initdb", arguments, Map.of(), Programs.UNLIMITED);
        if (!result.ok()) {
            throw new OperationFailedException("cannot sync " + data + ": " + result.complaint());
        }
    }

    /**
     * Ends what a killed {@code pg_upgrade} has left running. The old server is shut down in order, since a crash would
     * empty its unlogged tables.
     */
    void end(Path old, Path fresh) throws OperationFailedException, IOException {
        Set<String> servers = GuardLaunch.executables(from);
        long deadline = System.nanoTime() + TO_STOP.toNanos();
        int calmScans = 0;
        while (calmScans < 2) { // a shell between two programs shows in neither list
            List<ProcessTable.Identity> left = new ArrayList<>(ProcessTable.serversOf(work, PROGRAMS));
            left.addAll(ProcessTable.serversOf(fresh, servers));
            List<ProcessTable.Identity> ofOld = ProcessTable.serversOf(old, servers);
            calmScans = left.isEmpty() && ofOld.isEmpty() ? calmScans + 1 : 0;
            long overdue = System.nanoTime() - deadline;
            if (overdue > TO_STOP.toNanos()) {
                throw new IOException("some processes of pg_upgrade in " + work + " cannot be killed");
            }
            if (overdue > 0) {
                left.addAll(ofOld);
            } else if (!ofOld.isEmpty()) {
                from.run("pg_ctl", List.of("stop", "-W", "-m", "fast", "-D", old.toString()), Map.of(), TO_STOP);
            }
            left.forEach(process -> ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly));
            LockSupport.parkNanos(BETWEEN_SCANS.toNanos());
        }
    }
}
