package io.matriarch.tools.deploy.certificates;

import io.matriarch.cluster.SiteChange;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.certificates.HostTls.Identity;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.Hosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which certificates of a cluster its directory renews, and which CAs each CA file needs. Changes nothing.
 *
 * @param replacesForeign whether the operator has asked to replace the certificates of their own CA
 */
record ClusterTls(ClusterDirectory directory, List<HostTls> hosts, boolean replacesForeign) {

    /** A file with more CAs is taken for the operating system's, which other programs trust, too. */
    private static final int MOST_PRIVATE_CAS = 20;

    /** Returns the certificates of a machine that the directory's CAs issue from now on. */
    List<Identity> renewed(HostTls host) {
        return host.identities().stream().filter(identity -> isRenewed(host, identity)).toList();
    }

    List<Identity> kept(HostTls host) {
        return host.identities().stream().filter(identity -> !isRenewed(host, identity)).toList();
    }

    private boolean isRenewed(HostTls host, Identity identity) {
        if (identity.authority() == Authority.PEERS) {
            return true;
        }
        if (identity.chain().isEmpty()) {
            Path ofSetup = Path.of(host.node().configDirectory(), Authority.MEMBERS.certificateName());
            boolean wasIssued = Files.exists(directory.file(host.node(), Authority.MEMBERS.certificateName()));
            return identity.certificate().equals(ofSetup) || (wasIssued && !isOnlyForPostgres(identity));
        }
        if (identity.isOfMatriarch() || isCurrent(identity)) {
            return true;
        }
        return replacesForeign && !isOnlyForPostgres(identity);
    }

    private static boolean isOnlyForPostgres(Identity identity) {
        return identity.uses().equals(Set.of(TlsUse.POSTGRESQL));
    }

    /** Returns false if the certificate is known to be of another CA than the directory's. */
    boolean isCurrent(Identity identity) {
        return identity.chain().isEmpty()
                || PemText.isIssuer(identity.authority().current(directory), identity.chain().get(0));
    }

    private Stream<Identity> allRenewed() {
        return hosts.stream().flatMap(host -> renewed(host).stream());
    }

    /** Returns the certificates whose issuer changes to this CA. */
    List<Identity> movingTo(Authority authority) {
        return allRenewed().filter(identity -> identity.authority() == authority && !isCurrent(identity)).toList();
    }

    /** Returns the trusted CAs that this one replaces. */
    Set<X509Certificate> replacedBy(Authority authority) {
        List<X509Certificate> trusted = new ArrayList<>();
        hosts.forEach(host -> host.trustFiles().keySet().forEach(file -> trusted.addAll(host.certificates(file))));
        Stream.of(Authority.values()).forEach(own -> trusted.removeAll(List.of(own.current(directory))));
        return PemText.issuers(chains(movingTo(authority).stream()), trusted);
    }

    /** Returns the replaced CAs to remove. The operator's own, or one of two sites, may have users unknown here. */
    List<X509Certificate> retiredBy(Authority authority) {
        // The dynamic configuration is empty if the store did not respond.
        boolean mayHaveOtherSite = hosts.stream().map(HostTls::dynamic).anyMatch(config -> config.isEmpty()
                || config.get(SiteChange.OTHER_SITE) != null || config.get("standby_cluster") != null);
        if (authority == Authority.MEMBERS && mayHaveOtherSite) {
            return List.of();
        }
        return Stream.concat(authority.former(directory).stream(), replacedBy(authority).stream())
                .filter(ca -> name(ca).startsWith("CN=" + ClusterCertificates.AUTHORITY_NAME)).toList();
    }

    private static String name(X509Certificate ca) {
        return ca.getSubjectX500Principal().getName();
    }

    /** Names the CAs that the nodes trust beside the directory's, in their files as they are now. */
    List<String> otherTrust(Hosts machines) {
        List<X509Certificate> own = Stream.of(Authority.values()).map(ca -> ca.current(directory)).toList();
        return remarks(planned -> {
            HostTls host = planned.withFiles(machines);
            List<String> found = new ArrayList<>();
            host.trustFiles().forEach((path, uses) -> {
                List<String> others = host.certificates(path).stream().filter(ca -> !PemText.contains(own, ca))
                        .map(ClusterTls::name).toList();
                if (!issuing(uses).isEmpty() && !others.isEmpty() && others.size() <= MOST_PRIVATE_CAS) {
                    found.add(path + " still trusts " + String.join(" and ", others)
                            + ". Delete each CA that no server, client or other site needs from it, and from"
                            + " ca.crt and raft-ca.crt in " + directory.path() + ".");
                }
            });
            return found;
        });
    }

