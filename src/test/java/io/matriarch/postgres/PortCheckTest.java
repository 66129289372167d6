package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another server on this machine, found before anything is copied in vain. */
class PortCheckTest {

    private static final long NOBODY = 4_194_305;

    @TempDir
    Path sockets;
    private PortCheck ports;
    private ServerSettings settings;

    @BeforeEach
    void configure() {
        ports = new PortCheck(new Programs(new PostgresBinaries(Path.of("/nowhere"), Map.of(), 15, "15.1"), CommandPrefix.NONE));
        settings = ParametersTest.settings("192.0.2.1", Map.of("unix_socket_directories", "'" + sockets + "'"), Map.of());
    }

    private void lock(long pid) throws IOException {
        Files.write(sockets.resolve(".s.PGSQL.5433.lock"), List.of(Long.toString(pid), "/var/lib/postgresql/15/main", "1", "5433", sockets.toString()));
    }

    /** It may listen at other addresses than this member: both would have the same socket. */
    @Test
    void theSocketOfAServerThatLives() throws Exception {
        assertEquals(Optional.empty(), ports.obstacle(settings));
        lock(ProcessHandle.current().pid());
        String said = ports.obstacle(settings).orElse("");
        assertTrue(said.startsWith("the port 5433 of postgresql.listen is taken: " + sockets + "/.s.PGSQL.5433.lock is of the PostgreSQL with the data"
                + " directory /var/lib/postgresql/15/main, process " + ProcessHandle.current().pid() + ". "), said);
    }

    @Test
    void whatADeadServerLeftIsNotInTheWay() throws Exception {
        lock(NOBODY);
        assertEquals(Optional.empty(), ports.obstacle(settings));
    }

    @Test
    void aLockFileOfThisDataDirectoryIsStaleUnlessAServerListens() throws Exception {
        Path lock = Files.write(sockets.resolve(".s.PGSQL.5433.lock"), List.of(Long.toString(ProcessHandle.current().pid()),
                settings.local().dataDir().toAbsolutePath().toString()));
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(sockets.resolve(".s.PGSQL.5433")));
            assertTrue(ports.obstacle(settings).isPresent());
            ports.removeStaleLocks(settings);
            assertTrue(Files.exists(lock));
        }
        assertEquals(Optional.empty(), ports.obstacle(settings));
    }

    /** PostgreSQL ignores such a file, too. */
    @Test
    void aProcessOfAnotherUserDidNotWriteTheLockFile() throws Exception {
        lock(1);
        Path lock = sockets.resolve(".s.PGSQL.5433.lock");
        if (Files.getAttribute(lock, "unix:uid").equals(0)) {
            Files.setAttribute(lock, "unix:uid", 65534);
        }
        assumeFalse(Files.getOwner(lock).equals(Files.getOwner(Path.of("/proc/1"))), "all processes run as one user");
        assertEquals(Optional.empty(), ports.obstacle(settings));
    }
}
