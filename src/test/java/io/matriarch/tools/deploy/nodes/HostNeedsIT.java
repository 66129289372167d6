package io.matriarch.tools.deploy.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.ServiceFiles;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts with which a new node is modeled on a member, in a real shell. */
class HostNeedsIT {

    @TempDir
    private Path directory;

    private String shell(String script) {
        return ShellHosts.local("cd " + directory + "\n" + script, "");
    }

    @Test
    void namesEverythingThatOnlyTheMemberHas() {
        shell("mkdir -p \"it's/archive/main\"; touch \"it's/archive/main/archive.info\" push hook x.control;"
                + " chmod -R a+rwx .");
        HostNeeds needs = new HostNeeds("a");
        needs.repository(directory.resolve("it's"));
        needs.program(directory + "/push", "archive_command");
        needs.program("no-such-program", "before_stop");
        needs.path(directory.resolve("hook"), "pre_promote");
        needs.extension("x", directory.resolve("x.control"));
        needs.volume(directory);
        String check = needs.check(this::shell);
        assertEquals("", shell(check));

        shell("rm -r \"it's/archive\" push x.control; chmod a-x hook");

        assertEquals("""
                this machine: backup.repository: /it's does not contain the repository; mount it as on a
                archive_command: /push is not installed; install it as on a
                pre_promote: /hook cannot be executed by postgres; set its mode as on a
                the extension x is not installed; install it as on a""",
                assertThrows(CtlError.class, () -> shell(check)).getMessage().replace(directory.toString(), ""));
    }

    @Test
    void copiesAFileWholeOrNotAtAll() {
        shell("mkdir 'a b'; printf '\\377secret' >'a b/$x.key'; chmod 640 'a b/$x.key'; touch 'a b/empty.key'");
        String reading = HostFile.reading(List.of(directory + "/a b/*.key", directory + "/absent"));
        List<HostFile> files = HostFile.parse(shell(reading));
        assertEquals(2, files.size());
        shell("rm -r 'a b'");

        assertThrows(CtlError.class, () -> ShellHosts.local(files.get(0).creating(), "AAAA"));
        assertEquals("", shell("ls 'a b'"));
        files.forEach(file -> ShellHosts.local(file.creating(), file.base64()));
        assertEquals(files, HostFile.parse(shell(reading)));
    }

    @Test
    void findsProgramsAndPathsButNoSecrets() {
        References found = new References(Set.of("mnt", "var", "etc"));
        found.addSettings("", Map.of("archive_command",
                "test ! -f '/mnt/my wal/%f' && KEY=/sEcr3t wal-g --config=/etc/w.json 'a;b' %p >>/var/log/w/x.log 2>&1",
                "bootstrap", Map.of("command", "once"), "password", "/etc/secret"));
        assertEquals(Set.of("test", "wal-g"), found.programs().keySet());
        assertEquals("[/etc/w.json, /mnt/my wal, /var/log/w]", found.paths().keySet().toString());
    }

    @Test
    void readsTheEnvironmentOfTheService() {
        HostFile unit = FakeDeployment.file("/unit",
                "[Service]\nEnvironment=GONE=1\nEnvironment=\nEnvironment=\"A=a b\" B=5%% \\\n C=1\n#Environment=D=1");
        HostFile file = FakeDeployment.file("/file", "# E=1\nC=\"x \\\"y\\\"\"\nF=two words\n");
        assertEquals(Map.of("A", "a b", "B", "5%", "C", "x \"y\"", "F", "two words"),
                new ServiceFiles(List.of(unit), List.of(file)).environment());
    }
}
