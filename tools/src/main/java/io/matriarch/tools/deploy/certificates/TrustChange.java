package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.HostPort;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.certificates.HostTls.Identity;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.HostFile;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Makes the nodes trust the directory's CAs in addition to the old ones, and ends the trust in those later. */
record TrustChange(Deployment deployment, ClusterTls tls, TlsProbe probe) {

    /** Exists in a node's subdirectory until the node is known to have loaded the directory's CAs. */
    static final String PENDING = ".trust-pending";
    /** Agents check their files every five seconds. No port shows what they have loaded as REST clients. */
    private static final Duration RELOAD = Duration.ofSeconds(7);

    static boolean isPending(ClusterDirectory directory, ClusterNode node) {
        return Files.exists(directory.file(node, PENDING));
    }

    static String clientAdvice(ClusterDirectory directory) {
        return "Clients that verify the nodes' certificates need " + Authority.MEMBERS.file(directory) + ", which has"
                + " the new CA and the old one: applications with sslmode=verify-ca or verify-full, HAProxy with"
                + " ca-file, PgBouncer, routers, monitoring and other sites.";
    }

    boolean changesFiles() {
        return tls.hosts().stream().anyMatch(host -> !tls.extendedTrust(host).isEmpty());
    }

    /** Records the old CAs in the directory, before the certificates that identify them are replaced. */
    private void recordOldAuthorities() {
        for (Authority authority : Authority.values()) {
            authority.setFormer(tls.directory(), tls.retiredBy(authority));
            authority.edit(tls.directory(), text -> PemText.with(text, tls.replacedBy(authority)));
        }
    }

    /** @param members all nodes, including those that could not be read and so remain pending */
    void begin(List<ClusterNode> members) {
        ClusterDirectory directory = tls.directory();
        tls.requireExtensible();
        if (changesFiles()) {
            members.forEach(node -> ClusterDirectory.write(directory.file(node, PENDING), ""));
        }
        recordOldAuthorities();
        List<HostTls> pending = tls.hosts().stream().filter(host -> isPending(directory, host.node())).toList();
        if (pending.isEmpty()) {
            return;
        }
        pending.forEach(host -> write(host, tls.extendedTrust(host)));
        awaitReload();
        for (HostTls host : pending) {
            for (Identity identity : tls.renewed(host)) {
                awaitTrust(host, identity, TlsUse.RAFT);
                awaitTrust(host, identity, TlsUse.REST);
            }
            directory.deleteFile(host.node(), PENDING);
        }
    }

    /** Removes the old CAs. Every node must serve its new certificates. */
    void end() {
        ClusterDirectory directory = tls.directory();
        awaitReload();
        for (HostTls planned : tls.hosts()) {
            HostTls host = planned.withFiles(deployment.hosts());
            write(host, tls.reducedTrust(host));
        }
        for (Authority authority : Authority.values()) {
            authority.edit(directory, text -> PemText.without(text, tls.retiredBy(authority)));
            authority.setFormer(directory, List.of());
        }
    }

    private void write(HostTls host, List<HostFile> files) {
        deployment.hosts().replace(host.node(), files, "the CA files of " + tls.directory().path() + " to " + files);
    }

    private void awaitReload() {
        deployment.waiting().atMost(RELOAD, () -> Optional.of("the agents are loading the files"));
    }

    private void awaitTrust(HostTls host, Identity identity, TlsUse use) {
        Optional<HostPort> address = host.address(use);
        boolean hasCaFile = host.path(use.trustSettings().get(0)).isPresent();
        if (!identity.uses().contains(use) || address.isEmpty() || !hasCaFile) {
            return;
        }
        ClusterDirectory directory = tls.directory();
        List<X509Certificate> needed = tls.issuing(Set.of(use)).stream().map(ca -> ca.current(directory)).toList();
        deployment.waiting().until(Deployment.logAdvice(host.node()),
                () -> probe.accepts(use, address.get(), needed));
    }
}
