package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.CtlConfig;
import io.matriarch.config.HostPort;
import io.matriarch.harness.Part;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlContext;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.HttpMemberApi;
import io.matriarch.tools.cli.MemberAnswers;
import io.matriarch.tools.cli.MemberApi;
import io.matriarch.tools.cli.Pause;
import io.matriarch.tools.cli.PortState;
import io.matriarch.tools.cli.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandTimeoutTest {

    private final CommandTimeout timeout = new CommandTimeout(progress -> { });
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Duration now = Duration.ZERO;

    /** Reads from a store that answers after some seconds. */
    private String read(int seconds, PortState... ports) {
        List<HostPort> addresses = List.of(new HostPort("a", 1), new HostPort("b", 2), new HostPort("c", 3));
        StoreWait wait = new StoreWait(addresses, "Start them", timeout, () -> now.toNanos(),
                address -> CompletableFuture.completedFuture(ports[address.port() - 1]));
        return wait.until(time -> {
            now = now.plus(time);
            return now.toSeconds() < seconds ? Optional.empty() : Optional.of("answer");
        });
    }

    @Test
    void aSlowStoreIsAwaited() {
        assertEquals("answer", read(20, PortState.OPEN, PortState.OPEN, PortState.UNREACHABLE));
    }

    @Test
    void aDeadMajorityIsNotAwaitedUnlessTheOptionIsGiven() {
        PortState[] ports = {PortState.OPEN, PortState.REFUSED, PortState.UNREACHABLE};
        String error = assertThrows(CtlError.class, () -> read(40, ports)).getMessage();
        assertTrue(error.matches(".* within 5 s; a:1 accepts .*; b:2 refuses .*; c:3 is unreachable.*"), error);
        timeout.set("1min");
        assertEquals("answer", read(40, ports));
    }

    @Test
    @Tag(Part.LONG)
    void aSilentStoreGivesProgressAndNoWordOfAFirewall(@TempDir Path dir) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(dir.resolve("ctl.yml"),
                    "scope: main\nraft: {partner_addrs: ['127.0.0.1:" + silent.getLocalPort() + "']}\n");
            Terminal terminal = new Terminal(new PrintWriter(out), new PrintWriter(err),
                    new BufferedReader(Reader.nullReader()), false);
            String[] words = {"--timeout", "7", "-c", file.toString(), "list", "--format", "json"};
            CtlContext context = SystemContext.create(terminal, Map.of());
            assertEquals(1, MatriarchCommand.commandLine(context, words).execute(words));
        }
        assertEquals("", out.toString());
        assertTrue(err.toString().matches("(?s)Waiting for the store.*accepts connections.*--timeout.*"),
                err::toString);
        assertFalse(err.toString().contains("firewall"), err::toString);
    }

    @Test
    @Tag(Part.LONG)
    void aSilentMemberIsCalledSlow() throws IOException {
        timeout.set("1");
        MemberApi api = new HttpMemberApi(new CtlConfig(Optional.empty(), false), false, timeout);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            for (String scheme : List.of("http", "https")) {
                String url = scheme + "://127.0.0.1:" + silent.getLocalPort();
                IOException error = assertThrows(IOException.class, () -> api.send("GET", url, "patroni", Map.of()));
                assertTrue(error.getMessage().contains("accepts connections, but did not answer"), error::toString);
            }
        }
    }

    @Test
    void lateMembersAreAwaitedButNotAFrozenOne() {
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        MemberAnswers asked = new MemberAnswers(new FakeWorld().view(), (method, url, path, body) -> {
            Pause.millis(900);
            if (url.contains("//c")) {
                thawed.join();
            }
            return new MemberApi.Reply(200, "late");
        }, "patroni");
        assertEquals("{a=late, b=late}", asked.patiently(Duration.ofMillis(600), timeout).toString());
        thawed.complete(null);
    }

    @Test
    void theOptionMayFollowACommandThatHasNoneOfItsOwn() {
        FakeWorld world = new FakeWorld();
        assertEquals(0, world.run("", "list", "--timeout", "2min"), world::err);
        assertEquals(world.run("", "raft", "status"), world.run("", "raft", "status", "--timeout", "9"), world::err);
        assertEquals(0, world.run("", "--timeout", "9", "restart", "batman", "b", "--force", "--timeout", "77"));
        assertTrue(world.requests.toString().contains("timeout=77"), world.requests::toString);
        assertEquals(2, world.run("", "list", "--timeout", "0"));
        assertTrue(world.err().contains("'0' is not a time"), world::err);
    }
}
