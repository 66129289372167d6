package io.matriarch.tools;

import io.matriarch.tools.setup.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The PostgreSQL server on this machine that is to be adopted. Needs root. */
record LocalServer(Path dataDirectory) {

    private static final int OLDEST_VERSION = 13;
    /** Lines of {@code postmaster.pid}, counted from zero. */
    private static final int PORT = 3;
    private static final int SOCKET_DIRECTORY = 4;

    /** @param name a Debian cluster such as {@code 15/main}, or a data directory */
    static LocalServer find(String name) {
        Path data = Path.of(name).toAbsolutePath().normalize();
        if (name.matches("\\d+/[\\w.-]+") && Files.isDirectory(Path.of("/etc/postgresql", name))) {
            data = Path.of(ShellHosts.local("pg_conftool --short " + name.replace('/', ' ') + " show data_directory", "").strip());
        }
        if (!Files.isReadable(data.resolve("PG_VERSION"))) {
            throw new CtlError(name + " is neither a cluster that pg_lsclusters lists nor a data directory that this user can read. Run the command as"
                    + " root on the server's machine");
        }
        String version = ClusterDirectory.read(data.resolve("PG_VERSION")).strip();
        if (!version.matches("\\d{2,3}") || Integer.parseInt(version) < OLDEST_VERSION) {
            throw new CtlError(name + " is of PostgreSQL " + version + "; upgrade it to version " + OLDEST_VERSION + " or newer first");
        }
        return new LocalServer(data);
    }

    /** Returns the process ID of the postmaster, if it runs. */
    Optional<String> postmaster() {
        return pidFile().stream().findFirst().filter(pid -> pid.matches("\\d+") && Files.exists(Path.of("/proc", pid)))
                .filter(pid -> ClusterDirectory.read(Path.of("/proc", pid, "comm")).strip().matches("postgres|postmaster"));
    }

    private List<String> pidFile() {
        Path file = dataDirectory.resolve("postmaster.pid");
        return Files.exists(file) ? ClusterDirectory.read(file).lines().toList() : List.of();
    }

    /** Runs SQL through the server's socket, as the operating system user postgres. {@code PGUSER} and {@code PGPASSWORD} apply. */
    String sql(String database, String sql) {
        List<String> lines = pidFile();
        if (lines.size() <= SOCKET_DIRECTORY) {
            throw new CtlError("PostgreSQL is not running in " + dataDirectory + "; start it first");
        }
        return ShellHosts.local("runuser -u postgres -- env PGCLIENTENCODING=UTF8 PGOPTIONS='-c default_transaction_read_only=off -c search_path=pg_catalog'"
                + " PGDATABASE=" + ShellWord.of(database) + " \"$(dirname \"$(readlink /proc/" + postmaster().orElse("0") + "/exe)\")/psql\" -XqAtw"
                + " -v ON_ERROR_STOP=1 -h " + ShellWord.of(lines.get(SOCKET_DIRECTORY).isBlank() ? "localhost" : lines.get(SOCKET_DIRECTORY))
                + " -p " + ShellWord.of(lines.get(PORT).strip()), sql).strip();
    }

    /** A server that was started by hand belongs to some unrelated unit, such as that of sshd, so the unit's main process is compared. */
    FormerStartup service(AdoptedServer server) {
        String pid = postmaster().orElseThrow(() -> new CtlError("PostgreSQL has stopped in " + dataDirectory));
        Path startConf = Path.of(server.setting("config_file")).resolveSibling("start.conf");
        return new FormerStartup(dataDirectory, server.binDir(), Optional.of(startConf).filter(file -> file.startsWith("/etc/postgresql") && Files.exists(file)),
                ClusterDirectory.read(Path.of("/proc", pid, "cgroup")).lines().map(line -> line.substring(line.lastIndexOf('/') + 1))
                        .filter(unit -> unit.endsWith(".service")).distinct()
                        .filter(unit -> ShellHosts.local("systemctl show --property MainPID --value " + ShellWord.of(unit), "").strip().equals(pid)).findFirst());
    }

    Path baseConfiguration() {
        return dataDirectory.resolve("postgresql.base.conf");
    }

    /** Returns whether an adoption has written its settings to the data directory. */
    boolean isPrepared() {
        return Files.exists(baseConfiguration()) && ClusterDirectory.read(baseConfiguration()).startsWith(AdoptedServer.BASE_HEADER);
    }

    void writeBaseConfiguration(String text) {
        ShellHosts.local(ShellHosts.replacing(ShellWord.of(baseConfiguration().toString()), ShellWord.of(dataDirectory.resolve("PG_VERSION").toString()), text), text);
    }

    /** Refuses a data directory that the agent could not manage. */
    void requireManageable() {
        if (Files.exists(baseConfiguration()) && !isPrepared()) {
            throw new CtlError(baseConfiguration() + " exists, so Patroni or Matriarch manages this server; use matriarch migrate");
        }
        try {
            if (!Files.getOwner(dataDirectory).getName().equals("postgres")) {
                throw new CtlError(dataDirectory + " does not belong to postgres, the user of matriarch.service");
            }
        } catch (IOException e) {
            throw new CtlError("cannot read " + dataDirectory + ": " + e);
        }
        ShellHosts.local("runuser -u postgres -- test -w " + ShellWord.of(String.valueOf(dataDirectory.getParent())) + " || { echo "
                + ShellWord.of("the agent keeps files next to " + dataDirectory + ", and postgres cannot write there. Give that directory to postgres, or"
                        + " move the data into a subdirectory") + " >&2; exit 1; }", "");
    }

    /** Returns a property of the agent's unit, such as {@code ActiveState}. */
    static String agentUnit(String property) {
        return ShellHosts.local("systemctl show --property " + property + " --value matriarch", "").strip();
    }
}
