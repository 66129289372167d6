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
        StringBuilder out = new StringBuilder("Written to ").append(directory).append(kept ? ", with the passwords and authorities of before" : "")
                .append(". Who can read it owns the cluster.\n");
        out.append(plan.postgres().map(found -> "PostgreSQL: " + found.version() + " in " + found.directory() + ", on every node")
                .orElse("PostgreSQL: none here, each agent takes the one of its node")).append('\n');
        if (plan.clients().isEmpty()) {
            out.append("Clients: PostgreSQL lets in the nodes alone. HAProxy or a program elsewhere: write again with --client 10.0.0.0/24 --force\n");
        } else {
            out.append("Clients: through HAProxy, PostgreSQL sees only HAProxy's address. Restrict who can reach HAProxy with a firewall\n");
        }
        int voters = plan.voters().size();
        if (voters % 2 == 0) {
            out.append("Votes: ").append(voters).append(voters == 2 ? " survive no loss" : " survive no more losses than " + (voters - 1))
                    .append("; add a machine without PostgreSQL: write again with --witness NAME=ADDRESS --force\n");
        }
        return out.append('\n').toString();
    }

    /** For those who send the files themselves. */
    String toSend() {
        StringBuilder out = new StringBuilder("Where Matriarch and PostgreSQL are installed on the nodes, send each its files:\n\n");
        plan.voters().forEach(node -> out.append("  ").append(sending(node)).append('\n'));
        return out.toString();
    }

    String toStart() {
        return "\nThen on each node, as root:\n\n  matriarch setup --check\n  systemctl enable --now matriarch\n"
                + (plan.witnesses().isEmpty() ? "" : "\nand on a witness:\n\n  systemctl enable --now matriarch-witness\n")
                + "\nhaproxy.cfg is for the machine with HAProxy. Certificates are good for a year: matriarch tls issue makes new ones.\n";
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
