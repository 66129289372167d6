package io.matriarch.tools;

import io.matriarch.tools.setup.ClusterPlan;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** {@code setup --send}: carries out the lines that bring each node its files. One that fails does not keep the others from theirs. */
final class SetupSending {

    private final SetupSteps steps;
    private final Terminal terminal;

    SetupSending(SetupSteps steps, Terminal terminal) {
        this.steps = steps;
        this.terminal = terminal;
    }

    /** @throws CtlError that names the machines without their files, and what to type */
    void send(ClusterPlan plan) {
        List<String> left = new ArrayList<>();
        for (Node node : plan.voters()) {
            String line = steps.sending(node);
            if (run(line)) {
                terminal.line("Sent to " + node.name() + ", " + node.hosts().get(0));
            } else {
                left.add("  " + line);
            }
        }
        if (!left.isEmpty()) {
            throw new CtlError("the files were not sent to " + (left.size() == plan.voters().size() ? "any machine" : left.size() + " of "
                    + plan.voters().size()
                    + " machines") + ", for the reason above. To try again, run:\n" + String.join("\n", left));
        }
    }

    /** With the streams of this process: ssh may ask for a password. */
    private static boolean run(String line) {
        try {
            return new ProcessBuilder("sh", "-c", line).inheritIO().start().waitFor() == 0;
        } catch (IOException e) {
            throw new CtlError("cannot start a shell: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
