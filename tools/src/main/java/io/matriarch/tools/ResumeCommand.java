package io.matriarch.tools;

import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code resume}: manage PostgreSQL again. */
@Command(name = "resume", description = "Resume automatic failover.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --wait")
final class ResumeCommand implements Runnable {

    private final Invocation root;

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> cluster;

    @Option(names = "--wait", description = "Wait until every member has applied the change.")
    private boolean wait;

    @Mixin
    private GroupOption group;

    ResumeCommand(Invocation root) {
        this.root = root;
    }

    @Override
    public void run() {
        try (CtlSession session = CtlSession.open(root, cluster)) {
            new PauseSwitch(session).turn(false, wait);
        }
    }
}
