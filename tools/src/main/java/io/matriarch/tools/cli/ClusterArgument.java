package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The optional cluster name of a subcommand, and its {@code --help}. */
@Internal
public final class ClusterArgument {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> name = Optional.empty();

    @Mixin
    HelpOption help;

    public Optional<String> name() {
        return name;
    }
}
