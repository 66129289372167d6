package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;

/**
 * I2: with synchronous or quorum replication a member that becomes primary under the lock has every commit that was
 * ever acknowledged, but for those that an operator gave up by a forced failover without the voters.
 */
final class SyncCommitsKept implements Invariant {

    @Override
    public String name() {
        return "I2 synchronous commits kept";
    }

    @Override
    public String looksAt() {
        return "promotions in synchronous modes";
    }

    @Override
    public void promoted(World world, Host host) {
        if (!world.keyHistory().isSynchronous() || !world.locks().isHeldBy(host.name())) {
            return;
        }
        world.tally().count(looksAt(), 1);
        check(world, host);
    }

    /** Data that was promoted by hand can come under the lock without another promotion. */
    @Override
    public void acknowledged(World world, Host host, Branch.Point commit) {
        boolean first = commit.branch().acknowledgedCount() == 1 && world.unpromised().isByHand(commit.branch());
        if (first && world.keyHistory().isSynchronous() && !world.keyHistory().isPaused()) {
            check(world, host);
        }
    }

    private void check(World world, Host host) {
        PgServer server = host.server().orElseThrow();
        for (Branch branch : world.branches()) {
            long has = Math.max(0, server.branch().follows(branch, server.end()));
            int missing = branch.boundAfter(has);
            if (missing > 0) {
                world.violated(this, host.name() + " was promoted at " + new Lsn(server.end()) + " without " + missing
                        + " acknowledged commits of " + branch.writer() + ", up to "
                        + new Lsn(branch.lastAcknowledged()));
            }
        }
    }
}
