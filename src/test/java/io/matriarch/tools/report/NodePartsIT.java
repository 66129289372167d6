package io.matriarch.tools.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.deploy.hosts.HostShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts in a real shell, on a directory that stands in for a machine. */
@Tag(Part.LONG)
class NodePartsIT {

    @TempDir
    Path dir;

    @BeforeEach
    void createMachine() throws IOException {
        write("etc/matriarch-b/matriarch.yml", "log: {dir: " + dir + "}\npostgresql: {data_dir: " + dir + "/data}");
        write("etc/matriarch-b/conf.d/a.yml", "backup: {passphrase: planted-a}");
        write("patroni.log", "planted".repeat(80_000) + "\nlast planted-a\n");
        write("variables", "PATRONI_RESTAPI_PASSWORD='planted b'");
        write("data/current_logfiles", "stderr log/a b.log\n");
        write("data/log/a b.log", "LOG:  row planted-a");
        write("bin/journalctl", "echo \"$* planted b, planted c\"");
        write("bin/systemctl", "case $4 in Environment) echo 'A=1 \"PGPASSWORD=planted c\"';; *) echo " + dir
                + "/variables '(ignore_errors=no)';; esac");
    }

    @Test
    void anInstanceGivesItsOwnJournalAndFiles() {
        Map<String, String> files = collect();
        assertTrue(files.get("n/journal.log").endsWith("-u matriarch@b ***, ***\n"), files::toString);
        assertEquals("last ***\n", files.get("n/agent.log"));
        assertEquals("LOG:  row ***", files.get("n/postgres-collector.log"));
        assertTrue(files.containsKey("n/config/conf.d/a.yml"));
    }

    @Test
    void secretsFromFilesAreMasked() throws IOException {
        write("etc/matriarch-b/conf.d/a.yml", "backup: {passphrase_file: " + dir + "/a}");
        write("a", "planted-a\r\n");
        write("b", "planted b");
        write("variables", "PATRONI_RESTAPI_PASSWORD_FILE=" + dir + "/b");
        assertEquals("last ***\n", collect().get("n/agent.log"));
    }

    @Test
    void secretsFromFilesThatAreGoneKeepTheLogsOut() throws IOException {
        write("etc/matriarch-b/conf.d/a.yml", "backup: {passphrase_file: $CREDENTIALS_DIRECTORY/a}");
        Map<String, String> files = collect();
        assertTrue(files.get("missing.txt").contains("backup.passphrase_file: the file is missing"), files::toString);
        assertFalse(files.containsKey("n/agent.log") || files.containsKey("n/journal.log"));
        write("credentials/matriarch@b.service/a", "planted-a");
        assertEquals("last ***\n", collect().get("n/agent.log"));
    }

    @Test
    void aWitnessHasAnotherFileAndUnit() throws IOException {
        Files.delete(dir.resolve("etc/matriarch-b/matriarch.yml"));
        write("etc/matriarch-b/witness.yml", "raft: {}");
        assertTrue(collect().get("n/journal.log").contains("matriarch-witness@b"));
    }

    @Test
    void aFileThatDoesNotParseKeepsTheLogsOut() throws IOException {
        write("etc/matriarch-b/conf.d/a.yml", "backup: {passphrase: \"planted-a}");
        Map<String, String> files = collect();
        assertTrue(files.get("missing.txt").contains("a.yml: not valid YAML at line 1"), files::toString);
        assertFalse(files.containsKey("n/agent.log"));
    }

    @Test
    void aProgramAndAFileThatHangAreListed() throws IOException {
        write("bin/journalctl", "sleep 600");
        HostShell.local("mkfifo " + dir + "/data/PG_VERSION");
        Map<String, String> files = collect();
        assertTrue(files.get("missing.txt").contains("n/journal.log: no answer in time"), files::toString);
        assertTrue(files.get("missing.txt").contains("n/PG_VERSION: no answer in time"), files::toString);
        assertTrue(files.containsKey("n/agent.log"));
    }

    private Map<String, String> collect() {
        Report report = new Report(true);
        UnaryOperator<String> shell = script -> HostShell.local("PATH=" + dir + "/bin:$PATH; "
                + script.replace("/etc/matriarch", dir + "/etc/matriarch").replace("/run/systemd/system", "/")
                        .replace("/run/credentials", dir + "/credentials"))
                .replace(dir + "/etc", "/etc");
        new NodeParts(report, "n", shell, Duration.ofSeconds(5)).collect(Path.of("/etc/matriarch-b/matriarch.yml"));
        Map<String, String> files = report.contents();
        files.forEach((name, text) -> assertFalse(text.contains("planted"), name));
        return files;
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        Files.setPosixFilePermissions(Files.writeString(dir.resolve(name), text),
                PosixFilePermissions.fromString("rwx------"));
    }
}
