package io.matriarch.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a terminal of their own, whatever their streams are. */
class TerminalIT {

    private static final Path PROGRAM = Path.of(System.getProperty("matriarch.home", "packaging/target/matriarch"), "bin", "patronictl");

    /** What is run on the terminal: asks for a secret, and tells it and the next line of standard input. */
    public static void main(String[] arguments) {
        Terminal terminal = Terminal.system();
        String secret = terminal.askSecret("Password");
        terminal.line("got " + new StringBuilder(secret).reverse() + " and " + terminal.content("-") + (terminal.screen() ? " on a screen" : ""));
    }

    @Test
    void aPasswordIsTypedUnseenWhereverTheInputComesFrom(@TempDir Path directory) throws Exception {
        Path sql = Files.writeString(directory.resolve("sql"), "SELECT 1");
        String java = ProcessHandle.current().info().command().orElseThrow() + " -cp '" + System.getProperty("java.class.path") + "' " + TerminalIT.class.getName();
        Process process = new ProcessBuilder("script", "-qec", java + " <" + sql, "/dev/null").redirectErrorStream(true).start();
        String seen = until(process.getInputStream(), "Password: ");
        process.getOutputStream().write("hush\n".getBytes(StandardCharsets.US_ASCII));
        process.getOutputStream().flush();
        seen += until(process.getInputStream(), "on a screen");
        process.getOutputStream().close();
        assertTrue(process.waitFor(20, TimeUnit.SECONDS));
        assertTrue(seen.contains("got hsuh and SELECT 1 on a screen"), seen);
        assertFalse(seen.contains("hush"), seen);
    }

    @Test
    void controlCAbortsACommand() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            // a runner in the background may have the signal ignored
            Process process = new ProcessBuilder("env", "--default-signal=INT", PROGRAM.toString(), "-d", "etcd3://127.0.0.1:" + silent.getLocalPort(),
                    "list", "batman").start();
            silent.accept();
            new ProcessBuilder("kill", "-INT", String.valueOf(process.pid())).start().waitFor();
            assertTrue(process.waitFor(20, TimeUnit.SECONDS));
            assertEquals("\nAborted!\n", new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
            assertEquals(1, process.exitValue());
        }
    }

    @Test
    void theShellIsToldHowToCompleteWords() throws Exception {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", "PATH=" + PROGRAM.getParent() + ":$PATH; eval \"$(_PATRONICTL_COMPLETE=bash_source patronictl)\""
                + " && COMP_WORDS=(patronictl swi) COMP_CWORD=1 && $(complete -p patronictl | sed 's/.*-F \\([^ ]*\\).*/\\1/'); echo \"${COMPREPLY[*]}\"")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        Process process = shell.start();
        assertEquals("switchover\n", new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, process.waitFor());
    }

    private static String until(InputStream from, String end) throws IOException {
        StringBuilder seen = new StringBuilder();
        for (int next = from.read(); next >= 0; next = from.read()) {
            seen.append((char) next);
            if (seen.toString().endsWith(end)) {
                return seen.toString();
            }
        }
        throw new IOException("ended before '" + end + "': " + seen);
    }
}
