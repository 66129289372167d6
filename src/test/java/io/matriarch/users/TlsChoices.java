package io.matriarch.users;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Certificates between the peers and on the REST API, made by the program itself. */
public final class TlsChoices {

    private TlsChoices() {
    }

    static List<Choice> all() {
        return List.of(
                Choice.late("TLS between peers", 15, (plan, chance) -> betweenPeers(plan)),
                Choice.late("TLS on the REST API", 15, (plan, chance) -> onRestApi(plan)));
    }

    public static void betweenPeers(ClusterPlan plan) {
        certificates(plan);
        files(plan, "raft", "raft", "raft-ca.crt");
    }

    public static void onRestApi(ClusterPlan plan) {
        certificates(plan);
        files(plan, "restapi", "node", "ca.crt");
        files(plan, "ctl", "node", "ca.crt");
        plan.restAuthority = plan.dir.resolve("tls/ca.crt");
    }

    private static void files(ClusterPlan plan, String section, String name, String authority) {
        for (MemberPlan member : plan.members) {
            Path own = plan.dir.resolve("tls").resolve("n" + (member.index + 1));
            member.set(own.resolve(name + ".crt").toString(), section, "certfile");
            member.set(own.resolve(name + ".key").toString(), section, "keyfile");
            member.set(own.resolve(authority).toString(), section, section.equals("ctl") ? "cacert" : "cafile");
        }
    }

    private static void certificates(ClusterPlan plan) {
        plan.preparations.add(() -> {
            Path tls = plan.dir.resolve("tls");
            if (!Files.exists(tls)) {
                List<String> command = new ArrayList<>(plan.prefix);
                command.addAll(List.of(PlayedMember.home() + "/bin/matriarch", "tls", "init", "--dir", tls.toString()));
                plan.members.forEach(member -> command.addAll(List.of("--node", "n" + (member.index + 1) + "=" + member.host)));
                String said = Processes.run(command);
                if (!said.startsWith("0 ")) {
                    throw new Complaint("tls init", said);
                }
            }
        });
    }

    /** A client that believes the plan's own authority. */
    public static HttpClient.Builder trusting(Path authority) {
        try (InputStream in = Files.newInputStream(authority)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return HttpClient.newBuilder().sslContext(context);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
