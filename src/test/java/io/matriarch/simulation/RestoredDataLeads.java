package io.matriarch.simulation;

import java.util.Optional;

/** From the commit of a restore or an upgrade on, only data that continues the restored data becomes a primary or acknowledges a commit. */
final class RestoredDataLeads implements Invariant {

    /** As in {@link OneWriter}: a thawed server may run before its guard does. */
    private static final long THAW = 50 * Options.MILLI;

    private Optional<Branch> restored = Optional.empty();

    @Override
    public String name() {
        return "only restored data leads";
    }

    @Override
    public String looksAt() {
        return "restores committed";
    }

    @Override
    public void replaced(World world, ServerData data) {
        restored = Optional.of(data.branch());
    }

    @Override
    public void becomingPrimary(World world, Host host) {
        if (isSuperseded(host.server().orElseThrow().branch())) {
            world.violated(this, host.name() + " becomes a primary with data from before the restore");
        }
    }

    @Override
    public void acknowledged(World world, Host host, Branch.Point commit) {
        if (isSuperseded(commit.branch()) && world.now() - host.server().orElseThrow().life().frozenUntil() > THAW) {
            world.violated(this, host.name() + " acknowledged a commit on data from before the restore");
        }
    }

    private boolean isSuperseded(Branch branch) {
        return restored.filter(floor -> branch.follows(floor, Long.MAX_VALUE) < 0).isPresent();
    }
}
