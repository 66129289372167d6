package io.matriarch.tools;

import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.OutputFormat;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code topology}: the members of clusters as a tree of who replicates from whom. */
@Command(name = "topology", description = "Show the replication topology.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME}")
final class TopologyCommand extends PatroniCommand implements Runnable {

    @Parameters(arity = "0..*", paramLabel = "CLUSTER_NAME",
            description = "Clusters; by default the 'scope' of the configuration.")
    private List<String> clusters = List.of();

    @Mixin
    private Repeat repeat;

    TopologyCommand(Invocation root) {
        super(root);
    }

    @Override
    public void run() {
        new MemberListing(root, clusters).print(repeat,
                new MemberListing.Shape(OutputFormat.TOPOLOGY, false, false));
    }
}
