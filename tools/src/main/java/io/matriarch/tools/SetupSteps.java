package io.matriarch.tools;

import io.matriarch.tools.setup.ClusterPlan;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;

/** What was written, and what is left to type. */
final class SetupSteps {

    private final Path directory;
    private final ClusterPlan plan;

    SetupSteps(Path directory, ClusterPlan plan) {
        this.directory = directory;
        this.plan = plan;
    }

    /** @param kept whether the passwords are those of before */
    String written(boolean kept) {
        StringBuilder out = new StringBuilder("Written to ").append(directory).append(kept ? ", with the existing passwords and CAs" : "")
                .append(". Read access to this directory gives full control of the cluster.\n");
        out.append(plan.postgres().map(found -> "PostgreSQL: " + found.version() + " in " + found.directory() + ", on every node")
                .orElse("PostgreSQL: not installed on this machine; each agent uses the installation on its node")).append('\n');
        if (plan.clients().isEmpty()) {
            out.append("Clients: PostgreSQL accepts connections only from the nodes. For HAProxy or applications on other hosts, run setup again with"
                    + " --client 10.0.0.0/24 --force\n");
        } else {
            out.append("Clients: through HAProxy, PostgreSQL sees only HAProxy's address. Restrict who can reach HAProxy with a firewall\n");
        }
        int voters = plan.voters().size();
        if (voters % 2 == 0) {
            out.append("Raft voters: ").append(voters).append(voters == 2 ? " tolerate no failure" : " tolerate no more failures than " + (voters - 1))
                    .append("; to add a witness, run setup again with --witness NAME=ADDRESS --force\n");
        }
        return out.append('\n').toString();
    }

    /** For those who send the files themselves. */
    String toSend() {
        StringBuilder out = new StringBuilder("Install Matriarch and PostgreSQL on the nodes, then send each node its files:\n\n");
        plan.voters().forEach(node -> out.append("  ").append(sending(node)).append('\n'));
        return out.toString();
    }

    String toStart() {
        return "\nThen on each node, as root:\n\n  matriarch setup --check\n  systemctl enable --now matriarch\n"
                + (plan.witnesses().isEmpty() ? "" : "\nand on a witness:\n\n  systemctl enable --now matriarch-witness\n")
                + "\nhaproxy.cfg is for the machine with HAProxy. Certificates are valid for a year; renew them with matriarch tls issue.\n";
    }

    /** What brings a machine its files. Those that are there already are kept, with ~ at the end of their names. */
    String sending(Node node) {
        return "tar -C " + ShellWord.of(directory.toString()) + " --owner=postgres --group=postgres --transform 's,^" + node.name()
                + ",matriarch,' -c " + node.name() + (isHere(node.hosts().get(0)) ? " | " : " | ssh root@" + node.hosts().get(0) + " ")
                + "tar -C /etc --backup -x";
    }

    /** Whether an address, not a name, is of the machine that this runs on. */
    private static boolean isHere(String host) {
        try {
            return host.matches("[0-9.]+|.*:.*") && NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (IOException e) {
            // an address of a card that is not here
            return false;
        }
    }
}
