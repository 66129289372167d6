package io.matriarch.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A server on a copy of the data. It listens only on a socket that the owner of the data can reach, and neither archives nor replicates.
 * Its settings are on the command line, so nothing that was restored can override them. One thread at a time.
 */
final class PrivateServer {

    private static final int LONGEST_SOCKET_DIRECTORY = 90;
    private static final int HAS_ARCHIVE_LIBRARY = 15;
    private static final Duration TO_KILL = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);

    private final Path home;
    private final Path data;
    private final Programs programs;
    private final ServerSettings settings;
    private Path sockets;
    private Process postmaster;
    private Map<String, Integer> limits = Map.of();

    /** @param home a private directory for the socket, the configuration and the log */
    PrivateServer(Path home, Path data, Programs programs, ServerSettings settings) {
        this.home = home;
        this.data = data;
        this.programs = programs;
        this.settings = settings;
        this.sockets = home;
    }

    Path log() {
        return home.resolve("postgresql.log");
    }

    Connections.Target target() {
        return new Connections.Target("localhost", settings.local().listenPort(), settings.tools().database(), settings.authentication().superuser(),
                Optional.of(sockets), true);
    }

    Optional<ControlFile.Contents> control() {
        return new ControlFile(data, programs).read();
    }

    /** Starts the server, and returns before it accepts connections. */
    void start(Map<String, String> recovery) throws OperationFailedException, IOException {
        kill();
        if (home.toString().getBytes(StandardCharsets.UTF_8).length > LONGEST_SOCKET_DIRECTORY) {
            sockets = Files.createTempDirectory("matriarch-restore");
        }
        limits = control().orElseThrow(() -> new OperationFailedException("the control file of " + data + " cannot be read")).limits();
        Path config = Files.writeString(home.resolve("postgresql.conf"), "");
        Path hba = Files.writeString(home.resolve("pg_hba.conf"), "local all all trust\n");
        Map<String, String> options = new LinkedHashMap<>(settings.parameters().controlledFor(limits));
        options.put("shared_preload_libraries", ""); // a scheduler such as pg_cron would run its jobs, possibly on the live server
        options.put("default_transaction_read_only", "on");
        options.putAll(Map.of("config_file", config.toString(), "hba_file", hba.toString(), "ident_file", config.toString(), "listen_addresses", "",
                "unix_socket_directories", "\"" + sockets.toString().replace("\"", "\"\"") + "\"", "ssl", "off", "external_pid_file", home.resolve("pid").toString(),
                "logging_collector", "off", "log_destination", "stderr", "lc_messages", "C"));
        options.putAll(Map.of("archive_command", "", "synchronous_standby_names", "", "max_logical_replication_workers", "0", "autovacuum", "off",
                "shared_buffers", "128MB", "huge_pages", "off", "wal_retrieve_retry_interval", "1s", "cluster_name", "restore", "wal_keep_size", "128MB"));
        if (programs.binaries().majorVersion() >= HAS_ARCHIVE_LIBRARY) {
            options.put("archive_library", "");
        }
        options.putAll(recovery);
        List<String> arguments = new ArrayList<>(List.of("-D", data.toString()));
        options.forEach((name, value) -> arguments.add("--" + name + "=" + value));
        postmaster = programs.builder(programs.command("postgres", arguments)).directory(data.toFile()).redirectErrorStream(true)
                .redirectOutput(log().toFile()).start();
    }

    boolean isAlive() {
        return postmaster != null && postmaster.isAlive();
    }

    /** Checks whether recovery has met a higher {@code max_connections} or the like than the server was started with. It then pauses or exits. */
    boolean isOutgrown() {
        return !settings.parameters().controlledFor(control().map(ControlFile.Contents::limits).orElse(limits)).equals(settings.parameters().controlledFor(limits));
    }

    /** Returns empty while the server accepts no connections. */
    Optional<Connection> connect() throws SQLException {
        return isOpen() ? Optional.of(connect(target().database())) : Optional.empty();
    }

    /** Checks whether the startup process of a standby is asleep, as it is after it has replayed all of its WAL. */
    boolean isIdleStandby() throws IOException {
        return control().filter(contents -> contents.data().clusterState().equals("in archive recovery")).isPresent() && processes().stream()
                .filter(process -> ProcessTable.commandLine(process.pid()).matches("postgres: (.*: )?startup\\b.*"))
                .anyMatch(startup -> ProcessTable.progress(startup).filter(ProcessTable.Progress::sleeps).isPresent());
    }

    /** Checks whether the server accepts connections. */
    boolean isOpen() {
        return new DataDirectory(data).pidFileLine(8).filter(List.of("ready", "standby")::contains).isPresent();
    }

    Connection connect(String database) throws SQLException {
        return Connections.open(target().in(database), "Matriarch", QUERY_TIMEOUT.plusSeconds(1), QUERY_TIMEOUT);
    }

    /** Returns the errors in the server's log, including those of {@code restore_command}. */
    String errors() throws IOException {
        List<String> errors = Optional.ofNullable(DurableFiles.read(log())).orElse("").lines().filter(line -> line.matches(".*\\b(ERROR|FATAL|PANIC): .*"))
                .filter(line -> !line.contains("the database system is")).map(line -> line.replaceFirst(".*?\\b(ERROR|FATAL|PANIC): +", "")).distinct().toList();
        return errors.isEmpty() ? "see " + log() : String.join("; ", errors.subList(Math.max(0, errors.size() - 2), errors.size()));
    }

    /** Asks a standby to end its recovery once it finds no more WAL. Returns false if it cannot be asked yet. */
    boolean promoteAtEndOfWal() throws OperationFailedException {
        return programs.run("pg_ctl", List.of("promote", "-W", "-D", data.toString()), Map.of(), TO_KILL).ok();
    }

    /** Withdraws {@link #promoteAtEndOfWal}, unless the server has acted on it. */
    void cancelPromotion() throws IOException {
        Files.deleteIfExists(data.resolve("promote"));
    }

    /** Shuts the server down in order, however long that takes. */
    void stop() throws OperationFailedException {
        Programs.Result result = programs.run("pg_ctl", List.of("stop", "-W", "-m", "fast", "-D", data.toString()), Map.of(), TO_KILL);
        if (!result.ok()) {
            throw new OperationFailedException("cannot stop the server on " + data + ": " + result.complaint());
        }
        awaitShutdown();
    }

    void awaitShutdown() throws OperationFailedException {
        try {
            if (postmaster.waitFor() != 0) {
                throw new OperationFailedException("the server on " + data + " did not shut down cleanly; see " + log());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperationFailedException("cancelled", e);
        }
    }

    /** Kills every server process of the copy, also those that an earlier agent has left. Works in an interrupted thread. */
    void kill() throws IOException {
        long deadline = System.nanoTime() + TO_KILL.toNanos();
        for (List<ProcessTable.Identity> left = processes(); !left.isEmpty(); left = processes()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("some processes of " + data + " cannot be killed");
            }
            left.forEach(process -> ProcessHandle.of(process.pid()).ifPresent(handle -> {
                List<ProcessHandle> commands = handle.descendants().toList();
                handle.destroyForcibly();
                commands.forEach(ProcessHandle::destroyForcibly);
            }));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        Files.deleteIfExists(data.resolve("postmaster.pid"));
        Files.deleteIfExists(home.resolve(".s.PGSQL." + settings.local().listenPort() + ".lock"));
        if (!sockets.equals(home)) {
            DataDirectory.removeTree(sockets);
            sockets = home;
        }
    }

    private List<ProcessTable.Identity> processes() throws IOException {
        return ProcessTable.serversOf(data, GuardLaunch.executables(programs));
    }
}
