package io.matriarch.simulation;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.config.BackupSettings;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes the operation key as the command {@code restore} does. Each method returns false if the store did not apply the write. */
final class RestoreOperator {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final World world;
    private final Dcs dcs;

    RestoreOperator(World world) {
        this.world = world;
        this.dcs = new StoreDcs(new OperatorStore(world.raft()), World.KEYS);
    }

    boolean configureBackups() {
        ClusterView view = world.keyHistory().view();
        Map<String, Object> document = new LinkedHashMap<>(view.config().document());
        document.put(BackupSettings.KEY, Map.of("repository", Map.of("path", "/backup")));
        return dcs.writeConfig(document, Optional.of(view.config().modified()), TIMEOUT) instanceof WriteResult.Applied;
    }

    boolean begin(String id, Order order) {
        return write(RestoreOperation.begin(id, "operator", Instant.EPOCH, order, world.restores().operation()));
    }

    boolean confirm() {
        return change(next -> next.confirmed = true);
    }

    /** Also returns false after the commit. */
    boolean abort() {
        return world.restores().operation().orElseThrow().isUnderWay() && change(next -> next.step = Step.ABORTED);
    }

    boolean finish() {
        return change(next -> {
            next.step = Step.FINISHED;
            next.kept = Optional.empty();
        });
    }

    private boolean change(Consumer<RestoreOperation.Draft> change) {
        return write(world.restores().operation().orElseThrow().with(change));
    }

    private boolean write(RestoreOperation next) {
        return dcs.writeOperation(next, world.keyHistory().view().operation().modified(), Optional.empty(), TIMEOUT) instanceof WriteResult.Applied;
    }
}
