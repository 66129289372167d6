package io.matriarch.tools;

import io.matriarch.tools.cli.Invocation;
import picocli.CommandLine.Mixin;

/** A command of {@code patronictl} that has the option {@code --group} there. */
abstract class PatroniCommand {

    final Invocation root;

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private GroupOption group;

    PatroniCommand(Invocation root) {
        this.root = root;
    }
}
