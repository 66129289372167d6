package io.matriarch.postgres;

import io.matriarch.config.Credentials;
import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The password file of libpq, written whole for the servers in use. Only place where passwords are on disk. */
@Internal
public final class PgPass {

    /** The server that is followed, the one that a rewind or a copy asks, the local one. */
    private static final int SERVERS = 3;

    private final Path file;
    /** Lines of each server, the latest at the end: a replica reads those of its source long after another server was asked. */
    private final Map<String, String> lines = new LinkedHashMap<>();
    /** The credentials whose alternate password was accepted last. libpq can try only one password. */
    private final Set<Credentials> alternates = new HashSet<>();
    private Optional<String> written = Optional.empty();

    PgPass(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /** Returns the password of these credentials that the file gets. */
    synchronized Credentials chosen(Credentials login) {
        return (alternates.contains(login) ? login.alternate() : login.password()).map(login::withOnly).orElse(login);
    }

    /** Chooses the other password of these credentials, from the next write on. */
    synchronized void reject(Credentials login, Credentials rejected) {
        if (rejected.password().equals(login.password())) {
            alternates.add(login);
        } else {
            alternates.remove(login);
        }
    }

    /** Makes every password given valid for that host and port. Beside a data directory to come there may be no directory yet. */
    synchronized void write(String host, int port, List<Credentials> logins) throws IOException {
        String server = host + ":" + port;
        lines.remove(server);
        lines.put(server, content(host, port, logins.stream().map(this::chosen).toList()));
        if (lines.size() > SERVERS) {
            lines.remove(lines.keySet().iterator().next());
        }
        List<String> latestFirst = new ArrayList<>(lines.values()); // libpq takes the first line that fits
        Collections.reverse(latestFirst);
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            DurableFiles.write(file, String.join("", latestFirst), false);
        } catch (IOException e) {
            throw new IOException("cannot write the password file " + file + ": " + (e instanceof AccessDeniedException ? "permission denied" : e)
                    + ". Make its directory writable, or set postgresql.pgpass and restart the agent", e);
        }
        written = Optional.of(String.join("", latestFirst));
    }

    /** Returns whether the file has changed since this process last wrote it. Reads without the lock, so that it delays no writer. */
    boolean isOverwritten() throws IOException {
        Optional<String> before = written();
        return before.isPresent() && Files.isReadable(file) && !Files.readString(file).equals(before.get()) && written().equals(before);
    }

    private synchronized Optional<String> written() {
        return written;
    }

    public static String content(String host, int port, List<Credentials> logins) {
        Set<String> lines = new LinkedHashSet<>();
        for (Credentials login : logins) {
            for (String one : host.split(",")) {
                login.password().ifPresent(p -> lines.add(escape(one.strip()) + ":" + port + ":*:" + escape(login.username())
                        + ":" + escape(p.reveal())));
            }
        }
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace(":", "\\:");
    }
}
