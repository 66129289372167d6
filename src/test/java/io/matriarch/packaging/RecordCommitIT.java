package io.matriarch.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of a package's version that comes from git. */
class RecordCommitIT {

    private static final Path SCRIPT = Path.of("packaging/archives/record-commit").toAbsolutePath();

    @TempDir
    private Path tree;

    @BeforeEach
    void createRepository() throws Exception {
        run("git", "init", "-q");
    }

    @Test
    @Needs({Program.DPKG_DEB, Program.RPM})
    void laterCommitsSortLaterInBothFormats() throws Exception {
        List<String> versions = new ArrayList<>(List.of("0.1.0", "0.2.0"));
        for (int inOneSecond = 0; inOneSecond < 11; inOneSecond++) {
            commit("2026-12-30T12:00:00+09:00");
            versions.add("0.2.0" + recorded(tree).get(1));
        }
        commit("2026-12-30T01:00:00-08:00");
        run("git", "clone", "-q", "--depth=1", tree.toUri().toString(), "shallow");
        versions.add("0.2.0" + recorded(tree.resolve("shallow")).get(1));
        versions.add("0.2.1");
        for (int i = 1; i < versions.size(); i++) {
            String earlier = versions.get(i - 1);
            String later = versions.get(i);
            run("dpkg", "--compare-versions", earlier, "lt", later);
            assertEquals("-1", run("rpm", "--eval", "%{lua:print(rpm.vercmp('" + earlier + "', '" + later + "'))}"));
        }
    }

    @Test
    void sourcesWithinAnotherRepositoryHaveNoCommit() throws Exception {
        commit("2026-12-30T12:00:00Z");
        assertEquals(List.of(), recorded(Files.createDirectory(tree.resolve("unpacked"))));
    }

    @Test
    void uncommittedChangesAreMarked() throws Exception {
        commit("2026-12-30T12:00:00Z");
        String hash = recorded(tree).get(0);
        assertTrue(run("git", "rev-parse", "HEAD").startsWith(hash), hash);
        Files.writeString(tree.resolve("source"), "changed");
        run("git", "add", "source");
        assertEquals(hash + ".dirty", recorded(tree).get(0));
    }

    private void commit(String time) throws Exception {
        run("env", "GIT_COMMITTER_DATE=" + time, "git", "-c", "user.name=Test", "-c", "user.email=test@example.org",
                "commit", "-q", "--no-gpg-sign", "--allow-empty", "-m", "Change");
    }

    private List<String> recorded(Path sources) throws Exception {
        Path file = tree.resolve("target/commit");
        run(SCRIPT.toString(), sources.toString(), file.toString());
        return Files.readAllLines(file);
    }

    private String run(String... command) throws Exception {
        Shell.Outcome outcome = Shell.run(tree, Map.of(), List.of(command));
        assertEquals(0, outcome.code(), List.of(command) + ": " + outcome.output());
        return outcome.output().strip();
    }
}
