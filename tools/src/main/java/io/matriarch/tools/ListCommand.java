package io.matriarch.tools;

import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.OutputFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code list}: the members of clusters. */
@Command(name = "list", description = "List the members of a cluster.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --extended")
final class ListCommand extends PatroniCommand implements Runnable {

    @Parameters(arity = "0..*", paramLabel = "CLUSTER_NAME",
            description = "Clusters; by default the 'scope' of the configuration.")
    private List<String> clusters = List.of();

    @Option(names = {"-e", "--extended"}, description = "Also show empty columns.")
    private boolean extended;

    @Option(names = {"-t", "--timestamp"}, description = "Print the time first.")
    private boolean timestamp;

    @Option(names = {"--format", "-f"}, paramLabel = "FORMAT", converter = OutputFormat.Converter.class, defaultValue = "pretty",
            description = "Output format: pretty, tsv, json, yaml or yml.")
    private OutputFormat format;

    @Option(names = "--site", paramLabel = "NAME", description = "List only the members at this site.")
    private Optional<String> site = Optional.empty();

    @Mixin
    private Repeat repeat;

    ListCommand(Invocation root) {
        super(root);
    }

    @Override
    public void run() {
        new MemberListing(root, clusters).print(repeat, new MemberListing.Shape(format, extended, timestamp, site));
    }
}
