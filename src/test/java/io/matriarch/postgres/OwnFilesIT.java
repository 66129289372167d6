package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Operation;
import io.matriarch.ha.SlotName;
import io.matriarch.ha.SlotStep;
import io.matriarch.harness.LoopVolume;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member keeps its PostgreSQL logs and its TLS files when its data is rewound or cloned. */
class OwnFilesIT extends TwoMembers {

    private static final int MIB = 1 << 20;

    private LoopVolume volume;

    @Test
    void aRewindKeepsTheLogsAndTheCertificate() throws Exception {
        divergeWithOwnFiles();
        rejoin();
        assertOwnFiles();
        assertFalse(Files.exists(sibling("aside-1")), "it was rewound");
    }

    @Test
    void aCloneKeepsThem() throws Exception {
        divergeWithOwnFiles();
        b.sql("REVOKE ALL ON FUNCTION pg_read_binary_file(text) FROM rewinder");
        rejoin();
        assertOwnFiles();
        assertTrue(Files.exists(sibling("aside-1")), "it was cloned");
    }

    /** A file that the source cannot read ends pg_rewind after it has overwritten others, and then the clone. */
    @Test
    void theyOutlastAnInterruptedRewindAFailedCloneAndTheAgent() throws Exception {
        divergeWithOwnFiles();
        Path closed = write(b, "zz-closed", "of root");
        Files.setPosixFilePermissions(closed, Set.of());
        assertFalse(a.run(new Operation.StartReplica(Optional.of(b.asUpstream()), START), () -> true).success());
        assertFalse(Files.exists(a.config.dataDir()), "the half-rewound data was moved aside");
        a.postgres.close();
        a.postgres = a.reopen();
        Files.delete(closed);
        a.mustRun(new Operation.CloneFrom(b.asUpstream(), true));
        a.awaitStreamingFrom(b);
        assertOwnFiles();
    }

    /** pg_rewind refuses a link where its source has a file, and a file that it may not write. */
    @Test
    void linksAndAKeyThatIsReadOnlyDoNotPreventTheRewind() throws Exception {
        divergeWithOwnFiles();
        Path data = a.config.dataDir();
        Path logs = Files.move(data.resolve("log"), a.home.resolve("logs"));
        Files.createSymbolicLink(data.resolve("log"), logs);
        Files.move(data.resolve("server.crt"), data.resolve("current.crt"));
        Files.createSymbolicLink(data.resolve("server.crt"), Path.of("current.crt"));
        Files.setPosixFilePermissions(data.resolve("server.key"), PosixFilePermissions.fromString("r--------"));
        rejoin();
        assertOwnFiles();
        assertFalse(Files.exists(sibling("aside-1")), "it was rewound");
        assertEquals(logs, Files.readSymbolicLink(data.resolve("log")));
        assertEquals(Path.of("current.crt"), Files.readSymbolicLink(data.resolve("server.crt")));
        assertEquals("r--------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("server.key"))));
    }

    @Test
    void aFailureToKeepThemDoesNotStopTheRewind() throws Exception {
        divergeWithOwnFiles();
        Files.writeString(sibling("own"), "not a directory");
        rejoin();
        assertFalse(Files.exists(sibling("aside-1")), "it was rewound");
        assertEquals("key of 2.b", Files.readString(a.config.dataDir().resolve("server.key")));
    }

    /** The agent died before pg_rewind began, and the operator has since started the server without it. */
    @Test
    void logsThatWereWrittenMeanwhileAreNotTakenForTheSources() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        write(a, "log/monday.log", "before");
        DataDirectory data = new DataDirectory(a.config.dataDir());
        new OwnFiles(data, new ConfigurationFiles(data, data.path(), all -> all))
                .saveAll(new ServerSettings(a.config, "test", new MemberName(a.name), Map.of()));
        Path later = write(a, "log/monday.log", "meanwhile");
        a.mustRun(new Operation.StartPrimary(START));
        assertEquals("meanwhile", Files.readString(later));
        Path earlier = DataDirectory.entries(later.getParent(), "until-.*").get(0);
        assertEquals("before", Files.readString(earlier.resolve("monday.log")));
    }

