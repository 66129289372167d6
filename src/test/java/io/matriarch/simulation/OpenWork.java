package io.matriarch.simulation;

import io.matriarch.cluster.BackupReport;
import io.matriarch.cluster.BackupSamples;
import io.matriarch.simulation.OperationTrial.Blow;
import java.time.Duration;
import java.util.List;

/** Work of an operator during which faults strike. */
enum OpenWork {
    /** A restore, perhaps its undo, and the time before the finish. */
    RESTORE,
    /** The steps of {@code roll restart}: the replicas restart, then the primary hands over. */
    ROLL,
    /** The primary publishes a running backup, and then a fault of the repository. */
    BACKUP;

    void play(RestoreTrial trial, Chance chance) {
        switch (this) {
            case RESTORE -> restore(trial, chance);
            case ROLL -> roll(trial, chance);
            case BACKUP -> backUp(trial, chance);
        }
    }

    private static void restore(RestoreTrial trial, Chance chance) {
        String moment = chance.oneOf(List.of("prepare", "STOPPING, confirmed", "INSTALL after part 1"));
        trial.at(RestoreTrial.RESTORE + " " + moment, () -> strike(trial, chance));
        trial.begin();
        if (trial.conclude() && chance.happens(0.5)) {
            trial.undo();
        }
        trial.story().pass(25);
        trial.story().replicas().forEach(replica -> failToStart(trial, replica));
        strike(trial, chance);
        trial.story().pass(15);
    }

    private static void roll(RestoreTrial trial, Chance chance) {
        World world = trial.story().world();
        failToStart(trial, trial.restorer());
        for (Host replica : trial.story().replicas()) {
            world.operatorDeeds().happened();
            replica.agent().filter(agent -> !agent.isFrozen()).ifPresent(agent -> agent.restart(Duration.ofMinutes(1)));
            strike(trial, chance);
            trial.story().pass(15);
        }
        new Operator(world, chance).act(Fault.SWITCHOVER);
        trial.story().pass(0.2);
        strike(trial, chance);
        trial.story().pass(15);
    }

    private static void backUp(RestoreTrial trial, Chance chance) {
        trial.former().remark(BackupSamples.backingUp());
        strike(trial, chance);
        trial.story().pass(15);
        for (BackupReport.Fault fault : List.of(BackupReport.Fault.OTHER_REPOSITORY,
                chance.oneOf(List.of(BackupReport.Fault.values())))) {
            trial.cast().forEach(host -> host.remark(BackupSamples.problem(fault)));
            strike(trial, chance);
            trial.story().pass(15);
        }
    }

    private static void strike(RestoreTrial trial, Chance chance) {
        trial.strike(chance.oneOf(List.of(Blow.values())), chance.oneOf(trial.cast()), 10);
    }

    private static void failToStart(RestoreTrial trial, Host replica) {
        PgServer server = replica.server().orElseThrow();
        server.refuseToStart(true);
        trial.strike(Blow.POWER_CUT, replica, 1);
        trial.story().pass(15);
        server.refuseToStart(false);
    }
}
