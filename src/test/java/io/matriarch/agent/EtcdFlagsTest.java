package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.CertificateRules;
import io.matriarch.config.ClientCheck;
import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerCheck;
import io.matriarch.config.PeerTls;
import io.matriarch.config.ServerTls;
import io.matriarch.config.TlsTerms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdFlagsTest {

    private static final Path NOWHERE = Path.of("/nonexistent");

    @TempDir
    private Path directory;

    private static EtcdFlags flags(String... arguments) throws StartupException {
        return EtcdFlags.parse(List.of(arguments), Map.of());
    }

    @Test
    void takesFlagsInBothFormsSwitchesAndVariables() throws Exception {
        EtcdFlags flags = EtcdFlags.parse(List.of("--name", "m1", "--client-cert-auth", "-data-dir=d", "--snapshot-count", "100"),
                Map.of("ETCD_NAME", "other", "ETCD_LISTEN_CLIENT_URLS", "http://10.0.0.1:2379,http://etcd_1:2379", "ETCD_VERSION", "v3",
                        "ETCD_WAL_DIR", "w", "ETCD_PORT", "tcp://10.0.0.9:2379"));
        assertEquals("m1", flags.text("name"));
        assertEquals(Optional.of(Path.of("d").toAbsolutePath()), flags.file("data-dir"));
        assertTrue(flags.isOn("client-cert-auth"));
        assertEquals(List.of(new HostPort("10.0.0.1", 2379), new HostPort("etcd_1", 2379)),
                flags.urls("listen-client-urls").stream().map(EtcdUrl::address).toList());
        assertEquals(100, flags.number("snapshot-count"));
        assertEquals(List.of("unrecognized environment variable ETCD_PORT", "--wal-dir has no meaning here: the Raft log is stored in --data-dir"), flags.remarks());
    }

    @Test
    void aFileStandsForAllFlags() throws Exception {
        Path file = Files.writeString(directory.resolve("etcd.yml"), "name: m1\nquota-backend-bytes: 1000\nlog-outputs: [stderr, stdout]\nodd: 1\n"
                + "client-transport-security:\n  cert-file: c\n  client-cert-auth: true\npeer-transport-security:\n  trusted-ca-file: p\n");
        EtcdFlags flags = EtcdFlags.parse(List.of("--config-file", file.toString(), "--name=ignored"), Map.of("ETCD_DATA_DIR", "ignored"));
        assertEquals("m1", flags.text("name"));
        assertEquals("", flags.text("data-dir"));
        assertEquals(1000, flags.number("quota-backend-bytes"));
        assertEquals(List.of("stderr", "stdout"), flags.words("log-outputs"));
        assertTrue(flags.isOn("client-cert-auth"));
        assertEquals("p", flags.text("peer-trusted-ca-file"));
        assertEquals(List.of(file + ": odd is not an etcd flag"), flags.remarks());
    }

    @ParameterizedTest
    @CsvSource({"--nonsense,flag provided but not defined: -nonsense", "--name,flag needs an argument: -name",
        "--snapshot-count=x,invalid value \"x\" for flag -snapshot-count: parse error", "--client-cert-auth=maybe,invalid value \"maybe\"",
        "--initial-cluster-state=old,invalid value \"old\"", "--listen-client-urls=10.0.0.1:2379,expected URLs"})
    void wordsThatEtcdDoesNotKnowAreBadUsage(String argument, String sentence) {
        UsageException e = assertThrows(UsageException.class, () -> flags(argument));
        assertTrue(e.getMessage().contains(sentence), e::getMessage);
    }

    @ParameterizedTest
    @CsvSource({"word,'''word'' is not a valid flag'", "--discovery=http://d,--discovery is not available here: list the members", "--proxy=on,--proxy is not available"})
    void refusesWhatWouldBeAnotherClusterThanWasAskedFor(String argument, String sentence) {
        StartupException e = assertThrows(StartupException.class, () -> flags(argument));
        assertTrue(e.getMessage().startsWith(sentence), e::getMessage);
    }

    @Test
    void tlsIsAskedForByTheUrls() throws Exception {
        EtcdTls tls = new EtcdTls(flags("--listen-client-urls=https://10.0.0.1:2379", "--cert-file", "/c", "--key-file", "/k",
                "--client-cert-auth", "--trusted-ca-file=/ca", "--initial-advertise-peer-urls=https://10.0.0.1:2380",
                "--peer-cert-file=/pc", "--peer-key-file=/pk", "--peer-trusted-ca-file=/pca", "--peer-client-cert-auth"), NOWHERE);
        assertEquals(new ServerTls(files("/c", "/k"), Optional.of(Path.of("/ca")), ClientCheck.REQUIRED), tls.clients().orElseThrow());
        assertEquals(new PeerTls(files("/pc", "/pk"), Path.of("/pca"), List.of()), tls.peers().orElseThrow());
        assertEquals(Optional.empty(), new EtcdTls(flags("--cert-file=/c", "--key-file=/k"), NOWHERE).clients());
    }

    @Test
    void certificatesMustFulfilWhatIsAskedFor() throws Exception {
        EtcdTls tls = new EtcdTls(flags("--client-crl-file=/r", "--client-cert-allowed-hostname=a.example", "--initial-advertise-peer-urls=https://h:1",
                "--peer-cert-file=/c", "--peer-key-file=/k", "--peer-trusted-ca-file=/ca", "--peer-crl-file=/pr", "--peer-cert-allowed-cn=m",
                "--tls-min-version=TLS1.3", "--cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_RSA_WITH_RC4_128_SHA"), NOWHERE);
        assertEquals(new CertificateRules(Optional.of(Path.of("/r")), List.of(), List.of("a.example")), tls.clientRules());
        TlsTerms terms = new TlsTerms(List.of("TLSv1.3"), List.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"));
        assertEquals(new PeerTls(files("/c", "/k"), Path.of("/ca"), List.of(), PeerCheck.AUTHORITY,
                new CertificateRules(Optional.of(Path.of("/pr")), List.of("m"), List.of()), terms), tls.peers().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({"--listen-client-urls=https://h:1,--cert-file and --key-file are needed",
        "--initial-advertise-peer-urls=https://h:1 --peer-cert-file=/c --peer-key-file=/k,--peer-trusted-ca-file is needed",
        "--cipher-suites=FOO,--cipher-suites: unexpected TLS cipher suite \"FOO\"", "--tls-max-version=TLS1.4,unexpected TLS version",
        "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2,unexpected TLS version",
        "--cipher-suites=TLS_RSA_WITH_RC4_128_SHA,--cipher-suites: Java offers none"})
    void tlsNeedsWhatCanBeUsed(String arguments, String sentence) throws Exception {
        EtcdTls tls = new EtcdTls(flags(arguments.split(" ")), NOWHERE);
        StartupException e = assertThrows(StartupException.class, () -> {
            tls.clients();
            tls.peers();
            tls.terms();
        });
        assertTrue(e.getMessage().startsWith(sentence), e::getMessage);
    }

    private static KeyFiles files(String certificate, String key) {
        return new KeyFiles(Path.of(certificate), Path.of(key), Optional.empty());
    }
}
