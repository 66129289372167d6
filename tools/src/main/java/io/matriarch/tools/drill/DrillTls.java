package io.matriarch.tools.drill;

import io.matriarch.config.Internal;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.ChainTrust;
import io.matriarch.tls.TlsException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;

/** TLS for nodes on the loopback interface that have not started: on the REST API, and mutual TLS for the store. */
@Internal
public final class DrillTls {

    private static final int DAYS = 365;

    private final Path rest;
    private final Path store;
    /** Patroni ends a body by closing the TLS session, which Java's client does not notice with TLS 1.3. */
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .sslContext(ChainTrust.anonymous()).sslParameters(new SSLParameters(null, new String[] {"TLSv1.2"}))
            .build();

    /** Creates the certificates, which all nodes share, in an existing directory. */
    public DrillTls(Path dir) {
        rest = issue(dir, "rest");
        store = issue(dir, "store");
    }

    private static Path issue(Path dir, String name) {
        try {
            CertificateAuthority.create(dir.resolve(name + "-ca.crt"), dir.resolve(name + "-ca.key"), name + " CA",
                    DAYS).issue(dir.resolve(name), name, List.of("127.0.0.1"), CertificateAuthority.Use.MEMBER, DAYS);
            ServerAccount account = ServerAccount.choose();
            for (String ending : List.of("-ca.crt", ".crt", ".key")) {
                account.give(dir.resolve(name + ending));
            }
            return dir.resolve(name);
        } catch (TlsException | IOException e) {
            throw new DrillException("cannot create certificates in " + dir + ": " + e.getMessage(), e);
        }
    }

    /** Configures a node of Matriarch. */
    public void secure(LocalAgent node) {
        secureRest(node);
        YamlSettings.edit(node, settings -> addFiles(settings, "raft", store, "certfile", "keyfile", "cafile"));
    }

    /** Configures a node of Patroni and its etcd member. */
    public void secureWithEtcd(LocalAgent node) {
        secureRest(node);
        YamlSettings.edit(node, settings ->
                addFiles(settings.add("etcd3.protocol", "https"), "etcd3", store, "cert", "key", "cacert"));
        Path file = node.site().dir().resolve("etcd.yml");
        YamlSettings etcd = YamlSettings.read(file);
        for (String urls : List.of("listen-client-urls", "advertise-client-urls", "listen-peer-urls",
                "initial-advertise-peer-urls", "initial-cluster")) {
            etcd.change(urls, etcd.get(urls).replace("http://", "https://"));
        }
        for (String section : List.of("client-transport-security", "peer-transport-security")) {
            etcd.add(section, Map.of("client-cert-auth", true));
            addFiles(etcd, section, store, "cert-file", "key-file", "trusted-ca-file");
        }
        etcd.write(file);
    }

    private void secureRest(LocalAgent node) {
        YamlSettings.edit(node, settings -> {
            addFiles(settings, "restapi", rest, "certfile", "keyfile", "cafile");
            addFiles(settings.add("ctl", Map.of()), "ctl", rest, "certfile", "keyfile", "cacert");
        });
        node.rest().useTls(client);
    }

    private static void addFiles(YamlSettings settings, String section, Path stem, String certificate, String key,
            String authority) {
        settings.add(section + "." + certificate, stem + ".crt").add(section + "." + key, stem + ".key")
                .add(section + "." + authority, stem + "-ca.crt");
    }
}
