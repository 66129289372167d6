package io.matriarch.postgres.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupReport.Fault;
import io.matriarch.cluster.BackupSamples;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.BackupAccess;
import io.matriarch.config.BackupSettings;
import io.matriarch.postgres.Backups;
import io.matriarch.postgres.CommandPrefix;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.PgBackRestConfig;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.Programs;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The work of a listing. A script stands in for pgBackRest. Timeline n has segment n and one backup. */
class PgBackRestListingTest {

    private static final int TIMELINES = 14;

    @TempDir
    Path temp;
    private PgBackRest tool;

    @BeforeEach
    void fillTheRepository() throws IOException {
        Path program = Files.writeString(temp.resolve("program"), """
                cd "${0%/*}"
                echo "$*" >>calls
                for last; do :; done
                case "$last" in
                    info) cat info ;;
                    */pg_data) set=${last%/*}; echo '{"backup_label":{}'; cat "top-${set##*/}"; echo '}' ;;
                    */15-1) cat archive ;;
                    *) cat "${last##*/}" ;;
                esac
                """);
        StringJoiner backups = new StringJoiner(",");
        StringJoiner archive = new StringJoiner(",", "{", "}");
        StringBuilder history = new StringBuilder();
        for (int n = 1; n <= TIMELINES; n++) {
            String directory = "%08X00000000".formatted(n);
            String segment = directory + "%08X".formatted(n);
            backups.add(("{'label':'%02dF','type':'full','database':{'id':1},'archive':{'start':'%s'},"
                    + "'reference':['earlier','ones'],'lsn':{'start':'0/%X000028','stop':'0/%X000100'}}")
                    .formatted(n, segment, n, n));
            archive.add("'" + directory + "':{}");
            write(directory, "{'" + segment + "-" + "a".repeat(40) + "':{'size':7}}");
            if (n > 1) {
                history.append(n - 1).append("\t0/%X000000\tno recovery target specified\n".formatted(n));
                archive.add("'%08X.history':{}".formatted(n));
                write("%08X.history".formatted(n), history.toString());
            }
        }
        write("archive", archive.toString());
        write("info", "[{'repo':[{'status':{'code':0}}],'db':[{'id':1,'version':'15','system-id':42}],'backup':["
                + backups + "]}]");
        runThrough("sh", program.toString());
    }

    private void runThrough(String... prefix) {
        PgBackRestConfig config = new PgBackRestConfig(new DataDirectory(temp.resolve("data")), "main",
                BackupSettings.of(Map.of("backup", BackupSamples.SECTION)).orElseThrow(), BackupAccess.NONE);
        tool = new PgBackRest(config, new Programs(new PostgresBinaries(temp, Map.of(), 15, "15.1"),
                new CommandPrefix(List.of(prefix))));
    }

    @Test
    void aFirstListingReadsOlderManifestsOnlyForTablespaces() throws Exception {
        write("top-02F", ",'tablespace_map.zst':{}");
        list(Optional.empty());
        assertEquals(List.of(11L, 1L), List.of(calls("--set="), calls("--set=02F")));
    }

    @Test
    void anotherMemberReadsOnlyTheNewestBackupsAndHistoryFilesButAllWal() throws Exception {
        BackupCatalog first = list(Optional.empty());
        assertEquals(first, list(new Backups.Stored(Optional.of(first), List.of()).settled()));
        assertEquals(List.of(10L, 10L, 10L, 14L),
                List.of(calls("/pg_data"), calls("--set="), calls(".history"), calls("00000000$")));
    }

    @Test
    void aHistoryFileThatExpiresDuringTheListingIsLeftOut() throws Exception {
        Files.delete(temp.resolve("00000002.history"));
        Path expiring = Files.writeString(temp.resolve("expiring"), """
                case "$*" in *2.history) sed -i 's/"00000002.history":{},//' "${0%/*}/archive" ;; esac
                exec sh "${0%/*}/program" "$@"
                """);
        runThrough("sh", expiring.toString());

        assertEquals(3, list(Optional.empty()).branches().get(0).timeline().value());
        assertEquals(Optional.empty(), tool.historyUnlessExpired(new Timeline(2)));
        assertEquals(Optional.of(tool.history(new Timeline(3))), tool.historyUnlessExpired(new Timeline(3)));
    }

