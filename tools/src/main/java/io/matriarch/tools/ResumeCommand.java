package io.matriarch.tools;

import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code resume}: manage PostgreSQL again. */
@Command(name = "resume", description = "Resume automatic failover.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --wait")
final class ResumeCommand extends ClusterCommand implements Runnable {

    @Option(names = "--wait", description = "Wait until every member has applied the change.")
    private boolean wait;

    ResumeCommand(Invocation root) {
        super(root);
    }

    @Override
    public void run() {
        try (CtlSession session = openSession()) {
            new PauseSwitch(session).turn(false, wait);
        }
    }
}