    /** Returns the CAs that issue the certificates of these uses. A new peer's is always of the peers' CA. */
    Set<Authority> issuing(Set<TlsUse> uses) {
        Set<Authority> found = EnumSet.noneOf(Authority.class);
        if (uses.contains(TlsUse.RAFT)) {
            found.add(Authority.PEERS);
        }
        allRenewed().filter(identity -> serves(identity, uses)).forEach(identity -> found.add(identity.authority()));
        return found;
    }

    /** Returns the new versions of the CA files that lack a CA of the directory. */
    List<HostFile> extendedTrust(HostTls host) {
        List<HostFile> changed = new ArrayList<>();
        host.trustFiles().forEach((path, uses) -> {
            if (host.file(path).isPresent()) {
                List<X509Certificate> needed = issuing(uses).stream().map(ca -> ca.current(directory)).toList();
                addIfChanged(changed, host, path, PemText.with(host.text(path), needed));
            }
        });
        return changed;
    }

    /** Returns the new versions of the CA files with a replaced CA that no kept certificate needs. */
    List<HostFile> reducedTrust(HostTls host) {
        List<HostFile> changed = new ArrayList<>();
        host.trustFiles().forEach((path, uses) -> {
            List<X509Certificate> former = new ArrayList<>();
            issuing(uses).forEach(authority -> former.addAll(retiredBy(authority)));
            Set<TlsUse> verified = EnumSet.copyOf(uses);
            if (host.path("postgresql.parameters.ssl_ca_file").equals(Optional.of(path))) {
                verified.add(TlsUse.POSTGRESQL);
            }
            boolean knowsPostgres = host.identities().stream().anyMatch(id -> id.uses().contains(TlsUse.POSTGRESQL));
            if (verified.contains(TlsUse.POSTGRESQL) && !knowsPostgres) {
                return;
            }
            Stream<Identity> staying = hosts.stream().flatMap(other -> kept(other).stream());
            former.removeAll(PemText.issuers(chains(staying.filter(kept -> serves(kept, verified))), former));
            addIfChanged(changed, host, path, PemText.without(host.text(path), former));
        });
        return changed;
    }

    private static void addIfChanged(List<HostFile> changed, HostTls host, Path path, String text) {
        if (!text.equals(host.text(path))) {
            changed.add(host.replacement(path, text, false));
        }
    }

    private static boolean serves(Identity identity, Set<TlsUse> uses) {
        return identity.uses().stream().anyMatch(uses::contains);
    }

    private static List<X509Certificate> chains(Stream<Identity> identities) {
        return identities.flatMap(identity -> identity.chain().stream()).toList();
    }

    void requireExtensible() {
        hosts.forEach(host -> extendedTrust(host).forEach(file -> requireExtensible(host, file.path())));
    }

    /** Refuses to add a CA to a file that is not the cluster's own list of CAs. */
    static void requireExtensible(HostTls host, Path file) {
        boolean isCertificate = host.identities().stream().anyMatch(id -> id.certificate().equals(file));
        if (isCertificate || host.certificates(file).size() > MOST_PRIVATE_CAS) {
            throw refusal(host, file + " is " + (isCertificate ? "also a certfile" : "the system's CA file")
                    + ", so no CA is added to it. Name a copy of it as cafile, cacert or sslrootcert");
        }
    }

    /** Refuses a directory whose CAs the nodes have replaced with those of another directory. */
    void requireTrusted() {
        ClusterTls own = new ClusterTls(directory, hosts, false);
        boolean usesOtherDirectory = allRenewed().anyMatch(id -> id.isOfMatriarch() && !isCurrent(id));
        for (HostTls host : hosts) {
            if (usesOtherDirectory && !own.extendedTrust(host).isEmpty()) {
                throw new CtlError(host.node().name() + " does not trust the CAs in " + directory.path() + ", which"
                        + " may be outdated. Name the current directory with --dir. To change to these CAs, first run: "
                        + ClusterDirectory.creatingCommand(directory.path()));
            }
        }
    }

