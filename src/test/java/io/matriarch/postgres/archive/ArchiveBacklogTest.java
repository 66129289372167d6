package io.matriarch.postgres.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.postgres.ArchiveBacklog;
import io.matriarch.postgres.ArchiveBacklog.State;
import io.matriarch.postgres.CommandPrefix;
import io.matriarch.postgres.ConfigurationFiles;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.Programs;
import io.matriarch.postgres.ReadyWal;
import io.matriarch.postgres.TestMember;
import io.matriarch.postgres.Work;
import io.matriarch.postgres.archive.ArchiveCommands.Presence;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveBacklogTest {

    private static final int BYTES = 1024;

    @TempDir
    Path directory;
    private DataDirectory data;
    private ArchiveBacklog backlog;

    @BeforeEach
    void backlogOfTwoSegments() throws IOException {
        data = new DataDirectory(directory.resolve("my data"));
        Files.createDirectories(data.path().resolve("pg_wal/archive_status"));
        backlog = new ArchiveBacklog(data, "7001", BYTES, 2 * BYTES);
    }

    /** Writes a segment that is ready for archiving and has the content of segment {@code content}. */
    private String segment(int number, int content) throws IOException {
        String name = String.format("%08X%016X", 1, number);
        Files.write(data.path().resolve("pg_wal/" + name), ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder()).putLong(8, (long) content * BYTES).array());
        Files.createFile(data.path().resolve("pg_wal/archive_status/" + name + ".ready"));
        return name;
    }

    private ArchiveCommands commands(String archive, Optional<String> restore) {
        Programs programs = new Programs(new PostgresBinaries(Path.of("/nowhere"), Map.of(), 15, "15.1"), CommandPrefix.NONE);
        return new ArchiveCommands(new ReadyWal(data.path(), new ConfigurationFiles(data, data.path(), p -> p), programs), backlog, archive, restore);
    }

    @Test
    void aSegmentBeyondTheLimitIsKeptWithoutACopyAndCannotBeRecycled() throws Exception {
        List<String> names = List.of(segment(1, 1), segment(2, 2), segment(3, 3));
        keep("on", Optional.empty());
        assertEquals(names, backlog.names(State.WAITING));
        Path third = data.path().resolve("pg_wal").resolve(names.get(2));
        assertTrue(Files.isSymbolicLink(third) && Files.isSameFile(third, backlog.file(names.get(2), State.WAITING)));
        backlog.remove(names.get(2));
        assertEquals(BYTES, Files.size(third), "the server may still need it");
    }

    @Test
    void aHistoryFileIsPushedOnlyIfPgBackRestKnowsThatItHasNone() throws Exception {
        String name = "00000002.history";
        Files.writeString(data.path().resolve("pg_wal").resolve(name), "1\t0/3000000\tno recovery target specified\n");
        assertTrue(backlog.add(name));
        Path pushed = directory.resolve("pushed");
        String push = "cp %p " + pushed;
        assertTrue(commands(push, Optional.of("sh -c 'exit 103' archive-get %f %p")).archive(name).isPresent());
        Path other = Files.writeString(directory.resolve("other"), "1\t0/5000000\tno recovery target specified\n");
        assertEquals(Optional.empty(),
                commands(push, Optional.of("sh -c 'cp " + other + " $2' archive-get %f %p")).archive(name));
        assertFalse(Files.exists(pushed));
        assertEquals(Optional.empty(), commands(push, Optional.of("sh -c 'exit 1' archive-get %f %p")).archive(name));
        assertTrue(Files.deleteIfExists(pushed));
        assertEquals(Optional.empty(), commands(push, Optional.of("sh -c 'exit 74' wal-fetch %f %p")).archive(name));
        assertTrue(Files.exists(pushed), "other programs have other codes for a missing file");
    }

    @Test
    void whatAnOlderAgentLeftBeyondItsLimitIsKept() throws Exception {
        assertTrue(backlog.add(segment(1, 1)) && backlog.add(segment(2, 2)));
        String third = segment(3, 3);
        Files.createFile(backlog.file(third, State.MISSING));
        keep("on", Optional.empty());
        assertTrue(backlog.names(State.WAITING).contains(third));
        assertEquals(List.of(), backlog.names(State.MISSING));
    }

    @Test
    void runningServerCopiesNothingBeyondTheLimit() throws Exception {
        List<String> names = List.of(segment(1, 1), segment(2, 2), segment(3, 3));
        for (String name : names) {
            backlog.hold(name);
        }
        assertEquals(names.subList(0, 2), backlog.names(State.HELD));
        assertFalse(backlog.add(names.get(2)));
        backlog.remove(names.get(0));
        assertTrue(backlog.add(names.get(2)));
    }

    private void keep(String mode, Optional<String> last) throws Exception {
        Path postgres = Files.writeString(directory.resolve("postgres"), "#!/bin/sh\necho " + mode + "\n");
        assertTrue(postgres.toFile().setExecutable(true));
        Programs programs = new Programs(new PostgresBinaries(directory, Map.of(), 15, "15.1"), CommandPrefix.NONE);
        Operation start = new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30));
        new ReadyWal(data.path(), new ConfigurationFiles(data, data.path(), p -> p), programs)
                .keep(new Work(start, TestMember.now(), () -> true), backlog, last, false);
    }

    @ParameterizedTest
    @CsvSource({"on, true", "always, false"})
    void theSegmentOfTheShutdownCheckpointIsKeptInEitherArchiveMode(String mode, boolean keepsOthers) throws Exception {
        String full = segment(1, 1);
        String last = segment(2, 2);
        Files.delete(data.path().resolve("pg_wal/archive_status/" + last + ".ready"));
        keep(mode, Optional.of(last));
        assertEquals(keepsOthers ? List.of(full, last) : List.of(last), backlog.names(State.WAITING));
        assertEquals(!keepsOthers, backlog.isMarkedReady(full));
    }

    @Test
    void aRecycledFileIsNotTakenForTheSegmentOfItsName() throws IOException {
        assertFalse(backlog.add(segment(9, 1)));
    }

    @Test
    void anotherClusterDoesNotSeeTheFiles() throws IOException {
        assertTrue(backlog.add(segment(1, 1)));
        assertEquals(List.of(), new ArchiveBacklog(data, "7002", BYTES, BYTES).names(State.WAITING));
    }

    @Test
    void aDuplicateIsDistinguishedFromAnAbsentOrTruncatedFile() throws IOException {
        String name = segment(1, 1);
        assertTrue(backlog.add(name));
        Path archive = Files.createDirectory(directory.resolve("archive"));
        ArchiveCommands checking = commands("test ! -f " + archive + "/%f && cp %p " + archive, Optional.empty());
        ArchiveCommands restoring = commands("false", Optional.of("cp " + archive + "/%f %p"));
        assertEquals(List.of(Presence.ABSENT, Presence.ABSENT), List.of(checking.lookUp(name), restoring.lookUp(name)));
        assertEquals(Optional.empty(), checking.archive(name));
        assertTrue(checking.archive(name).isPresent());
        assertEquals(List.of(Presence.PRESENT, Presence.PRESENT), List.of(checking.lookUp(name), restoring.lookUp(name)));
        assertEquals(Presence.UNKNOWN, commands("false", Optional.empty()).lookUp(name));
        Files.write(archive.resolve(name), Arrays.copyOf(Files.readAllBytes(archive.resolve(name)), BYTES / 2));
        assertEquals(List.of(Presence.ABSENT, Presence.ABSENT), List.of(checking.lookUp(name), restoring.lookUp(name)));
    }

    @Test
    void otherRecordsAreNoDuplicateButOtherPaddingAndEncryptionAre() throws IOException {
        String name = segment(1, 1);
        assertTrue(backlog.add(name));
        Path archived = Files.copy(backlog.file(name, State.WAITING), directory.resolve(name));
        ArchiveCommands commands = commands("false", Optional.of("cp " + directory + "/%f %p"));
        byte[] wal = Files.readAllBytes(archived);
        wal[500] = 1;
        Files.write(backlog.file(name, State.WAITING), wal);
        assertEquals(Presence.PRESENT, commands.lookUp(name));
        wal[500] = 2;
        Files.write(archived, wal);
        assertEquals(Presence.CONTESTED, commands.lookUp(name));
        wal[0] = 1;
        Files.write(archived, wal);
        assertEquals(Presence.PRESENT, commands.lookUp(name));
    }

    @Test
    void theCommandFindsTheFileUnderItsNameAndWithItsMark() throws IOException {
        String name = segment(1, 1);
        assertTrue(backlog.add(name));
        assertEquals(Optional.empty(), commands("cd $(dirname %p) && test -s %f && test -f archive_status/%f.ready", Optional.empty()).archive(name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', value = {"test ! -f /a/%f && cp %p /a/%f | /a/%f", "[ ! -e \"/a b/%f.gz\" ] && x | \"/a b/%f.gz\"",
        "mountpoint /a && test ! -f /a/%f&&x | /a/%f", "ssh host test ! -f /a/%f && x |", "ssh host 'true; test ! -f /a/%f' && x |",
        "cd /a; test ! -f %f && x |", "test ! -f /a/pause && x |", "D=a; test ! -f /$D/%f && x |"})
    void onlyALocalCheckOfAnAbsolutePathLocatesTheArchive(String command, String path) {
        assertEquals(Optional.ofNullable(path), ArchiveCommands.checkedPath(command));
    }

    @Test
    void aPartialSegmentIsNoGap() throws IOException {
        String whole = "000000010000000000000003";
        backlog.add(whole);
        backlog.add("000000010000000000000004.partial");
        assertEquals(List.of(whole), BacklogArchiver.neededByRecovery(backlog, ArchiveBacklog.State.MISSING));
    }
}
