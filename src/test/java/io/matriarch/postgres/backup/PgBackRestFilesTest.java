package io.matriarch.postgres.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupSamples;
import io.matriarch.config.BackupAccess;
import io.matriarch.config.BackupSettings;
import io.matriarch.harness.Part;
import io.matriarch.postgres.BackupFiles.Depth;
import io.matriarch.postgres.BackupFiles.Finding;
import io.matriarch.postgres.Backups.Failure;
import io.matriarch.postgres.CommandPrefix;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.PgBackRestConfig;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.Programs;
import io.matriarch.postgres.StreamedOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A script stands in for pgBackRest, and answers from files. */
class PgBackRestFilesTest {

    private static final String SHA1_OF_ABC = "a9993e364706816aba3e25717850c26c9cd0d89d";
    private static final String HEAD = "[cipher]\ncipher-pass=\"hunter2\"\n\n[target:file]\n";
    private static final String TAIL = "\n[backrest]\nbackrest-checksum=\"0\"\n";
    private static final String MALFORMED = "[{'repo':[{'status':{'code':99,'message':'[FormatError] bad'}}]}]";
    private static final String MANIFEST = "{\"backup.manifest\":{\"type\":\"file\",\"size\":1}";

    @TempDir
    Path temp;
    private PgBackRestFiles files;

