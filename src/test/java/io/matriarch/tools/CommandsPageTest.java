package io.matriarch.tools;

import io.matriarch.architecture.CompatibilityPage;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The compatibility page has every verb of patronictl. The generated command reference has the options. */
class CommandsPageTest {

    /** Verbs that Patroni does not have; other pages tell of them. */
    private static final Set<String> OWN = Set.of("explain", "events", "doctor", "report",
            "raft", "setup", "tls", "demo", "gameday", "bench", "migrate", "roll", "top",
            "node", "rotate", "backup", "restore", "operation", "slot", "upgrade", "site-switchover");

    @Test
    void everyVerb() {
        CompatibilityPage page = new CompatibilityPage();
        CommandLine line = MatriarchCommand.commandLine();
        Set<String> verbs = new java.util.TreeSet<>(line.getSubcommands().keySet());
        verbs.removeAll(OWN);
        page.assertCovers("Commands", verbs);
        page.assertNothingInvented("Commands", verbs);
    }
}