    @Test
    void anUnreadableHistoryFileIsNotTakenForExpired() throws Exception {
        Files.delete(temp.resolve("00000002.history"));

        assertThrows(Backups.Failure.class, () -> list(Optional.empty()));
        assertThrows(Backups.Failure.class, () -> tool.historyUnlessExpired(new Timeline(2)));
        write("archive", "{'.':{}}");
        assertThrows(Backups.Failure.class, () -> tool.historyUnlessExpired(new Timeline(2)));
    }

    @Test
    void aKnownBackupIsReadAgainIfTheRepositoryDescribesItOtherwise() throws Exception {
        BackupCatalog first = list(Optional.empty());
        write("info", Files.readString(temp.resolve("info")).replace("0/1000100", "0/1000200")
                .replace("\"02F\"", "\"02F\",'error':true"));
        BackupCatalog second = list(Optional.of(first));
        assertEquals("0/1000200", second.backups().get(0).stopLsn().toString());
        assertTrue(second.isDamaged("02F"));
    }

    @Test
    void aRoutineListingSkipsTheWalOfCompleteAncestors() throws Exception {
        Files.move(temp.resolve("0000000500000000"), temp.resolve("late"));
        write("0000000500000000", "{}");
        BackupCatalog withGap = list(Optional.empty());
        Files.delete(temp.resolve("0000000500000000"));
        Files.move(temp.resolve("late"), temp.resolve("0000000500000000"));
        BackupCatalog routine = list(Optional.of(withGap));
        assertEquals(2, calls("00000000$"), "the timeline with the gap, and the present one");
        assertEquals(list(Optional.of(withGap.withoutWal())), routine);
    }