    @BeforeEach
    void writeTheProgram() throws IOException {
        Path program = Files.writeString(temp.resolve("program"), """
                cd "${0%/*}"
                echo "P00   WARN: configuration file contains invalid option 'x'"
                case "$*" in
                    *' --set='*) for f in once always info; do cat $f 2>/dev/null && break; done; rm -f once ;;
                    */closed*) echo 'ERROR: [053]: Permission denied'; exit 53 ;;
                    *' info') cat info ;;
                    *' repo-ls '*) cat listing ;;
                    *' --raw '*) cat content ;;
                    *) cat manifest; test ! -e fails ;;
                esac
                """);
        write("info", "[{'repo':[{'status':{'code':0}}],'backup':[{'label':'F'}]}]");
        PgBackRestConfig config = new PgBackRestConfig(new DataDirectory(temp.resolve("data")), "main",
                BackupSettings.of(Map.of("backup", BackupSamples.SECTION)).orElseThrow(), BackupAccess.NONE);
        files = new PgBackRest(config, new Programs(new PostgresBinaries(temp, Map.of(), 15, "15.1"),
                new CommandPrefix(List.of("sh", program.toString())))).files();
        store("'size':3", "pg_data/a=ü.zst", "abc");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'size':9,'repo-size':3    | pg_data/a=ü.zst  | abc    | false | false
            'size':9,'repo-size':3    | pg_data/a=ü.zst  | ab     | true  | true
            'size':3,'bim':1          | pg_data/a=ü.pgbi | abd    | false | true
            'size':3                  | pg_data/other    | abc    | true  | true
            'size':0                  | pg_data/other    | abc    | false | false
            'size':3,'reference':'E'  | pg_data/other    | abc    | false | false
            'size':3,'bni':1,'bno':2  | bundle/1         | --abc- | false | false
            'size':3,'bni':1,'bno':2  | bundle/1         | --ab   | true  | true
            'size':3,'bni':1          | bundle/1         | --abc  | false | true
            """)
    void findsFlaws(String entry, String file, String content, boolean bySize, boolean byChecksum) throws Exception {
        store(entry, file, content);
        assertEquals(List.of(bySize, byChecksum), List.of(isFlawed(Depth.SIZES), isFlawed(Depth.CHECKSUMS)));
    }

    @ParameterizedTest
    @CsvSource({"listing, {", "listing, ''", "manifest, hunter2", "fails, ''", "content, ab", "content, -abc"})
    void anIncompleteAnswerIsNoFinding(String file, String text) throws IOException {
        write(file, text);
        assertFalse(assertThrows(Failure.class, () -> isFlawed(Depth.CHECKSUMS)).getMessage().contains("hunter2"));
    }

    @Test
    void anUnreadableBackupHidesOnlyItsDependents() throws Exception {
        String rest = "'database':{'id':1},'lsn':{'start':'0/2000028','stop':'0/2000100'},"
                + "'archive':{'start':'000000010000000000000002'}}";
        write("info", "[{'repo':[{'status':{'code':0}}],'db':[{'id':1}],'backup':[{'label':'closed'," + rest
                + ",{'label':'I','prior':'closed'," + rest + ",{'label':'F'," + rest + "]}]");
        BackupCatalog catalog = files.tool().catalog(Optional.empty()).orElseThrow();
        assertEquals(List.of("F"), catalog.backups().stream().map(BackupCatalog.Backup::label).toList());
        assertEquals(List.of("I", "closed"), List.copyOf(catalog.uncompared().keySet()));
        assertEquals(List.of(), catalog.withoutFiles());
    }

    @Test
    void oneMalformedAnswerIsNoFinding() throws Exception {
        write("once", MALFORMED);
        assertFalse(isFlawed(Depth.SIZES));
    }

    @Test
    void aManifestThatSeemedCorruptIsReadAgain() throws Exception {
        write("always", MALFORMED);
        Finding first = files.examine("F", Depth.SIZES, Optional.empty());
        assertTrue(first.flaw().isPresent());
        Files.delete(temp.resolve("always"));
        assertEquals(Optional.empty(), files.examine("F", Depth.SIZES, Optional.of(first)).flaw());
    }

    @Test
    void anUnmountedRepositoryIsNoFinding() throws Exception {
        write("listing", "{'.':{'type':'path'}}");
        assertTrue(isFlawed(Depth.SIZES));
        write("info", "[{'repo':[{'status':{'code':1}}]}]");
        assertThrows(Failure.class, () -> isFlawed(Depth.SIZES));
        assertFalse(files.blame("F", 55));
    }

    @Test
    void aWrongChecksumRaisesASuspicionAndLackOfSpaceDoesNot() throws Failure {
        assertFalse(files.blame("F", 64));
        assertEquals(List.of(), files.suspects());
        assertTrue(files.blame("F", 26));
        assertTrue(Files.exists(temp.resolve("data.pgbackrest/suspect-F")));
        assertEquals(List.of("F"), files.suspects());
    }

    @Test
    void aSilentProgramIsGivenUp() {
        IOException failure = assertThrows(IOException.class, () -> new StreamedOutput("it", Duration.ofMillis(50))
                .run(new ProcessBuilder("sleep", "600"), InputStream::readAllBytes, Programs.Result::complaint));
        assertTrue(failure.getMessage().contains("has sent nothing"));
    }

    @Test
    @Tag(Part.LONG)
    void readsHalfAMillionFiles() throws Exception {
        try (Writer manifest = Files.newBufferedWriter(temp.resolve("manifest"));
                Writer listing = Files.newBufferedWriter(temp.resolve("listing"))) {
            manifest.write(HEAD);
            listing.write(MANIFEST);
            for (int i = 0; i < 500_000; i++) {
                manifest.write("pg_data/base/16384/" + i + "={\"size\":3,\"rck\":\"" + SHA1_OF_ABC + "\"}\n");
                listing.write(",\"pg_data/base/16384/" + i + ".zst\":{\"type\":\"file\",\"size\":3}");
            }
            manifest.write("pg_data/last={\"size\":3}\n" + TAIL);
            listing.write("}");
        }
        assertEquals(Optional.of("pg_data/last is missing or has a wrong size"),
                files.examine("F", Depth.CHECKSUMS, Optional.empty()).flaw());
    }

    private boolean isFlawed(Depth depth) throws Failure {
        return files.examine("F", depth, Optional.empty()).flaw().isPresent();
    }

    private void store(String entry, String file, String content) throws IOException {
        write("manifest", HEAD + "pg_data/a=ü={" + entry + ",'rck':'" + SHA1_OF_ABC + "'}\n" + TAIL);
        write("listing", MANIFEST + ",'" + file + "':{'type':'file','size':" + content.length() + "}}");
        write("content", content);
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(temp.resolve(file), text.replace('\'', '"'));
    }
}
