package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ClientConfig;
import io.matriarch.config.CtlConfig;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerTls;
import io.matriarch.config.RaftConfig;
import io.matriarch.tools.cli.CtlContext;
import io.matriarch.tools.cli.MemberApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code explain} and {@code doctor} learn from the host of member c, on which they run. */
class ExplainOwnHostTest {

    /** A file system without free space. */
    private static final Path FULL = Path.of("/proc");
    private static final String EXPIRED = """
            -----BEGIN CERTIFICATE-----
            MIIBLjCB1aADAgECAghl81JuHHPFUzAKBggqhkjOPQQDAjAMMQowCAYDVQQDEwFh
            MB4XDTIwMDEwMTA0MTAxMFoXDTIwMDEwMjA0MTAxMFowDDEKMAgGA1UEAxMBYTBZ
            MBMGByqGSM49AgEGCCqGSM49AwEHA0IABBa/cfxdEg/EIVZPdt35A/Ks9dmIqBEK
            /tolP7eluB/QlrKwbEVd8vP0qifyNZ4yluTAXpYJPwpLj+TscxdGQqGjITAfMB0G
            A1UdDgQWBBTwJDNe1TwkqJ0NvN7XF3DOBZsVWDAKBggqhkjOPQQDAgNIADBFAiEA
            i/tYLGa2ZgdNWQZVEoW+6dsmifvYvuhnUQ/XbBNl2wgCIGyg3odY4Hg1uLxMlg3T
            v919iMcBYPA8mpIpACSAfirv
            -----END CERTIFICATE-----
            """;

    private final FakeWorld world = new FakeWorld();
    private Optional<RaftConfig> raft = Optional.empty();
    private Optional<EtcdConfig> etcd = Optional.empty();
    @TempDir
    private Path home;

    @BeforeEach
    void healthy() {
        world.allAnswer();
    }

    private void useRaft(Path directory, Optional<PeerTls> tls) {
        raft = Optional.of(new RaftConfig(directory, Optional.of(new HostPort("c", 2380)), Optional.empty(), List.of(),
                Duration.ofSeconds(3), "/service", tls));
    }

    private void expire() throws IOException {
        Path file = Files.writeString(home.resolve("raft.crt"), EXPIRED);
        useRaft(home, Optional.of(new PeerTls(new KeyFiles(file, file, Optional.empty()), file, List.of())));
    }

    private void assertPrints(String command, List<String> said, String... unsaid) {
        ClientConfig config = new ClientConfig(Optional.of("batman"), "/service", Optional.of(new HostPort("c", 8008)),
                new CtlConfig(Optional.empty(), false), raft, etcd);
        CtlContext usual = world.context("");
        CtlContext context = new CtlContext(usual.terminal(), usual.environment(), (file, variables) -> config,
                usual.store(), usual.api(), usual.clock(), usual.group(), usual.timeout());
        int start = world.out().length();
        String[] words = command.split(" ");
        MatriarchCommand.commandLine(context, words).execute(words);
        String out = world.out().substring(start).replaceAll("\\s+", " ");
        said.forEach(text -> assertTrue(out.contains(text), () -> text + " is missing in: " + out + world.err()));
        List.of(unsaid).forEach(text -> assertFalse(out.contains(text), () -> text + " is in: " + out));
    }

    @Test
    void anAgentThatHasExitedOverAFullDisk() {
        world.replies.put("c", new MemberApi.Reply(503, ""));
        useRaft(FULL, Optional.empty());
        assertPrints("explain", List.of("c: The disk of the Raft log has 0 bytes", "df -h /proc",
                "after that, start c if it is down"), "network");
        assertPrints("doctor", List.of("raft-space", "df -h /proc"));
        useRaft(home, Optional.empty());
        assertPrints("explain", List.of("the network, disk space and certificates; start c"), "df -h");
    }

    @Test
    void aFullDiskWhileNothingAnswers() {
        world.storeDown = true;
        world.apiDown = true;
        useRaft(FULL, Optional.empty());
        assertPrints("explain", List.of("df -h /proc", "after that, start each agent"), "network");
        assertPrints("explain -f json", List.of("df -h /proc"));
    }

    @Test
    void anExpiredRaftCertificateKeepsTheCommandFromTheStore() throws IOException {
        world.storeDown = true;
        expire();
        for (String command : List.of("explain", "explain -f json", "doctor")) {
            assertPrints(command, List.of("The certificate of raft on this host has expired",
                    "matriarch rotate certificates"));
        }
    }

    @Test
    void theDoctorKeepsTheCausesOfALostMajority() {
        world.majority = false;
        world.replies.put("b/doctor", new MemberApi.Reply(200, """
                {"facts": {"agent": {"certificates": [{"of": "raft", "file": "/tls/raft.crt", "ends": 1000}]},
                "disks": {"volumes": [{"holds": "the Raft log", "path": "/raft", "total": 90000000}]}}}"""));
        assertPrints("doctor", List.of("The certificate of raft has expired", "df -h /raft"));
    }

    @Test
    void theAdapterIsNotTakenForAnExternalEtcd() {
        etcd = Optional.of(new EtcdConfig("etcd3", List.of(new HostPort("a", 2379))));
        world.majority = false;
        world.replies.put("a/doctor", new MemberApi.Reply(200, "{\"facts\": {\"peer\": {}}}"));
        assertPrints("doctor", List.of("Raft"), "etcd members");
    }

    @Test
    void anExternalEtcdHasNoRaftGroupToCheck() {
        etcd = Optional.of(new EtcdConfig("etcd3", List.of(new HostPort("store", 2379))));
        List<String> check = List.of("a majority of the etcd members");
        world.majority = false;
        assertPrints("explain", check, "raft", "Raft");
        assertPrints("doctor", check, "Raft");
        world.leader = Optional.empty();
        assertPrints("explain", check, "raft", "Raft");
        world.replies.put("a", FakeWorld.replica(FakeWorld.POSITION, FakeWorld.POSITION, ""));
        assertPrints("explain", check, "raft", "Raft");
        world.apiDown = true;
        assertPrints("explain", check, "raft", "Raft");
        world.storeDown = true;
        assertPrints("explain", check, "raft", "Raft");
        assertPrints("explain -f json", check, "raft", "Raft");
    }
}