    @ParameterizedTest
    @CsvSource({"archive, 80000002.history", "archive, FFFFFFFF00000000",
        "0000000100000000, FFFFFFFF0000000000000001-a9993e364706816aba3e25717850c26c9cd0d89d"})
    void aStrayNameWithAnImpossibleTimelineHidesNoBackup(String directory, String name) throws Exception {
        BackupCatalog before = list(Optional.empty());
        write(name, "{}");
        write(directory, "{'" + name + "':{}," + Files.readString(temp.resolve(directory)).substring(1));
        assertEquals(before, list(Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            info             | 000000010000000000000001 | 1                          | backup 01F
            info             | 0/1000028                | 0/x                        | backup 01F
            info             | "type":"full"            | "timestamp":{"start":1e18} | backup 01F
            0000000100000000 | "size":7                 | "time":1e18                | impossible time
            """)
    void anImpossibleValueIsAnOrdinaryFailure(String file, String good, String bad, String text) throws Exception {
        write(file, Files.readString(temp.resolve(file)).replace(good, bad));
        Backups.Failure failure = assertThrows(Backups.Failure.class, () -> list(Optional.empty()));
        assertTrue(failure.getMessage().contains(text), failure.getMessage());
    }

    @Test
    void aPositionInTheUpperHalfGivesTheSizeOfASegment() throws Exception {
        write("info", Files.readString(temp.resolve("info")).replace("0/", "80000000/"));
        assertEquals(16 << 20, list(Optional.empty()).segmentBytes());
    }

    @Test
    void aFailureInTheArchiveWastesNoQueryForABackup() throws Exception {
        Files.delete(temp.resolve("0000000E00000000"));
        assertThrows(Backups.Failure.class, () -> list(Optional.empty()));
        assertEquals(0, calls("/pg_data"));
    }

    @Test
    void aListingContinuesWhereOutagesHaveEndedIt() throws Exception {
        BackupCatalog whole = list(Optional.empty());
        Optional<BackupCatalog> progress = failAt("09F/pg_data", Optional.empty());
        progress = failAt("0000000200000000", progress);
        assertEquals(whole, list(progress));
        assertEquals(List.of(6L, 0L, 14L), List.of(calls("/pg_data"), calls(".history"), calls("00000000$")));
    }

    private Optional<BackupCatalog> failAt(String path, Optional<BackupCatalog> known) throws IOException {
        Path program = temp.resolve("program");
        String working = Files.readString(program);
        Files.writeString(program, "case $* in *" + path + ") echo 'exit 1' >\"$0\"; exit 1; esac\n" + working);
        Backups.Failure failure = assertThrows(Backups.Failure.class, () -> list(known));
        Files.writeString(program, working);
        return failure.progress();
    }

    @Test
    void theForksOfAllHistoryFilesAreKeptOnce() throws Exception {
        BackupCatalog catalog = list(Optional.empty());
        assertSame(catalog.branches().get(0).forks().get(0), catalog.branches().get(9).forks().get(0));
    }

    @Test
    void theReferencesOfBackupsAreNotKept() throws Exception {
        assertFalse(tool.info().orElseThrow().toString().contains("earlier"));
    }

    @Test
    void routineQueriesKeepNeitherTheTextNorTheTreeOfInfo() throws Exception {
        Optional<BackupCatalog> first = Optional.of(list(Optional.empty()));
        String info = Files.readString(temp.resolve("info"))
                .replace("\"type\"", "'backrest':[" + "{'format':5},".repeat(50_000) + "{}],'type'");
        write("info", info);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertEquals(first, tool.catalog(first));
        assertEquals(tool.labels().orElseThrow(), List.copyOf(tool.files().chains().labels()));
        try (InputStream output = new BufferedInputStream(Files.newInputStream(temp.resolve("info")))) {
            // the queries have done this in other threads
            new InfoReader(InfoEntry.FIELDS::contains, backup -> { }).read(output, text -> text);
        }
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < info.length(), allocated + " bytes");
    }

    @Test
    void anOfflineBackupIsOnlyInTheInventory() throws Exception {
        write("info", Files.readString(temp.resolve("info")).replace("]}]", ",{'label':'14F_15I','prior':'14F',"
                + "'database':{'id':1},'archive':{'start':null},'lsn':{'start':null,'stop':null}}]}]"));
        BackupCatalog catalog = list(Optional.empty());
        assertEquals(TIMELINES, catalog.backups().size());
        assertEquals(List.of("14F", "14F_15I"), catalog.inventory().orElseThrow().sets().get(13).labels());
    }

    @Test
    void eachFailureOfInfoHasItsFault() throws Exception {
        write("info", Files.readString(temp.resolve("info")).replace("]}]", ""));
        assertFault(Fault.UNREACHABLE, "not valid JSON, and begins with: [{");
        Files.writeString(temp.resolve("info"), "[{'repo':[{'status':{'code':99,'message':'[FormatError] \377\1'}}]}]"
                .replace('\'', '"'), StandardCharsets.ISO_8859_1);
        assertFault(Fault.UNREADABLE, "cannot be decrypted");
        write("program", "echo 'ERROR: [049]: no route' >&2; exit 49");
        assertFault(Fault.UNREACHABLE, "pgBackRest failed: [049]: no route");
        write("program", "exit 127");
        assertFault(Fault.NOT_INSTALLED, "install pgBackRest");
        runThrough(temp.resolve("absent").toString());
        assertFault(Fault.NOT_INSTALLED, "install pgBackRest");
    }

    @Test
    void anUnreadableManifestIsBlamedOnNeitherThePassphraseNorTls() throws Exception {
        for (String database : List.of("shop", "certificates", "cipher header invalid")) {
            write("info", "[{'repo':[{'status':{'code':99,'message':'[FormatError] unable to load backup manifest file"
                    + " F: FormatError: missing = in key/value at line 44: " + database + "'}}]}]");
            assertFault(Fault.UNREADABLE, "cannot read the manifest");
        }
    }

    private void assertFault(Fault fault, String text) {
        Backups.Failure failure = assertThrows(Backups.Failure.class, tool::labels);
        assertEquals(fault, failure.problem().fault());
        assertTrue(failure.getMessage().contains(text), failure.getMessage());
    }

    private BackupCatalog list(Optional<BackupCatalog> known) throws Exception {
        write("calls", "");
        return tool.catalog(known).orElseThrow();
    }

    private long calls(String pattern) throws IOException {
        return Files.readAllLines(temp.resolve("calls")).stream().filter(line -> line.matches(".*" + pattern + ".*"))
                .count();
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(temp.resolve(file), text.replace('\'', '"'));
    }
}
