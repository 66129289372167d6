package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.HostConfiguration;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.SetupFiles;
import io.matriarch.tools.deploy.certificates.HostTls.Identity;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.Hosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gives a new node certificates for the ports on which a member has those of the cluster's directory. */
@Internal
public final class JoiningCertificates {

    private final Hosts hosts;
    private final ClusterDirectory directory;
    private final HostTls model;
    private final ClusterTls tls;

    public JoiningCertificates(Deployment deployment, ClusterNode member) {
        hosts = deployment.hosts();
        directory = deployment.directory();
        model = HostTls.read(deployment, member, deployment.cluster().view().config().document());
        tls = new ClusterTls(directory, List.of(model), false);
    }

    /** Returns whether {@link #install} writes this file of the member. */
    public boolean provides(Path path) {
        return !tls.issuing(model.trustFiles().getOrDefault(path, Set.of())).isEmpty() || tls.renewed(model).stream()
                .anyMatch(identity -> identity.certificate().equals(path) || identity.keys().contains(path));
    }

    /** Refuses if a member would reject the new node's certificates. */
    public void requireTrust(List<ClusterNode> members) {
        List<ClusterNode> lacking = !tls.extendedTrust(model).isEmpty() ? List.of(model.node())
                : members.stream().filter(node -> TrustChange.isPending(directory, node)).toList();
        if (!lacking.isEmpty()) {
            throw new CtlError("the CAs in " + directory.path() + " are not trusted yet by " + Deployment.names(lacking)
                    + ", which would reject a new node. Remove a node that is lost; otherwise run: "
                    + ClusterDirectory.creatingCommand(directory.path()));
        }
    }

    /** Returns what clients need before they can connect to the new node. */
    public Optional<String> warning() {
        return tls.movingTo(Authority.MEMBERS).isEmpty() ? Optional.empty()
                : Optional.of("A new node has certificates of the new CA. " + TrustChange.clientAdvice(directory));
    }

    /** Issues the node's certificates, unless an earlier attempt has. */
    public void issue(ClusterNode added) {
        boolean servesClients = !added.isWitness()
                && tls.issuing(EnumSet.allOf(TlsUse.class)).contains(Authority.MEMBERS);
        boolean isIssued = Files.exists(directory.file(added)) && has(added, Authority.PEERS)
                && (!servesClients || has(added, Authority.MEMBERS));
        if (!isIssued && servesClients) {
            directory.issueBoth(added, directory.proxyNames(model.node()), SetupFiles.DAYS);
        } else if (!isIssued) {
            directory.issuePeer(added, SetupFiles.DAYS);
        }
        directory.deleteFile(added, TrustChange.PENDING);
    }

    private boolean has(ClusterNode node, Authority authority) {
        return Files.exists(directory.file(node, authority.keyName()));
    }

    /**
     * Writes the files that the node's configuration names, after its subdirectory has been sent.
     *
     * @param site the directory with the node's files; another than the member's for a standby site
     */
    public void install(ClusterDirectory site, ClusterNode added) {
        HostConfiguration copy = HostConfiguration.ofCopy(site, added);
        Map<String, String> inherited = added.isWitness() ? Map.of() : model.configuration().environment();
        HostTls host = new HostTls(added, new HostConfiguration(copy.text(), copy.additions(), inherited),
                model.dynamic(), List.of());
        Set<TlsUse> provided = EnumSet.of(TlsUse.RAFT);
        tls.renewed(model).forEach(identity -> provided.addAll(identity.uses()));
        host.install(hosts, site, host.identities().stream()
                .filter(identity -> provided.containsAll(identity.uses()) && !isSent(added, identity)).toList());
        host.trustFiles().forEach((path, uses) -> {
            if (!tls.issuing(uses).isEmpty()) {
                installTrust(site, host, path, uses);
            }
        });
    }

    private static boolean isSent(ClusterNode node, Identity identity) {
        Path place = Path.of(node.configDirectory());
        return identity.certificate().equals(place.resolve(identity.authority().certificateName()))
                && identity.keys().equals(Set.of(place.resolve(identity.authority().keyName())));
    }

    private void installTrust(ClusterDirectory site, HostTls host, Path path, Set<TlsUse> uses) {
        List<X509Certificate> trusted = new ArrayList<>();
        tls.issuing(uses).forEach(authority -> trusted.addAll(authority.all(site)));
        for (TlsUse use : uses) {
            boolean isOfOtherGroup = use == TlsUse.RAFT && !site.path().equals(directory.path());
            for (String key : use.trustSettings()) {
                if (!isOfOtherGroup && host.path(key).equals(Optional.of(path))) {
                    model.path(key).ifPresent(file -> trusted.addAll(model.certificates(file)));
                }
            }
        }
        String text = PemText.with("", trusted);
        Path sent = site.file(host.node(), path.getFileName().toString());
        boolean isSent = path.getParent().equals(Path.of(host.node().configDirectory())) && Files.exists(sent)
                && ClusterDirectory.read(sent).equals(text);
        if (!isSent) {
            hosts.replace(host.node(), List.of(host.replacement(path, text, false)),
                    "these certificates to " + path + ":\n" + text);
        }
    }
}
