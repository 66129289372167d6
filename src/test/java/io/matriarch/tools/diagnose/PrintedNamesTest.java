package io.matriarch.tools.diagnose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.doctor.Check;
import io.matriarch.doctor.Finding;
import io.matriarch.doctor.Severity;
import io.matriarch.doctor.Words;
import io.matriarch.tools.cli.MemberTable;
import io.matriarch.tools.cli.OutputFormat;
import io.matriarch.tools.cli.PythonJson;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.YamlText;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A name adds no row or column, steers no terminal, and stays one word of a printed command. */
class PrintedNamesTest {

    private static final String NAME = "a\tb\nc\033[2J\u009b'\\$x";
    private static final String ESCAPED = "a\\tb\\nc\\u001b[2J\\u009b'\\$x";

    private static String printed(Consumer<Terminal> output) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        output.accept(new Terminal(writer, writer, new BufferedReader(Reader.nullReader()), true));
        return text.toString();
    }

    @Test
    void aFindingStaysInItsLine() {
        Finding finding = new Finding(Check.XID_AGE, Severity.WARNING, Optional.empty(), NAME, NAME);
        DiagnosisText text = DiagnosisText.withoutStore("main", List.of(finding), Map.of(), Optional.empty());
        assertTrue(text.render(OutputFormat.TSV).endsWith("\t\t" + ESCAPED + "\t" + ESCAPED + "\n"));
        assertTrue(text.render(OutputFormat.PRETTY).contains("\n  " + ESCAPED + "\n  " + ESCAPED + "\n"));
        assertTrue(text.render(OutputFormat.JSON).contains(PythonJson.write(NAME)));
    }

    @Test
    void aMemberStaysInItsRow() {
        Map<String, Object> cluster = Map.of("members", List.of(Map.of("name", "a", "problem", NAME)));
        for (OutputFormat format : List.of(OutputFormat.TSV, OutputFormat.PRETTY)) {
            assertTrue(new MemberTable("main", "1", cluster, format, false).render().endsWith(ESCAPED + "\n"));
        }
    }

    @Test
    void theTerminalObeysOnlyTheCommand() {
        assertEquals("\\u001b[2J\\r.\t\n", printed(terminal -> terminal.line("\033[2J\r.\t")));
        assertEquals("\\u0007\n", printed(terminal -> terminal.warning("\007")));
        assertTrue(printed(Terminal::clear).startsWith("\033[2J"));
    }

    @Test
    void jsonAndYamlPassUnchanged() {
        for (char c = 0; c < 256; c++) {
            List<String> values = List.of("a" + c + "b", "a" + c + "\nb");
            String documents = PythonJson.write(values) + YamlText.block(values);
            assertEquals(documents, printed(terminal -> terminal.print(documents)));
        }
    }

    @Test
    void aShellReadsAPrintedWordAsTheName() throws Exception {
        String command = printed(terminal -> terminal.line("printf %s " + Words.shell(NAME)));
        assertEquals(1, command.lines().count());
        Process shell = new ProcessBuilder("bash", "-c", command).start();
        assertEquals(NAME, new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, shell.waitFor());
    }
}
