package io.matriarch.tools.deploy.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.platform.Instance;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tls.CertificateAuthority.Use;
import io.matriarch.tls.CertificateNames;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tools.cli.AbortedError;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.cli.Waiting.Pending;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.deploy.hosts.FileHosts;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code setup --from-cluster} and what follows it, on machines with the layout of {@code tls init}. */
class DirectoryRecoveryIT implements TlsProbe {

    private static final String TLS = "/etc/matriarch/tls/";
    private static final String FILE = "/etc/matriarch/matriarch.yml";
    private static final List<String> NAMES = List.of("a", "b", "c");

    @TempDir
    private static Path issued;
    @TempDir
    private Path temporary;
    private final AtomicLong nanos = new AtomicLong();
    private FakeDeployment cluster;
    private FileHosts hosts;
    private Path path;

    @BeforeAll
    static void issue() throws Exception {
        ClusterCertificates.create(issued).node("any", List.of("db.example.org"), 1);
    }

    @BeforeEach
    void install() throws IOException {
        cluster = new FakeDeployment(temporary.resolve("unused"));
        hosts = new FileHosts(temporary);
        path = temporary.resolve("cluster");
        for (String name : NAMES) {
            hosts.put(host(name), FILE, cluster.files.get(name).replace("/etc/matriarch/", TLS));
            for (String file : List.of("raft.crt", "raft.key", "raft-ca.crt", "node.crt", "node.key", "ca.crt")) {
                hosts.put(host(name), TLS + file, Files.readString(issued.resolve("any").resolve(file)));
            }
        }
    }

    private static String host(String name) {
        return FakeDeployment.node(name).hosts().get(0);
    }

    private Waiting waiting() {
        return new Waiting(cluster.terminal(), nanos::get, () -> nanos.addAndGet(1_000_000_000));
    }

    private Deployment deployment() {
        return new Deployment(new ClusterDirectory(path), hosts, cluster, waiting());
    }

    private void recover(Node... down) {
        new DirectoryRecovery(path, hosts, cluster, waiting(), this).plan(Instance.PLAIN, List.of(down), List.of())
                .run(cluster.terminal(), false, Optional.empty());
    }

    private void rotate(boolean replacesForeign, boolean confirms) {
        var request = new CertificateRotation.Request(List.of(), 2, replacesForeign, false);
        new CertificateRotation(deployment(), this, request).plan(Instant.EPOCH, question -> confirms)
                .run(cluster.terminal(), false, Optional.empty());
    }

    private List<X509Certificate> certificates(String name, String file) {
        return PemText.certificates(ClusterDirectory.read(hosts.path(host(name), TLS + file)));
    }

    private void assertMutualTrust(List<String> names) {
        for (String one : names) {
            for (String other : names) {
                assertFalse(PemText.issuers(certificates(one, "node.crt"), certificates(other, "ca.crt")).isEmpty());
                assertFalse(
                        PemText.issuers(certificates(one, "raft.crt"), certificates(other, "raft-ca.crt")).isEmpty());
            }
        }
    }

    private void assertOnlyTheDirectoryIsTrusted() {
        ClusterDirectory directory = new ClusterDirectory(path);
        for (String name : NAMES) {
            assertEquals(List.of(Authority.PEERS.current(directory)), certificates(name, "raft-ca.crt"));
            assertEquals(List.of(Authority.MEMBERS.current(directory)), certificates(name, "ca.crt"));
        }
        assertMutualTrust(NAMES);
    }

    private void assertPrinted(String text) {
        assertTrue(cluster.out.toString().contains(text), cluster.out.toString());
    }

    private static void assertRefused(String text, Runnable command) {
        String message = assertThrows(CtlError.class, command::run).getMessage();
        assertTrue(message.contains(text), message);
    }

    @Override
    public Optional<Pending> serves(TlsUse use, HostPort address, KeyFiles expected, Path authority) {
        assertEquals(ClusterDirectory.read(expected.key()),
                ClusterDirectory.read(hosts.path(address.host(), TLS + expected.key().getFileName())));
        return Optional.empty();
    }

    @Override
    public Optional<Pending> accepts(TlsUse use, HostPort address, List<X509Certificate> authorities) {
        Path file = hosts.path(address.host(), TLS + (use == TlsUse.RAFT ? "raft-ca.crt" : "ca.crt"));
        assertTrue(PemText.certificates(ClusterDirectory.read(file)).containsAll(authorities));
        return Optional.empty();
    }

