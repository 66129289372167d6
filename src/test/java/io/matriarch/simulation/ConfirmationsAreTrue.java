package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;

/** I2, at its root: no synchronous commit is acknowledged on the word of a standby that never received it. */
final class ConfirmationsAreTrue implements Invariant {

    @Override
    public String name() {
        return "I2 confirmations are true";
    }

    @Override
    public String looksAt() {
        return "acknowledged commits";
    }

    @Override
    public void acknowledged(World world, Host host, Branch.Point commit) {
        PgServer server = host.server().orElseThrow();
        if (world.keyHistory().isSynchronous(host)
                && world.operations().streaming().needsDivergedStandby(server, commit.lsn())) {
            world.violated(this, host.name() + " acknowledged the commit at " + new Lsn(commit.lsn())
                    + " because a diverged standby reported its own position");
        }
    }
}
