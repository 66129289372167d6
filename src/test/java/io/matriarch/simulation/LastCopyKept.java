package io.matriarch.simulation;

import io.matriarch.cluster.UpgradeOperation;
import java.util.List;
import java.util.Optional;

/**
 * I8: a data directory is emptied only when another one, whole, has every acknowledged commit that it has; nobody begins
 * to found a cluster, or leads one of his own, beside data that were ever under a lock.
 */
final class LastCopyKept implements Invariant {

    /** The cluster that was led last. */
    private Optional<Branch> cluster = Optional.empty();

    @Override
    public String name() {
        return "I8 last copy kept";
    }

    @Override
    public String looksAt() {
        return "data directories replaced or founded";
    }

    @Override
    public void discarding(World world, Host host) {
        PgServer mine = host.server().orElseThrow();
        boolean kept = others(world, host).stream().anyMatch(other -> hasAll(world, other, mine));
        if (!kept) {
            world.violated(this, "the data directory of " + host.name()
                    + " is emptied, and nobody else has all of its acknowledged commits");
        }
    }

    private static boolean hasAll(World world, PgServer other, PgServer mine) {
        return !other.isBroken() && world.branches().stream().allMatch(branch -> {
            long mineHas = Math.min(mine.branch().follows(branch, mine.end()), branch.lastAcknowledged());
            return mineHas <= 0 || other.branch().follows(branch, other.end()) >= mineHas;
        });
    }

    @Override
    public void founding(World world, Host host) {
        others(world, host).stream().filter(other -> isOf(cluster, other.branch())).findFirst()
                .ifPresent(other -> world.violated(this, host.name() + " founds a cluster beside the data of " + other.name()));
    }

    @Override
    public void granted(World world, Host host) {
        Optional<Branch> led = host.server().filter(PgServer::isPresent).map(PgServer::branch);
        boolean undoes = UpgradeOperation.in(world.keyHistory().view()).filter(UpgradeOperation::isUndone).isPresent()
                && world.upgrades().operation().filter(UpgradeOperation::isOpen).isPresent();
        if (led.isEmpty() || undoes) {
            return;
        }
        // what a foundation that never came under a lock has left is nobody's data
        others(world, host).stream().filter(other -> isOf(cluster, other.branch()) && !isOf(led, other.branch())).findFirst()
                .ifPresent(other -> world.violated(this, host.name() + " leads a cluster of its own beside the data of " + other.name()));
        cluster = led;
    }

    @Override
    public void replaced(World world, ServerData data) {
        cluster = Optional.of(data.branch());
    }

    private static boolean isOf(Optional<Branch> cluster, Branch branch) {
        return cluster.filter(c -> Branch.related(c, branch)).isPresent();
    }

    private static List<PgServer> others(World world, Host host) {
        return world.hosts().stream().filter(h -> h != host).flatMap(h -> h.server().stream())
                .filter(PgServer::isPresent).toList();
    }
}
