package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.HostPort;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.HostConfiguration;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.Hosts;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The certificates and CA files that one machine uses, according to its configuration.
 *
 * @param dynamic the dynamic configuration, which may name PostgreSQL's files
 * @param files   those that could be read
 */
record HostTls(ClusterNode node, HostConfiguration configuration, Map<String, Object> dynamic, List<HostFile> files) {

    private static final String OWNER = "postgres:postgres";

    /**
     * A certificate file.
     *
     * @param keys  the files with its private key, which may include the certificate file
     * @param chain empty if the file could not be read
     */
    record Identity(Path certificate, Set<Path> keys, Set<TlsUse> uses, List<X509Certificate> chain) {

        Authority authority() {
            return uses.equals(Set.of(TlsUse.RAFT)) ? Authority.PEERS : Authority.MEMBERS;
        }

        String issuer() {
            return chain.isEmpty() ? "an unknown CA" : chain.get(0).getIssuerX500Principal().getName();
        }

        boolean isOfMatriarch() {
            return issuer().startsWith("CN=" + ClusterCertificates.AUTHORITY_NAME);
        }

        String purpose() {
            return uses.stream().map(TlsUse::label).collect(Collectors.joining(", "));
        }
    }

    /** Uses the directory's copy of the configuration if the operator runs the commands for the machine. */
    static HostTls read(Deployment deployment, ClusterNode node, Map<String, Object> dynamic) {
        HostConfiguration configuration = HostConfiguration.read(deployment.hosts(), node)
                .orElseGet(() -> HostConfiguration.ofCopy(deployment.directory(), node));
        return new HostTls(node, configuration, dynamic, List.of()).withFiles(deployment.hosts());
    }

    /** Reads the files as they are now. */
    HostTls withFiles(Hosts hosts) {
        Set<Path> paths = new TreeSet<>(trustFiles().keySet());
        for (Identity identity : identities()) {
            paths.add(identity.certificate());
            paths.addAll(identity.keys());
        }
        return new HostTls(node, configuration, dynamic, hosts.read(node, paths.stream().map(Path::toString).toList()));
    }

    List<Identity> identities() {
        Map<Path, Identity> found = new LinkedHashMap<>();
        for (TlsUse use : TlsUse.of(node)) {
            Optional<Path> certificate = path(use.certificateSetting());
            Optional<Path> key = path(use.keySetting());
            boolean keyIsInDataDirectory = use == TlsUse.POSTGRESQL && key.isEmpty();
            if (certificate.isPresent() && !keyIsInDataDirectory) {
                Identity identity = found.computeIfAbsent(certificate.get(),
                        file -> new Identity(file, new TreeSet<>(), EnumSet.noneOf(TlsUse.class), certificates(file)));
                identity.keys().add(key.orElse(certificate.get()));
                identity.uses().add(use);
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns the CA files, each with the uses whose certificates it verifies. */
    Map<Path, Set<TlsUse>> trustFiles() {
        Map<Path, Set<TlsUse>> found = new TreeMap<>();
        for (TlsUse use : TlsUse.of(node)) {
            for (String key : use.trustSettings()) {
                path(key).ifPresent(file -> found.computeIfAbsent(file, any -> EnumSet.noneOf(TlsUse.class)).add(use));
            }
        }
        return found;
    }

    Optional<String> setting(String key) {
        Optional<String> local = configuration.get(key);
        boolean mayBeDynamic = local.isEmpty() && key.startsWith("postgresql.parameters.");
        return mayBeDynamic ? HostConfiguration.find(dynamic, key) : local;
    }

    boolean isOn(String key) {
        return setting(key).orElse("").matches("(?i)on|true|yes|1");
    }

    /** Returns empty for a relative path of PostgreSQL, which lies in the data directory and is cloned with it. */
    Optional<Path> path(String key) {
        Optional<String> value = setting(key);
        if (value.isPresent() && value.get().startsWith("/")) {
            return Optional.of(Path.of(value.get()).normalize());
        }
        if (value.isPresent() && !key.startsWith("postgresql.")) {
            throw new CtlError(node.name() + ": " + key + " is the relative path " + value.get()
                    + ", so the file cannot be located. Write its absolute path in " + node.file());
        }
        return Optional.empty();
    }

    /** Returns where other machines get the certificate of a use, if they do. */
    Optional<HostPort> address(TlsUse use) {
        return switch (use) {
            case RAFT -> Optional.of(node.raft());
            case REST -> address("restapi", ClusterNode.REST_PORT);
            case POSTGRESQL -> isOn("postgresql.parameters.ssl") ? address("postgresql", ClusterNode.POSTGRES_PORT)
                    : Optional.empty();
            case CTL, ETCD -> Optional.empty();
        };
    }

    private Optional<HostPort> address(String section, int defaultPort) {
        return setting(section + ".connect_address").map(address -> HostPort.parse(address, defaultPort));
    }

    Optional<HostFile> file(Path path) {
        return files.stream().filter(file -> file.path().equals(path)).findFirst();
    }

    String text(Path path) {
        return file(path).map(HostFile::text).orElse("");
    }

    List<X509Certificate> certificates(Path path) {
        try {
            return PemText.certificates(text(path));
        } catch (CtlError e) {
            throw new CtlError(node.name() + ": " + path + ": " + e.getMessage());
        }
    }

    /** Returns a file with a new text. An existing one keeps its mode and owner. */
    HostFile replacement(Path path, String text, boolean isSecret) {
        Optional<HostFile> present = file(path);
        if (present.isPresent()) {
            return HostFile.of(path, present.get().mode(), present.get().owner(), text);
        }
        return HostFile.of(path, isSecret ? "600" : "644", OWNER, text);
    }

    /** Puts the keys and certificates that the directory has for this machine where its configuration names them. */
    void install(Hosts hosts, ClusterDirectory directory, List<Identity> identities) {
        Map<Path, List<Path>> sources = new LinkedHashMap<>();
        Set<Path> keys = new TreeSet<>();
        for (Identity identity : identities) {
            sources.computeIfAbsent(identity.certificate(), any -> new ArrayList<>())
                    .add(directory.file(node, identity.authority().certificateName()));
            for (Path key : identity.keys()) {
                if (keys.add(key)) {
                    sources.computeIfAbsent(key, any -> new ArrayList<>())
                            .add(directory.file(node, identity.authority().keyName()));
                }
            }
        }
        List<HostFile> replacements = new ArrayList<>();
        List<String> instructions = new ArrayList<>();
        sources.forEach((target, parts) -> {
            String text = parts.stream().map(ClusterDirectory::read).collect(Collectors.joining());
            replacements.add(replacement(target, text, keys.contains(target)));
            instructions.add(parts.stream().map(Path::toString).collect(Collectors.joining(" and ")) + " to " + target);
        });
        hosts.replace(node, replacements, String.join("\n", instructions));
    }
}
