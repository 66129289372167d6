package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.UpgradeOperation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data that an upgrade converts, and the data to which an undo returns, have every commit of the old version. Until
 * the upgrade is finished, the held replica keeps them all. After that, a directory has the new data.
 */
final class UpgradeKeepsCommits implements Invariant {
    /** The last commit of each timeline of the old version. */
    private List<Branch.Point> commits = List.of();

    @Override
    public String name() {
        return "an upgrade keeps every commit";
    }

    @Override
    public String looksAt() {
        return "upgrades committed";
    }

    @Override
    public void upgraded(World world, ServerData data) {
        boolean isUndo = world.upgrades().operation().orElseThrow().isUndone();
        if (!isUndo) {
            commits = world.branches().stream().filter(branch -> branch.acknowledgedCount() > 0)
                    .map(branch -> new Branch.Point(branch, branch.lastAcknowledged())).toList();
        }
        if (!hasAll(isUndo ? data : world.upgrades().conversion().orElseThrow().old())) {
            world.violated(this, (isUndo ? "the undo" : "the upgrade") + " lacks commits of the old version");
        }
    }

    @Override
    public void afterEvent(World world) {
        Optional<UpgradeOperation> upgrade = world.upgrades().operation().filter(found -> found.floor().isPresent());
        if (upgrade.isEmpty()) {
            return;
        }
        String leading = upgrade.get().floor().orElseThrow().systemIdentifier();
        if (world.databases().stream().flatMap(host -> directories(world, host))
                .noneMatch(data -> data.systemIdentifier().equals(leading))) {
            world.violated(this, "no directory has the cluster's data any more");
        }
        Optional<MemberName> held = upgrade.get().order().held().filter(upgrade.get()::holdsBack);
        if (held.isPresent() && directories(world, world.byName().get(held.get().value())).noneMatch(this::hasAll)) {
            world.violated(this, held.get() + " no longer has the commits of the old version");
        }
    }

    private static Stream<ServerData> directories(World world, Host host) {
        return Stream.concat(host.server().orElseThrow().data().stream(),
                world.upgrades().volume(host).converted.stream());
    }

    private boolean hasAll(ServerData data) {
        return commits.stream().allMatch(data::contains);
    }
}