    @Test
    void lostCasAreReplacedWhileAllNodesTrustEachOther() {
        assertRefused("matriarch setup --from-cluster", this::deployment);
        hosts.invariant = () -> assertMutualTrust(NAMES);
        recover();
        assertPrinted("HAProxy");
        ClusterDirectory directory = new ClusterDirectory(path);
        assertEquals(2, Authority.MEMBERS.all(directory).size());
        for (String file : List.of("ca.crt", "raft-ca.crt")) { // later versions read these files
            assertEquals(ClusterDirectory.read(issued.resolve(file)),
                    ClusterDirectory.read(path.resolve("former-" + file)));
        }

        ClusterNode model = directory.nodes().get(0);
        ClusterNode added = model.peer(FakeDeployment.node("d"), Kind.VOTER);
        JoiningCertificates joining = new JoiningCertificates(deployment(), model);
        joining.requireTrust(directory.nodes());
        joining.issue(added);
        ClusterDirectory.write(directory.file(added), ClusterDirectory.read(directory.file(model))
                .replace(model.host(), added.host()));
        joining.install(directory, added);
        assertMutualTrust(List.of("a", "d"));
        assertTrue(joining.warning().isPresent());

        assertThrows(AbortedError.class, () -> rotate(false, false));
        assertEquals(certificates("a", "node.crt"), certificates("b", "node.crt"));
        hosts.down.add(host("c"));
        assertRefused("c: no route", () -> rotate(false, true));
        hosts.down.clear();
        rotate(false, true);
        assertOnlyTheDirectoryIsTrusted();
        assertEquals(1, Authority.MEMBERS.all(directory).size());
        assertTrue(CertificateNames.hosts(certificates("b", "node.crt").get(0)).contains("db.example.org"));
    }

    @Test
    void theCasOfTlsInitAreKept() throws IOException {
        Files.createDirectory(path);
        for (String file : List.of("ca.crt", "ca.key", "raft-ca.crt", "raft-ca.key")) {
            Files.copy(issued.resolve(file), path.resolve(file));
        }
        assertRefused("setup --from-cluster", () -> rotate(false, false));
        recover();
        rotate(false, false);
        assertOnlyTheDirectoryIsTrusted();
        assertNotEquals(certificates("a", "raft.crt"), certificates("b", "raft.crt"));
    }

    @Test
    void aNodeThatWasDownBlocksNewCertificatesUnlessItIsReplaced() {
        hosts.down.add(host("c"));
        assertRefused("no route", () -> recover(FakeDeployment.node("c")));
        cluster.dead.add("c");
        assertRefused("--node NAME=10.0.0.3", this::recover);
        assertFalse(Files.exists(path));
        recover(FakeDeployment.node("c"));
        List<ClusterNode> nodes = deployment().members(cluster.group());
        JoiningCertificates joining = new JoiningCertificates(deployment(), nodes.get(0));
        joining.requireTrust(nodes.subList(0, 2));
        assertRefused("not trusted yet by c", () -> joining.requireTrust(nodes));
        assertRefused("Bring back c", () -> rotate(false, true));
        hosts.down.clear();
        recover();
        joining.requireTrust(nodes);
        assertEquals(2, certificates("c", "raft-ca.crt").size());
    }

    @Test
    void foreignCertificatesAreReplacedOnlyOnRequest() throws Exception {
        TestCertificates company = TestCertificates.in(Files.createDirectory(temporary.resolve("company")));
        KeyFiles own = company.issue("node", "node", List.of("*.example.org"), Use.MEMBER);
        for (String name : NAMES) {
            hosts.put(host(name), TLS + "node.crt", Files.readString(own.certificate()));
            hosts.put(host(name), TLS + "node.key", Files.readString(own.key()));
            hosts.put(host(name), TLS + "ca.crt", Files.readString(company.ca()));
        }
        hosts.invariant = () -> assertMutualTrust(NAMES);
        recover();
        rotate(false, false);
        assertPrinted("--replace-foreign");
        assertEquals(-1, Files.mismatch(own.certificate(), hosts.path(host("b"), TLS + "node.crt")));
        assertEquals(-1, Files.mismatch(company.ca(), hosts.path(host("b"), TLS + "ca.crt")));
        rotate(true, true);
        assertTrue(PemText.isIssuer(Authority.MEMBERS.current(new ClusterDirectory(path)),
                certificates("b", "node.crt").get(0)));
        assertTrue(certificates("b", "ca.crt").contains(ClusterDirectory.certificate(company.ca())));
        assertPrinted("ca.crt still trusts");
    }

    private KeyFiles installForeign(String stem) throws Exception {
        TestCertificates company = TestCertificates.in(Files.createDirectory(temporary.resolve("company")));
        KeyFiles own = company.issue("node", "node", List.of("*.example.org"), Use.MEMBER);
        hosts.put(host("a"), TLS + stem + ".crt", Files.readString(own.certificate()));
        hosts.put(host("a"), TLS + stem + ".key", Files.readString(own.key()));
        return own;
    }

    @Test
    void aForeignKeySurvivesTwoRotations() throws Exception {
        KeyFiles own = installForeign("raft");
        recover();
        rotate(false, true);
        rotate(false, true);
        assertEquals(-1, Files.mismatch(own.key(), hosts.path(host("a"), TLS + "raft.key.before-matriarch")));
    }

