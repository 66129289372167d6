package io.matriarch.etcdapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What etcdctl does that takes two of them, or a store of its own; {@code TranscriptIT} has all the rest. */
class EtcdctlIT {

    @TempDir
    private static Path directory;
    private static TestServer server;
    private static Etcdctl etcdctl;

    @BeforeAll
    static void start() throws Exception {
        server = TestServer.start(directory.resolve("raft"));
        etcdctl = Etcdctl.at(server.endpoint());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void theOnlyMemberStays() throws Exception {
        String only = etcdctl.run("member", "list").ok().split(",")[0];
        assertEquals("etcdserver: re-configuration failed due to not enough started members",
                etcdctl.run("member", "remove", only).refused().trim());
        String elsewhere = etcdctl.run("member", "update", only, "--peer-urls=http://127.0.0.1:19999").refused();
        assertTrue(elsewhere.contains("changes its peer URL by itself: stop it, and start it with the new one"), elsewhere);
        String two = etcdctl.run("member", "update", only, "--peer-urls=http://127.0.0.1:19999,http://127.0.0.1:19998").refused();
        assertTrue(two.contains("given member URLs are invalid: a member has one peer URL here"), two);
        assertTrue(etcdctl.run("member", "update", only, "--peer-urls=http://" + server.raft()).ok().contains("updated"));
    }

    @Test
    void locks() throws Exception {
        try (Etcdctl.Running holder = etcdctl.begin("lock", "mutex")) {
            assertTrue(holder.next(1).get(0).startsWith("mutex/"));
            try (Etcdctl.Running second = etcdctl.begin("lock", "mutex", "echo", "second")) {
                holder.process().destroy();
                assertEquals(List.of("second"), second.next(1));
            }
        }
    }

    @Test
    void usersAndRoles() throws Exception {
        try (TestServer guarded = TestServer.start(directory.resolve("guarded"))) {
            Etcdctl anybody = Etcdctl.at(guarded.endpoint());
            assertEquals("etcdserver: root user does not exist", anybody.run("auth", "enable").refused().trim());
            assertEquals("User root created\n", anybody.run("user", "add", "root:secret").ok());
            assertEquals("Authentication Enabled\n", anybody.run("auth", "enable").ok());
            Etcdctl root = anybody.with("--user=root:secret");
            root.run("user", "add", "ann:word").ok();
            root.run("role", "add", "apps").ok();
            root.run("role", "grant-permission", "--prefix", "apps", "readwrite", "app/").ok();
            root.run("user", "grant-role", "ann", "apps").ok();
            Etcdctl ann = anybody.with("--user=ann:word");
            assertEquals("etcdserver: permission denied", ann.runWith("\n\nput app/b 1\nput other 1\n\n\n", "txn").refused().trim());
            assertEquals("etcdserver: permission denied", ann.run("snapshot", "save", directory.resolve("no").toString()).refused().trim());
            assertEquals("etcdserver: user name is empty", anybody.run("put", "app/a", "2").refused().trim());
            assertEquals("Authentication Disabled\n", root.run("auth", "disable").ok());
            assertEquals("OK\n", anybody.run("put", "other", "1").ok());
        }
    }
}
