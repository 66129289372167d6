package io.matriarch.users;

import io.matriarch.harness.LoopVolume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Gives each member a file system of its own, and freezes the primary's after the other events. Needs root and loop devices. */
final class HangingDisks {

    static final Choice CHOICE = Choice.late("hanging disks", 15, (plan, chance) -> {
        if (LoopVolume.isAvailable()) {
            new HangingDisks().addTo(plan);
        }
    });

    private static final int STALL_SECONDS = 10;
    private static final int SNAPSHOT_SECONDS = 4;

    private final Map<MemberPlan, LoopVolume> volumes = new HashMap<>();

    private void addTo(ClusterPlan plan) {
        plan.setShared(STALL_SECONDS, "primary_stall_timeout");
        plan.preparations.add(() -> plan.members.forEach(member -> unchecked(() -> volumes.put(member, LoopVolume.under(member.dir, 1024)))));
        plan.cleanups.add(() -> volumes.values().forEach(volume -> unchecked(volume::close)));
        plan.lastDeeds.add(Deed.of("hanging disk", 0, this::hang));
    }

    /** The volume hangs until another member has taken over. If none can, it is frozen only as long as a snapshot takes. */
    private void hang(PlayedCluster cluster, Chance chance) {
        PlayedMember primary = cluster.primary();
        boolean followed = Deeds.outlivesOne(cluster) && !cluster.candidates().isEmpty();
        LoopVolume volume = volumes.get(primary.plan());
        cluster.expectLoss();
        unchecked(volume::freeze);
        try {
            Await.pause(1000L * (followed ? STALL_SECONDS : SNAPSHOT_SECONDS));
            cluster.liveness().restartClock();
            if (followed) {
                cluster.awaitOtherPrimary(primary);
                cluster.awaitWritesWithout();
            }
        } finally {
            unchecked(volume::thaw);
            cluster.liveness().restartClock();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void unchecked(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
