package io.matriarch.tools.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.contract.FreeAddresses;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.drill.ServerAccount;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code setup} reports the mistakes that would keep PostgreSQL from starting. */
class SetupMistakesIT {

    @TempDir
    private Path directory;

    /** Checks a configuration with ports of the loopback interface that belong to this test, and returns the findings. */
    private String check(String data, String more) throws Exception {
        ServerAccount.choose().give(directory);
        Path file = Files.writeString(directory.resolve("m.yml"), """
                scope: s
                name: n
                restapi: {listen: '%s'}
                raft: {data_dir: '%s/raft', self_addr: '%s'}
                postgresql: {listen: '%s', data_dir: '%2$s/%s', authentication: {superuser: {username: a}, replication: {username: b}}%s}
                """.formatted(FreeAddresses.address(), directory, FreeAddresses.address(), FreeAddresses.address(), data, more));
        FakeWorld fresh = new FakeWorld();
        fresh.run("", "-c", file.toString(), "setup", "--check");
        assertFalse(fresh.out().isEmpty(), fresh::err);
        return fresh.out();
    }

    private Path create(String name, String mode, boolean isDirectory) throws Exception {
        Path path = isDirectory ? Files.createDirectory(directory.resolve(name)) : Files.createFile(directory.resolve(name));
        ServerAccount.choose().give(path);
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    @Test
    void fromClusterRefusesNewSettingsAndAClusterWithoutRaft() {
        FakeWorld fresh = new FakeWorld();
        fresh.run("", "setup", "--from-cluster", "--scope", "s");
        assertTrue(fresh.err().contains("--scope cannot be combined with --from-cluster"), fresh::err);
        fresh.run("", "setup", "--from-cluster", "--plan", "--dir", directory.toString());
        assertTrue(fresh.err().contains("the configuration has no section raft"), fresh::err);
    }

    @Test
    void findsADataDirectoryThatPostgresCannotUse() throws Exception {
        Path closed = create("closed", "r-xr-xr-x", true);
        String found = check("closed/below/data", "");
        assertTrue(found.contains("postgresql.data_dir: the agent cannot write to " + closed + ","), found);

        Path data = create("data", "rwxr-xr-x", true);
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        found = check("data", "");
        assertTrue(found.contains("run: chmod 0700 " + data + "\n"), found);
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        found = check("data", "");
        assertFalse(found.contains("postgresql.data_dir"), found);
    }

    @Test
    void findsTlsFilesThatPostgresRefuses() throws Exception {
        Path key = create("server.key", "rw-r-----", false);
        String tls = ", parameters: {ssl: %s, ssl_cert_file: '" + directory + "/server.crt', ssl_key_file: '" + key + "'}";
        String found = check("data", tls.formatted("on"));
        assertTrue(found.contains(directory + "/server.crt does not exist") && found.contains("run: chmod 0600 " + key + "\n"), found);
        found = check("data", tls.formatted("off"));
        assertFalse(found.contains("server."), found);
        create("server.crt", "rw-r--r--", false);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        found = check("data", tls.formatted("on"));
        assertFalse(found.contains("server."), found);
    }

    @Test
    void refusesAddressesThatPostgresWouldRefuse() throws Exception {
        FakeWorld world = new FakeWorld();
        Path made = directory.resolve("made");
        for (String client : List.of("10.0.0.0/33", "10.0.0.256", "10.0.0.7:5432", "10.0.0", "10.0.0.0/", "2001:db8::/129", "2001:db8:::1",
                "app.example.org/24", "app.example.org:5432", "app..example.org")) {
            assertEquals(2, world.run("", "setup", "--dir", made.toString(), "--node", "a=10.0.0.1", "--client", client), client);
            assertTrue(world.err().contains("'--client': '" + client + "'"), world::err);
        }
        assertEquals(2, world.run("", "setup", "--dir", made.toString(), "--node", "a=10.0.0.256"));
        assertTrue(Files.notExists(made));
        assertEquals(0, world.run("", "setup", "--dir", made.toString(), "--node", "a=fe80::1%1", "--client", "10.0.0.7", "--client", "0.0.0.0/0",
                "--client", "2001:db8::/64", "--client", "localhost"), world::err);
        assertTrue(world.out().contains("PostgreSQL sees only HAProxy's address"), world::out);
    }
}
