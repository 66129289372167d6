package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import picocli.CommandLine.Option;

/** The option {@code --help} of every command. */
@Internal
public final class HelpOption {

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit.")
    private boolean help;
}
