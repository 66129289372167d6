package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the first step of a recovery: a server that did not stop cleanly has all its files written to disk, one by one, which
 * takes seconds where there are many tables. Linux can write the whole file system at once. That is asked for unless the user has
 * chosen, or much is waiting to be written, perhaps by others.
 */
@Internal
public final class RecoverySync {

    private static final Logger LOG = LoggerFactory.getLogger(RecoverySync.class);
    private static final String PARAMETER = "recovery_init_sync_method";
    private static final int KNOWS_PARAMETER = 14;
    private static final long LITTLE_KIB = 256 << 10;
    private static final Pattern WAITING = Pattern.compile("(?m)^(?:Dirty|Writeback):\\s+(\\d+) kB$");
    private static final Pattern KERNEL = Pattern.compile("(\\d+)\\.(\\d+).*");

    private final IntSupplier serverVersion;
    private final Predicate<String> chosen;

    /** @param chosen whether the user has set a parameter, wherever that is */
    RecoverySync(IntSupplier serverVersion, Predicate<String> chosen) {
        this.serverVersion = serverVersion;
        this.chosen = chosen;
    }

    /** The option for the server's command line, if one is due at this moment. */
    Optional<String> option() {
        if (serverVersion.getAsInt() < KNOWS_PARAMETER || !reportsErrors(System.getProperty("os.version", "")) || chosen.test(PARAMETER)) {
            return Optional.empty();
        }
        try {
            return isLittleWaiting(Files.readString(Path.of("/proc/meminfo"))) ? Optional.of("--" + PARAMETER + "=syncfs") : Optional.empty();
        } catch (IOException e) {
            LOG.debug("the amount of unwritten data is unknown", e);
            return Optional.empty();
        }
    }

    /** Since version 5.8 Linux tells the caller when not everything could be written. */
    public static boolean reportsErrors(String kernel) {
        Matcher version = KERNEL.matcher(kernel);
        return version.matches() && 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) >= 508;
    }

    /** @param memory the text of {@code /proc/meminfo} */
    static boolean isLittleWaiting(String memory) {
        return WAITING.matcher(memory).results().mapToLong(m -> Long.parseLong(m.group(1))).sum() < LITTLE_KIB;
    }
}
