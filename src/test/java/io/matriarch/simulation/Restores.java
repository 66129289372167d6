package io.matriarch.simulation;

import io.matriarch.cluster.RestoreOperation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The archive of a simulated cluster, what restores have left on its members, and the moments that a restore passes. */
final class Restores {

    private final World world;
    private final Map<String, ServerData> archive = new HashMap<>();
    private final Map<Host, RestoreVolume> volumes = new HashMap<>();
    private Optional<RestoreOperation> operation = Optional.empty();
    private Consumer<String> onMoment = moment -> { };

    Restores(World world) {
        this.world = world;
    }

    /** Adds a restore point to the archive. */
    void archive(String name, ServerData data) {
        archive.put(name, data);
    }

    Optional<ServerData> archived(String name) {
        return Optional.ofNullable(archive.get(name));
    }

    RestoreVolume volume(Host host) {
        return volumes.computeIfAbsent(host, any -> new RestoreVolume());
    }

    /** Returns the committed value of the operation key. */
    Optional<RestoreOperation> operation() {
        return operation;
    }

    /** Calls {@code listener} with the name of each moment, at that moment. */
    void onMoment(Consumer<String> listener) {
        onMoment = listener;
    }

    void reached(String moment) {
        operation.ifPresent(restore -> onMoment.accept(restore.id() + " " + moment));
    }

    /** The store has committed a write of the operation key. */
    void written(Optional<RestoreOperation> next) {
        boolean committed = !next.flatMap(RestoreOperation::floor).equals(operation.flatMap(RestoreOperation::floor));
        operation = next;
        next.ifPresent(restore -> {
            String state = restore.step() + (restore.confirmed() ? ", confirmed" : "")
                    + (restore.former().filter(RestoreOperation.Former::stopped).isPresent() ? ", primary stopped" : "");
            world.journal().happened(restore.id() + " is " + state + restore.kept().map(kept -> ", " + kept).orElse(""));
            world.operatorDeeds().happened();
            if (committed) {
                world.restored(volume(world.byName().get(restore.order().member().value())).copied().orElseThrow());
            }
            reached(state);
        });
    }
}