    /** Refuses a renewal after which the agents could not connect to each other or to PostgreSQL. */
    void requireRenewable(Hosts machines) {
        boolean restMoves = movingTo(Authority.MEMBERS).stream().anyMatch(id -> id.uses().contains(TlsUse.REST));
        for (HostTls host : hosts) {
            boolean hasCaFile = host.trustFiles().values().stream().anyMatch(uses -> uses.contains(TlsUse.REST));
            if (restMoves && !host.node().isWitness() && !hasCaFile) {
                throw refusal(host, "there is no CA file for the REST APIs. Set restapi.cafile to their present CA");
            }
            for (Identity identity : renewed(host)) {
                requireUnshared(machines, host, identity);
            }
            boolean logsInByCertificate = TlsUse.ofLogins("sslcert").stream().anyMatch(k -> host.path(k).isPresent());
            Optional<Path> clientCas = host.path("postgresql.parameters.ssl_ca_file");
            boolean isEdited = clientCas.isPresent() && issuing(host.trustFiles().getOrDefault(clientCas.get(),
                    Set.of())).stream().anyMatch(authority -> !movingTo(authority).isEmpty());
            if (logsInByCertificate && isEdited) {
                throw refusal(host, "the agents' sslcert needs the old CA in " + clientCas.get()
                        + ". Name a copy of that file as ssl_ca_file");
            }
        }
    }

    private void requireUnshared(Hosts machines, HostTls host, Identity identity) {
        for (Identity other : host.identities()) {
            boolean getsSameKey = other.authority() == identity.authority() && isRenewed(host, other);
            if (!getsSameKey && other.keys().stream().anyMatch(identity.keys()::contains)) {
                throw refusal(host, identity.certificate() + " and " + other.certificate()
                        + " share a key file. Give each its own copy as keyfile");
            }
            boolean mayBeLinked = !isRenewed(host, other) && other.chain().equals(identity.chain());
            if (mayBeLinked && machines.isSameFile(host.node(), identity.certificate(), other.certificate())) {
                throw refusal(host, identity.certificate() + " and " + other.certificate() + " are the same file, but"
                        + " only the first is renewed. Replace the links to the certificate and its key with copies");
            }
        }
        for (String key : TlsUse.ofLogins("sslcert")) {
            if (!isCurrent(identity) && host.path(key).equals(Optional.of(identity.certificate()))) {
                throw refusal(host, identity.certificate() + " is also " + key + ". Give that login its own copy");
            }
        }
    }

    private static CtlError refusal(HostTls host, String causeAndFix) {
        return new CtlError(host.node().name() + ": " + causeAndFix + ", and restart " + host.node().unit());
    }

    private List<String> remarks(Function<HostTls, List<String>> about) {
        Map<String, List<ClusterNode>> remarks = new LinkedHashMap<>();
        for (HostTls host : hosts) {
            about.apply(host)
                    .forEach(text -> remarks.computeIfAbsent(text, any -> new ArrayList<>()).add(host.node()));
        }
        return remarks.entrySet().stream()
                .map(remark -> "On " + Deployment.names(remark.getValue()) + ", " + remark.getKey()).toList();
    }

    /** Says which ports get no certificate from the directory, and why. */
    List<String> exceptions() {
        return remarks(this::exceptions);
    }

    private List<String> exceptions(HostTls host) {
        List<String> remarks = new ArrayList<>();
        Set<TlsUse> absent = EnumSet.copyOf(TlsUse.of(host.node()));
        host.identities().forEach(identity -> absent.removeAll(identity.uses()));
        for (TlsUse use : List.of(TlsUse.RAFT, TlsUse.REST)) {
            if (absent.contains(use)) {
                remarks.add(use.label() + " has no TLS. A rotation does not turn it on; see \"Enable TLS\" in"
                        + " security.md.");
            }
        }
        if (absent.contains(TlsUse.POSTGRESQL)) {
            remarks.add("postgresql.parameters has no absolute ssl_cert_file and ssl_key_file, so a rotation leaves"
                    + " PostgreSQL's TLS as it is.");
        }
        for (Identity identity : kept(host)) {
            boolean isReplaceable = !isOnlyForPostgres(identity) && !identity.chain().isEmpty();
            remarks.add(identity.certificate() + " (" + identity.purpose() + ") was issued by " + identity.issuer()
                    + ", so a rotation keeps it. Renew it yourself"
                    + (isReplaceable ? ", or run matriarch rotate certificates --replace-foreign." : "."));
        }
        return remarks;
    }
}
