package io.matriarch.postgres;

import io.matriarch.cluster.GuardKill;
import io.matriarch.config.WatchdogConfig;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How PostgreSQL is guarded.
 *
 * @param home     the directory that holds {@code matriarch-guard} and {@code matriarch-guard.sh}; empty: no guard
 * @param watchdog the device that the guard holds
 * @param kills    is told, on any thread, of every kill at the deadline, including one that happened while no agent ran. A kill may be reported twice
 */
public record GuardSetup(Optional<Path> home, WatchdogConfig watchdog, Consumer<GuardKill> kills) {

    private static final Consumer<GuardKill> IGNORED = kill -> { };

    public static final GuardSetup NONE = new GuardSetup(Optional.empty(),
            new WatchdogConfig(WatchdogConfig.Mode.OFF, "/dev/watchdog", 5));

    /** Without a listener for kills. */
    public GuardSetup(Optional<Path> home, WatchdogConfig watchdog) {
        this(home, watchdog, IGNORED);
    }
}
