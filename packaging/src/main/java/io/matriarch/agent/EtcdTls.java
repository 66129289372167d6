package io.matriarch.agent;

import io.matriarch.config.CertificateRules;
import io.matriarch.config.ClientCheck;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerCheck;
import io.matriarch.config.PeerTls;
import io.matriarch.config.ServerTls;
import io.matriarch.config.TlsTerms;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS as etcd's flags ask for it: by {@code https} in the URLs to listen on, with the files of the other flags. */
final class EtcdTls {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdTls.class);
    private static final int DAYS = 365;

    private final EtcdFlags flags;
    private final Path data;

    /** @param data where certificates are kept that are made here */
    EtcdTls(EtcdFlags flags, Path data) {
        this.flags = flags;
        this.data = data;
    }

    /** For clients. As with etcd, naming an authority means that clients must have a certificate of it. */
    Optional<ServerTls> clients() throws StartupException {
        Optional<Path> authority = flags.file("trusted-ca-file");
        boolean checked = authority.isPresent() || flags.isOn("client-cert-auth");
        List<EtcdUrl> urls = clientUrls(flags);
        Optional<KeyFiles> own = own("", "auto-tls", urls);
        if (checked && urls.stream().anyMatch(url -> !url.secure())) {
            LOG.warn("Clients are asked for certificates, but not where the URLs begin with http://");
        }
        return own.map(files -> new ServerTls(files, authority, checked ? ClientCheck.REQUIRED : ClientCheck.NONE));
    }

    /** All URLs that are served with the certificate for clients. */
    static List<EtcdUrl> clientUrls(EtcdFlags flags) {
        List<EtcdUrl> urls = new ArrayList<>(flags.urls("listen-client-urls"));
        urls.addAll(flags.urls("listen-client-http-urls"));
        urls.addAll(flags.urls("listen-metrics-urls"));
        return urls;
    }

    /** What clients' certificates have to fulfil. */
    CertificateRules clientRules() {
        return new CertificateRules(flags.file("client-crl-file"), List.of(), flags.words("client-cert-allowed-hostname"));
    }

    /** The same for clients and members. */
    TlsTerms terms() throws StartupException {
        List<String> newestFirst = List.of("TLS1.3", "TLS1.2");
        String least = flags.text("tls-min-version");
        String most = flags.text("tls-max-version");
        int first = most.isEmpty() ? 0 : newestFirst.indexOf(most);
        int last = least.isEmpty() ? newestFirst.size() - 1 : newestFirst.indexOf(least);
        if (first < 0 || last < first) {
            throw new StartupException("unexpected TLS version: --tls-min-version=" + least + " --tls-max-version=" + most
                    + "; there are TLS1.2 and TLS1.3");
        }
        return new TlsTerms(newestFirst.subList(first, last + 1).stream().map(version -> version.replace("TLS", "TLSv")).toList(),
                CipherSuites.of(flags.words("cipher-suites")));
    }

    /** Between members: always with certificates on both sides, which name the hosts of the URLs unless other names are asked for. */
    Optional<PeerTls> peers() throws StartupException {
        List<String> names = flags.words("peer-cert-allowed-cn");
        List<String> hosts = flags.words("peer-cert-allowed-hostname");
        Optional<KeyFiles> own = own("peer-", "peer-auto-tls", flags.urls("initial-advertise-peer-urls"));
        if (own.isEmpty()) {
            return Optional.empty();
        }
        if (!names.isEmpty() && !hosts.isEmpty()) {
            throw new StartupException("--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive");
        }
        CertificateRules rules = new CertificateRules(flags.file("peer-crl-file"), names, hosts);
        Optional<Path> authority = flags.file("peer-trusted-ca-file");
        boolean made = flags.file("peer-cert-file").isEmpty();
        if (authority.isEmpty() && !made) {
            throw new StartupException("--peer-trusted-ca-file is needed: members authenticate each other with certificates from one CA");
        }
        boolean anyName = !names.isEmpty() || !hosts.isEmpty() || flags.isOn("experimental-peer-skip-client-san-verification")
                || flags.isOn("peer-skip-client-san-verification");
        PeerCheck check = made ? PeerCheck.NOBODY : anyName ? PeerCheck.AUTHORITY : PeerCheck.MEMBER;
        return Optional.of(new PeerTls(own.get(), made ? own.get().certificate() : authority.get(), List.of(), check, rules, terms()));
    }

    private Optional<KeyFiles> own(String prefix, String auto, List<EtcdUrl> urls) throws StartupException {
        Optional<Path> certificate = flags.file(prefix + "cert-file");
        Optional<Path> key = flags.file(prefix + "key-file");
        if (urls.stream().noneMatch(EtcdUrl::secure)) {
            if (certificate.isPresent() || flags.isOn(auto)) {
                LOG.warn("--{} is ignored, since the URLs begin with http://", certificate.isPresent() ? prefix + "cert-file" : auto);
            }
            return Optional.empty();
        }
        if (certificate.isEmpty() && key.isEmpty() && flags.isOn(auto)) {
            return Optional.of(made(data.resolve("fixtures").resolve(prefix.isEmpty() ? "client" : "peer"), urls));
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            throw new StartupException("--" + prefix + "cert-file and --" + prefix + "key-file are needed for URLs with https://");
        }
        return Optional.of(new KeyFiles(certificate.get(), key.get(), Optional.empty()));
    }

    /** One that this member makes for itself, and keeps until it ends. */
    private KeyFiles made(Path directory, List<EtcdUrl> urls) throws StartupException {
        KeyFiles files = new KeyFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"), Optional.empty());
        try {
            if (!Files.exists(files.certificate()) || !isGood(files)) {
                Files.createDirectories(directory);
                CertificateAuthority.selfSigned(files.certificate(), files.key(), "etcd",
                        urls.stream().map(url -> url.address().isWildcard() ? "localhost" : url.address().host()).toList(),
                        DAYS * (int) Math.max(1, flags.number("self-signed-cert-validity")));
            }
            return files;
        } catch (IOException | TlsException e) {
            throw new StartupException("no certificate could be created in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static boolean isGood(KeyFiles files) {
        try (TlsIdentity identity = TlsIdentity.open("etcd", Optional.of(files), Optional.empty())) {
            return identity.end().filter(Instant.now()::isBefore).isPresent();
        } catch (TlsException e) {
            LOG.warn("Creating a new certificate: {}", e.getMessage());
            return false;
        }
    }
}
