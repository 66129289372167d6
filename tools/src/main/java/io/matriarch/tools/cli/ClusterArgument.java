package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The optional cluster name of a subcommand. */
@Internal
public final class ClusterArgument {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> name = Optional.empty();

    public Optional<String> name() {
        return name;
    }
}
