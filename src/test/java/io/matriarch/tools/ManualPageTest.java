package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The page for {@code man} says how a command ends. */
class ManualPageTest {

    private final CommandLine root = MatriarchCommand.commandLine();

    @Test
    void everyPageHasExitCodes() {
        ManualPage.withSubcommands(root).forEach(command -> assertTrue(new ManualPage(command).text().contains(".SH EXIT STATUS\n.TP\n.B 0\n"),
                command.getCommandSpec().qualifiedName()));
        assertTrue(page("list").contains(".B 2\nUsage error."));
    }

    @Test
    void theCodesOfACommandWinOverThoseOfAll() {
        String explain = page("explain");
        assertTrue(explain.contains(".B 2\nthere is no primary"), explain);
        assertFalse(explain.contains("Usage error."), explain);
    }

    private String page(String command) {
        return new ManualPage(root.getSubcommands().get(command)).text();
    }
}