    @Test
    void aLogThatLeavesNoRoomForTheRewindKeepsItsEnd() throws Exception {
        divergeOnVolume(() -> {
            Path own = writeLarge(a, 100);
            Files.writeString(own, "the end", StandardOpenOption.APPEND);
            writeLarge(b, 100);
            volume.fillUpTo(80L * MIB);
            rejoin();
            assertOwnFiles();
            assertFalse(Files.exists(sibling("aside-1")), "it was rewound");
            assertTrue(Files.size(own) < 100 * MIB && Files.readString(own).endsWith("the end"));
        });
    }

    /** pg_rewind follows the source's link, and would copy its logs to the data volume. A base backup does not. */
    @Test
    void largeLogsBehindLinksDoNotFillTheDataVolume() throws Exception {
        divergeOnVolume(() -> {
            writeLarge(b, 200);
            for (TestMember member : List.of(a, b)) {
                Path log = member.config.dataDir().resolve("log");
                Path elsewhere = directory.resolve("logs-of-" + member.name);
                Shell.must(List.of("mv", log.toString(), elsewhere.toString()));
                Files.createSymbolicLink(log, elsewhere);
            }
            volume.fillUpTo(150L * MIB);
            rejoin();
            assertOwnFiles();
            assertEquals(directory.resolve("logs-of-a"), Files.readSymbolicLink(a.config.dataDir().resolve("log")));
        });
    }

    private interface Steps {
        void run() throws IOException;
    }

    private void divergeOnVolume(Steps steps) throws Exception {
        try (LoopVolume mounted = LoopVolume.under(a.home, 400)) {
            volume = mounted;
            try {
                divergeWithOwnFiles();
                steps.run();
            } finally {
                a.close(); // before its volume goes
                a = TestMember.of("unused", directory);
            }
        }
    }

    private static Path writeLarge(TestMember member, int megabytes) throws IOException {
        Path file = write(member, "log/large.log", "");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < megabytes; i++) {
                out.write(new byte[MIB]);
            }
        }
        return file;
    }

    private void divergeWithOwnFiles() throws Exception {
        pair();
        for (TestMember member : List.of(a, b)) {
            member.sql("ALTER SYSTEM SET ssl_ca_file = 'tls/ca.crt'");
            member.sql("ALTER SYSTEM SET ssl_crl_file = 'revoked.crl'");
            write(member, "server.crt", "certificate of " + member.name);
            write(member, "server.key", "key of " + member.name);
            write(member, "tls/ca.crt", "authority of " + member.name);
            write(member, "tls/notes", "notes of " + member.name);
            write(member, "log/monday.log", "last words of " + member.name);
            write(member, "log/only-" + member.name + ".log", "");
        }
        write(b, "revoked.crl", "list of " + b.name);
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        a.sql("INSERT INTO t VALUES (7)");
        b.mustRun(new Operation.Promote());
        assertTrue(a.postgres.fence(START));
        assertTrue(b.postgres.changeSlots(List.of(new SlotStep.CreatePhysical(SlotName.of(new MemberName(a.name))))));
    }

    private static Path write(TestMember member, String name, String text) throws IOException {
        Path file = member.config.dataDir().resolve(name);
        TestMember.giveToPostgres(Files.createDirectories(file.getParent()));
        DurableFiles.write(file, text, false);
        return file;
    }

    private void rejoin() {
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
    }

    private void assertOwnFiles() throws IOException {
        Path data = a.config.dataDir();
        assertEquals("certificate of a", Files.readString(data.resolve("server.crt")));
        assertEquals("key of a", Files.readString(data.resolve("server.key")));
        assertEquals("authority of a", Files.readString(data.resolve("tls/ca.crt")));
        assertEquals("last words of a", Files.readString(data.resolve("log/monday.log")));
        assertTrue(Files.exists(data.resolve("log/only-a.log")));
        assertFalse(Files.exists(data.resolve("log/only-2.b.log")), "logs would pile up with each rewind");
        assertEquals("list of 2.b", Files.readString(data.resolve("revoked.crl")), "a had no such file");
        assertEquals("notes of 2.b", Files.readString(data.resolve("tls/notes")), "no setting names this file");
        assertFalse(Files.exists(sibling("own")));
    }

    private Path sibling(String ending) {
        return a.config.dataDir().resolveSibling("data." + ending);
    }
}
