package io.matriarch.simulation;

import io.matriarch.cluster.RestoreOperation;
import java.util.List;
import java.util.stream.Stream;

/** Until a restore is finished, one directory has every commit that the restore gave up, and an undo brings all of them back. */
final class UndoStaysPossible implements Invariant {

    /** The last commit of each timeline before the last restore. */
    private List<Branch.Point> commits = List.of();

    @Override
    public String name() {
        return "an undo stays possible";
    }

    @Override
    public String looksAt() {
        return "restores committed";
    }

    @Override
    public void restored(World world, ServerData data) {
        if (world.restores().operation().orElseThrow().order().target().kind() == RestoreOperation.TargetKind.KEPT && !hasAll(data)) {
            world.violated(this, "the undo lacks commits that were acknowledged before the restore");
        }
        commits = world.branches().stream().filter(branch -> branch.acknowledgedCount() > 0)
                .map(branch -> new Branch.Point(branch, branch.lastAcknowledged())).toList();
    }

    @Override
    public void afterEvent(World world) {
        if (commits.isEmpty()) {
            return;
        }
        if (world.restores().operation().orElseThrow().step() == RestoreOperation.Step.FINISHED) {
            commits = List.of();
        } else if (world.databases().stream().flatMap(host -> Stream.concat(host.server().orElseThrow().data().stream(),
                world.restores().volume(host).kept.values().stream())).noneMatch(this::hasAll)) {
            world.violated(this, "no directory has the commits from before the restore any more");
        }
    }

    private boolean hasAll(ServerData data) {
        return commits.stream().allMatch(data::contains);
    }
}
