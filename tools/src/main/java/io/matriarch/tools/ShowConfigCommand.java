package io.matriarch.tools;

import io.matriarch.cluster.DynamicConfig;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.YamlText;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code show-config}: the dynamic configuration. */
@Command(name = "show-config", description = "Show the dynamic configuration of a cluster.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME}")
final class ShowConfigCommand implements Runnable {

    private final Invocation root;

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> cluster;

    @Mixin
    private GroupOption group;

    ShowConfigCommand(Invocation root) {
        this.root = root;
    }

    @Override
    public void run() {
        try (CtlSession session = CtlSession.open(root, cluster)) {
            DynamicConfig config = session.store().readLast().config();
            if (config.isPresent()) {
                session.terminal().print(YamlText.block(config.document()) + "\n");
            }
        }
    }
}
