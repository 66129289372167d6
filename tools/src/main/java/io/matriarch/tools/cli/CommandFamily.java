package io.matriarch.tools.cli;

import io.matriarch.config.Internal;

/** A command that only holds subcommands. Calling it without one is a usage error. */
@Internal
public abstract class CommandFamily implements Runnable {

    protected final Invocation root;

    protected CommandFamily(Invocation root) {
        this.root = root;
    }

    @Override
    public final void run() {
        throw new UsageError("Missing command.");
    }
}
