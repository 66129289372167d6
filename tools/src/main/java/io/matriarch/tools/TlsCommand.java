package io.matriarch.tools;

import io.matriarch.config.HostPort;
import io.matriarch.config.RaftConfig;
import io.matriarch.tls.TlsException;
import io.matriarch.tools.cli.CommandFamily;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.HelpOption;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.NodeOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tls}: the certificates of a cluster. */
@Command(name = "tls", description = "Create the certificates of a cluster.", synopsisSubcommandLabel = "COMMAND", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} init --dir certificates")
final class TlsCommand extends CommandFamily {

    private static final String DEPLOYED = "/etc/matriarch/tls";

    TlsCommand(Invocation root) {
        super(root);
    }

    @Command(name = "init", description = "Create two CAs (for peers and for clients), a directory for each node, and etcd's user root.",
            sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --dir certificates --node node1=10.0.0.11 --node node2=10.0.0.12")
    void init(@Mixin HelpOption initHelp,
              @Option(names = "--dir", required = true, paramLabel = "DIR", description = "A new or empty directory; it gets mode 0700.")
              Path directory,
              @Option(names = "--node", paramLabel = "NAME=ADDRESS[,ADDRESS]",
                      description = "A node and the host names or addresses at which it is reached; may be repeated. Default: the peers of the"
                              + " configuration file, each under the name of its host.")
              List<String> nodes,
              @Option(names = "--days", defaultValue = "365",
                      description = "Validity of the certificates. Default: 365; the CAs are valid for ten years.") int days,
              @Option(names = "--at", defaultValue = DEPLOYED, paramLabel = "DIR", description = "Where the files of a node will be on"
                      + " that node, for the YAML that is printed. Default: " + DEPLOYED) String deployed) {
        requireValidity(days);
        Map<String, List<String>> all = nodes == null ? listed() : NodeOption.parse("--node", nodes);
        Terminal terminal = root.context().terminal();
        try {
            ClusterCertificates certificates = ClusterCertificates.create(directory.toAbsolutePath());
            for (Map.Entry<String, List<String>> node : all.entrySet()) {
                certificates.node(node.getKey(), node.getValue(), days);
                terminal.line(directory.resolve(node.getKey()) + "/  for " + String.join(", ", node.getValue()));
            }
            certificates.user("root", days);
            terminal.line(directory.resolve("users") + "/  root.crt and root.key: etcd's user root");
        } catch (TlsException | IOException e) {
            throw new CtlError(e.getMessage());
        }
        terminal.result().put("directory", directory).put("nodes", List.copyOf(all.keySet()))
                .put("users", List.of("root"));
        terminal.print(ClusterCertificates.instructions(deployed));
    }

    @Command(name = "issue", description = "Issue certificates for a node or user, or renew them before they expire.",
            sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --dir certificates --node node4=10.0.0.14")
    void issue(@Mixin HelpOption issueHelp,
               @Option(names = "--dir", required = true, paramLabel = "DIR", description = "The directory of tls init or setup.") Path directory,
               @Option(names = "--node", paramLabel = "NAME=ADDRESS[,ADDRESS]", description = "A node, as for tls init.") List<String> nodes,
               @Option(names = "--user", paramLabel = "NAME", description = "A user of the store: the common name of the certificate.")
               List<String> users,
               @Option(names = "--days", defaultValue = "365", description = "Validity of the certificates. Default: 365.") int days) {
        if (nodes == null && users == null) {
            throw new UsageError("Missing option '--node' or '--user'.");
        }
        requireValidity(days);
        var result = root.context().terminal().result().put("directory", directory);
        try {
            ClusterCertificates certificates = ClusterCertificates.open(directory.toAbsolutePath());
            for (Map.Entry<String, List<String>> node : NodeOption.parse("--node", nodes == null ? List.of() : nodes).entrySet()) {
                certificates.node(node.getKey(), node.getValue(), days);
                result.add("nodes", node.getKey());
                root.context().terminal().line(directory.resolve(node.getKey()) + "/  for " + String.join(", ", node.getValue()));
            }
            for (String user : users == null ? List.<String>of() : users) {
                certificates.user(user, days);
                result.add("users", user);
                root.context().terminal().line(directory.resolve("users").resolve(user + ".crt") + " and " + user + ".key");
            }
        } catch (TlsException | IOException e) {
            throw new CtlError(e.getMessage());
        }
    }

    private static void requireValidity(int days) {
        if (days < 1) {
            throw new UsageError("Invalid value for option '--days': " + days + " is less than 1");
        }
    }

    private Map<String, List<String>> listed() {
        RaftConfig raft = root.config().raft().orElseThrow(() -> new UsageError("Missing option '--node', since the configuration"
                + " has no section 'raft' whose peers would be the nodes"));
        Map<String, List<String>> all = new LinkedHashMap<>();
        raft.selfAddr().ifPresent(self -> all.put(name(self), List.of(self.host())));
        raft.partnerAddrs().forEach(partner -> all.put(name(partner), List.of(partner.host())));
        return all;
    }

    private static String name(HostPort address) {
        return address.host().replaceAll("[^A-Za-z0-9._-]", "_");
    }
}
