package io.matriarch.tools;

import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The optional cluster name of a subcommand, and its {@code --help}. */
final class ClusterArgument {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> name = Optional.empty();

    @Mixin
    HelpOption help;

    Optional<String> name() {
        return name;
    }
}
