package io.matriarch.tools.deploy;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import io.matriarch.tools.cli.Waiting.Pending;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.setup.ClusterFiles;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Plans the renewal of all nodes' keys and certificates. It does not depend on the store, which is unreachable once they have expired. */
final class CertificateRotation {

    private static final int TIMEOUT_MILLIS = 5000;
    private static final int SSL_REQUEST = 80877103;

    private enum Port { RAFT, REST, POSTGRESQL }

    private final Deployment deployment;
    private final ClusterDirectory directory;

    CertificateRotation(Deployment deployment) {
        this.deployment = deployment;
        directory = deployment.directory();
    }

    /** @param proxies names to add to those that the certificates have */
    Procedure plan(List<String> proxies, int days, Instant now) {
        Procedure procedure = new Procedure();
        for (String ca : List.of("ca.crt", "raft-ca.crt")) {
            Instant end = ClusterDirectory.certificate(directory.path().resolve(ca)).getNotAfter().toInstant();
            if (end.isBefore(now.plus(Duration.ofDays(days)))) {
                procedure.note("The CA " + ca + " expires at " + end + ", before the new certificates. This command does not renew it.");
            }
        }
        List<String> failures = new ArrayList<>();
        for (ClusterNode node : nodes(procedure)) {
            procedure.step("Install new certificates on " + node.name() + ", valid for " + days + " days, and wait until it serves them", () -> {
                try {
                    renew(node, proxies, days);
                } catch (CtlError e) {
                    // One unreachable machine must not let the certificates of the others expire.
                    failures.add(e.getMessage());
                }
            });
        }
        procedure.step("Check that every node has been renewed", () -> {
            if (!failures.isEmpty()) {
                throw new CtlError(String.join("\n", failures));
            }
        });
        procedure.followUp("Client certificates, such as those in " + directory.path().resolve("users") + ", are not renewed; use matriarch tls issue --user.");
        return procedure;
    }

    private List<ClusterNode> nodes(Procedure procedure) {
        GroupStatus group;
        try {
            group = deployment.cluster().group();
        } catch (CtlError e) {
            procedure.note("The Raft group does not respond, so all nodes in " + directory.path() + " are renewed.");
            return directory.nodes();
        }
        return group.formation() == GroupStatus.Formation.FORMED ? deployment.members(group) : directory.nodes();
    }

    private void renew(ClusterNode node, List<String> proxies, int days) {
        directory.issue(node, Stream.concat(directory.proxyNames(node).stream(), proxies.stream()).toList(), days);
        deployment.hosts().send(directory.path(), node, node.isWitness() ? List.of("raft.crt", "raft.key") : List.of("raft.crt", "raft.key", "node.crt", "node.key"));
        if (!node.isWitness()) {
            deployment.hosts().run(node, node.reloadCommand());
            AgentConfig config = directory.config(node);
            await(node, Port.REST, config.restapi().connectAddress());
            if ((ClusterFiles.PLACE + "/node.crt").equals(config.postgresql().parameters().get("ssl_cert_file"))) {
                await(node, Port.POSTGRESQL, config.postgresql().connectAddress());
            }
        }
        await(node, Port.RAFT, node.raft());
    }

    private void await(ClusterNode node, Port port, HostPort address) {
        deployment.waiting().until(Deployment.logAdvice(node), () -> pending(node, port, address));
    }

    private Optional<Pending> pending(ClusterNode node, Port port, HostPort address) {
        String name = port == Port.RAFT ? "raft" : "node";
        Path certificate = directory.file(node, name + ".crt");
        KeyFiles own = new KeyFiles(certificate, directory.file(node, name + ".key"), Optional.empty());
        try (TlsIdentity identity = TlsIdentity.open(name, Optional.of(own), Optional.of(directory.path().resolve(port == Port.RAFT ? "raft-ca.crt" : "ca.crt")));
                Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            if (port == Port.POSTGRESQL) {
                new DataOutputStream(socket.getOutputStream()).writeLong((8L << 32) | SSL_REQUEST);
                if (socket.getInputStream().read() != 'S') {
                    return Waiting.pending(address + " does not offer TLS");
                }
            }
            try (SSLSocket tls = (SSLSocket) identity.context().getSocketFactory().createSocket(socket, address.host(), address.port(), true)) {
                if (port == Port.RAFT) {
                    SSLParameters parameters = tls.getSSLParameters();
                    parameters.setApplicationProtocols(new String[] {"h2"});
                    tls.setSSLParameters(parameters);
                }
                tls.startHandshake();
                return tls.getSession().getPeerCertificates()[0].equals(ClusterDirectory.certificate(certificate)) ? Optional.empty()
                        : Waiting.pending(address + " still serves the old certificate");
            }
        } catch (ConnectException e) {
            // A stopped server loads the files when it starts.
            return Optional.empty();
        } catch (IOException | TlsException e) {
            return Waiting.pending(address + ": " + e.getMessage());
        }
    }
}
