package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.architecture.CompatibilityPage;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The compatibility page tells of every verb and every option of it. */
class CommandsPageTest {

    /** Verbs that Patroni does not have; other pages tell of them. */
    private static final Set<String> OWN = Set.of("explain", "events", "doctor", "raft", "setup", "tls", "demo", "gameday", "bench", "migrate", "roll", "top",
            "node", "rotate", "backup", "restore", "operation", "slot", "upgrade", "site-switchover");

    @Test
    void everyVerbWithItsOptions() {
        CompatibilityPage page = new CompatibilityPage();
        CommandLine line = MatriarchCommand.commandLine();
        Set<String> verbs = new java.util.TreeSet<>(line.getSubcommands().keySet());
        verbs.removeAll(OWN);
        page.assertCovers("Commands", verbs);
        page.assertNothingInvented("Commands", verbs);
        for (String verb : verbs) {
            line.getSubcommands().get(verb).getCommandSpec().options().stream().filter(o -> !o.hidden() && !o.usageHelp())
                    .map(CommandLine.Model.OptionSpec::longestName)
                    .forEach(o -> assertTrue(page.note("Commands", verb).contains("`" + o + "`"), verb + " " + o));
        }
    }
}
