package io.matriarch.tools;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --group} of Citus, which scripts may give: there are no groups here, so it cannot be obeyed. */
final class GroupOption {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--group", paramLabel = "N", hidden = true)
    void group(int number) {
        throw new ParameterException(spec.commandLine(), "--group " + number + ": Citus clusters are not supported");
    }
}
