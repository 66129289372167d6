package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option {@code --help} of every command. */
@Internal
public final class HelpOption {

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit.")
    private boolean help;

    /** Adds the option after the others, to each command that does not declare it. */
    public static void install(CommandLine command) {
        if (command.getCommandSpec().findOption("--help") == null) {
            command.addMixin("help", new HelpOption());
        }
        command.getSubcommands().values().forEach(HelpOption::install);
    }
}