    @Test
    void aKeptCertificateMustNotBeALinkToARenewedOne() throws Exception {
        installForeign("raft");
        Path link = hosts.path(host("a"), TLS + "node.crt");
        Files.delete(link);
        Files.createSymbolicLink(link, Path.of("raft.crt"));
        recover();
        assertRefused("are the same file", () -> rotate(false, true));
    }

    @Test
    void anOutdatedDirectoryDoesNotBringItsCasBack() {
        recover();
        rotate(false, true);
        Path outdated = path;
        path = temporary.resolve("newer");
        recover();
        rotate(false, true);
        path = outdated;
        assertRefused("may be outdated", () -> rotate(false, true));
        assertEquals(1, certificates("a", "raft-ca.crt").size());
    }

    @Test
    void aCaThatTheOperatorAddedIsKeptAndReported() {
        recover();
        rotate(false, true);
        ClusterDirectory directory = new ClusterDirectory(path);
        Authority.MEMBERS.edit(directory, text -> text + ClusterDirectory.read(issued.resolve("ca.crt")));
        hosts.put(host("a"), TLS + "ca.crt", ClusterDirectory.read(Authority.MEMBERS.file(directory)));
        rotate(false, false);
        assertEquals(2, certificates("a", "ca.crt").size());
        assertPrinted("On a, " + TLS + "ca.crt still trusts");
    }

    @Test
    void theOldCaStaysWhileTheDynamicConfigurationIsUnknown() {
        recover();
        cluster.config = Map.of();
        rotate(false, true);
        assertEquals(2, certificates("a", "ca.crt").size());
    }

    @Test
    void twoSitesKeepTheirOldCaAndCanShareOneAgain() throws IOException {
        cluster.config = Map.of("other_site", Map.of("host", "elsewhere"));
        recover();
        rotate(false, true);
        assertEquals(2, certificates("a", "ca.crt").size());
        assertEquals(1, certificates("a", "raft-ca.crt").size());
        for (String file : List.of("ca.crt", "ca.key")) {
            Files.write(path.resolve(file), Files.readAllBytes(issued.resolve(file)));
        }
        hosts.invariant = () -> assertMutualTrust(NAMES);
        recover();
        rotate(false, true);
        assertTrue(ClusterCertificates.areOfTwoSites(path, issued));
        assertTrue(PemText.isIssuer(ClusterDirectory.certificate(issued.resolve("ca.crt")),
                certificates("a", "node.crt").get(0)));
    }

    @Test
    void theSystemsCaFileIsRefusedBeforeTheFirstStep() throws IOException {
        hosts.put(host("a"), TLS + "raft-ca.crt", Files.readString(issued.resolve("raft-ca.crt")).repeat(21));
        assertRefused("the system's CA file", this::recover);
        assertFalse(Files.exists(path));
    }

    @Test
    void aClusterWithoutTlsWithAListenerAndAWitness() {
        for (String name : NAMES) {
            String plain = cluster.files.get(name).replaceAll("(?m)^.*(/etc/matriarch/|verify_client|ssl:).*\\n", "");
            hosts.put(host(name), FILE, plain);
        }
        hosts.put(host("c"), "/etc/matriarch/conf.d/role.yml", "raft: {role: listener}");
        hosts.put(host("d"), "/etc/matriarch/witness.yml",
                "raft: {data_dir: /raft, self_addr: '10.0.0.4:2380', partner_addrs: ['10.0.0.1:2380']}");
        cluster.peers.putAll(Map.of("c", GroupStatus.Part.LISTENER, "d", GroupStatus.Part.VOTER));
        hosts.invariant = () -> {
            throw new AssertionError("a machine was changed");
        };
        recover();
        assertEquals(List.of(Kind.VOTER, Kind.VOTER, Kind.LISTENER, Kind.WITNESS),
                deployment().members(cluster.group()).stream().map(ClusterNode::kind).toList());
        rotate(false, false);
        assertPrinted("On a, b, c, witness-10.0.0.4, Raft has no TLS");
        assertPrinted("Renew nothing");
    }

    @Test
    void aDirectoryWithOtherFilesIsRefused() {
        path = temporary;
        assertRefused("contains files, but not the CA keys", this::recover);
    }

    @Test
    void aKeyWithoutItsCertificateIsNotInstalled() throws IOException {
        String user = System.getProperty("user.name");
        Path key = Files.writeString(temporary.resolve("key"), "old");
        List<HostFile> files = List.of(HostFile.of(key, "600", user, "new"),
                HostFile.of(temporary.resolve("certificate"), "644", user, "new"));
        for (String rest : List.of("", "\n", "bm")) {
            assertThrows(CtlError.class, () -> ShellHosts.local(HostFile.replacing(files), "bmV3\n" + rest));
            assertEquals("old", Files.readString(key));
        }
    }
}
