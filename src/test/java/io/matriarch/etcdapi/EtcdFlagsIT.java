package io.matriarch.etcdapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.tls.TestCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What etcd's flags ask for is done by the process that gets them. */
class EtcdFlagsIT {

    private static final String FULL = "etcdserver: mvcc: database space exceeded";
    private static final String PAGE = "b".repeat(4096);

    @TempDir
    private Path directory;

    @Test
    @Timeout(120)
    void refusesWhoIsRevokedAndWhatIsTooMuch() throws Exception {
        TestCertificates certificates = TestCertificates.in(directory);
        KeyFiles own = certificates.local("server", "m1");
        KeyFiles other = certificates.local("other", "other");
        Path list = certificates.revoke("revoked.pem", other);
        HostPort client = FreeAddresses.address();
        HostPort metrics = FreeAddresses.address();
        String peer = "https://" + FreeAddresses.address();
        // as in the background of a script, where SIGINT is ignored
        Process process = new ProcessBuilder("sh", "-c", "trap '' INT; exec \"$@\"", "sh", EtcdProcessIT.PROGRAM, "etcd", "--name=m1",
                "--data-dir=data", "--listen-client-urls=https://" + client,
                "--advertise-client-urls=https://" + client, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer, "--cert-file=server.crt", "--key-file=server.key", "--trusted-ca-file=ca.crt",
                "--client-crl-file=revoked.pem", "--peer-auto-tls", "--quota-backend-bytes=53248", "--listen-metrics-urls=http://" + metrics)
                .directory(directory.toFile()).redirectErrorStream(true).start();
        try {
            EtcdProcessIT.awaitReady(process);
            Etcdctl plain = Etcdctl.at("https://" + client).with("--cacert=" + certificates.ca());
            Etcdctl etcdctl = plain.with("--cert=" + own.certificate(), "--key=" + own.key());
            assertTrue(plain.with("--cert=" + other.certificate(), "--key=" + other.key(), "--command-timeout=1s").run("put", "a", "1").code() != 0);
            Etcdctl.Output last = etcdctl.run("put", "key", PAGE);
            for (int puts = 1; last.code() == 0 && puts < 20; puts++) {
                last = etcdctl.run("put", "key", PAGE);
            }
            assertEquals(FULL, last.refused().trim());
            assertEquals("{\"health\":\"false\"}", new JsonClient("http://" + metrics).get("/health").body());
            String revision = etcdctl.run("get", "key", "-w", "json").ok().replaceAll("(?s).*\"revision\":(\\d+).*", "$1");
            etcdctl.run("compaction", revision).ok();
            etcdctl.run("defrag").ok();
            assertEquals(FULL, etcdctl.run("put", "a", "1").refused().trim());
            assertTrue(etcdctl.run("alarm", "disarm").ok().contains("alarm:NOSPACE"));
            assertEquals("OK\n", etcdctl.run("put", "a", "1").ok());
            certificates.revoke(list.getFileName().toString(), own, other);
            assertTrue(etcdctl.with("--command-timeout=1s").run("put", "a", "2").code() != 0);
            TestCertificates.run("kill", "-INT", Long.toString(process.pid()));
            assertTrue(process.waitFor(20, TimeUnit.SECONDS), "SIGINT ends it");
            assertEquals(0, process.exitValue());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Beside those there are more, of later versions. */
    @Test
    void knowsEveryFlagOfTheInstalledEtcd() throws Exception {
        List<String> theirs = flags(TestCertificates.run("etcd", "--help"));
        List<String> ours = flags(TestCertificates.run(EtcdProcessIT.PROGRAM, "etcd", "--help"));
        assertTrue(theirs.size() > 50, theirs::toString);
        assertEquals(List.of(), theirs.stream().filter(flag -> !ours.contains(flag)).toList());
    }

    private static List<String> flags(String help) {
        return Pattern.compile("(?m)^  --([a-z0-9-]+) ['0-9]").matcher(help).results().map(found -> found.group(1)).toList();
    }
}
