package io.matriarch.postgres;

import io.matriarch.cluster.GuardKill;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of the guard's answers that tells its state.
 *
 * @param watch       {@code armed}, {@code off} or {@code refused}
 * @param epoch       of the order that this answers, or of the one in force
 * @param incarnation of the order that this answers, or of the one in force
 * @param deadline    in milliseconds of the uptime
 * @param guard       process id of the guard
 * @param postmaster  process id of the server it guards
 * @param watchdog    what became of the device: {@code none}, {@code on:SECONDS} or {@code failed:REASON}; a guard of an earlier
 *                    version says neither seconds nor reason
 */
record GuardAnswer(String watch, long epoch, long incarnation, long deadline, long guard, long postmaster, String watchdog) {

    private static final int FIELDS = 8;
    private static final String FAILED = "failed";
    /** Epoch and incarnation. */
    private static final Pattern ORDER = Pattern.compile("^killed \\d+ \\d+ (?=\\d)");
    private static final Pattern KILL = Pattern.compile("(?:matriarch-guard: )?killed (\\d{1,18}) (\\d{1,18}) .*");

    /** Empty for any other line. */
    static Optional<GuardAnswer> parse(String line) {
        String[] fields = line.strip().split(" ");
        if (fields.length != FIELDS || !fields[0].equals("state")) {
            return Optional.empty();
        }
        try {
            return Optional.of(new GuardAnswer(fields[1], Long.parseLong(fields[2]), Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]), Long.parseLong(fields[5]), Long.parseLong(fields[6]),
                    fields[7]));
        } catch (NumberFormatException e) {
            return Optional.empty(); // half a line of a guard that was killed
        }
    }

    /** What a line says that tells of killed processes, without the numbers of the order behind it; empty for any other line. */
    static Optional<String> killed(String line) {
        return line.startsWith("killed ") ? Optional.of(ORDER.matcher(line).replaceFirst("killed ")) : Optional.empty();
    }

    /** Returns the kill that a line reports, on the FIFO or in the log of the server; empty for any other line. */
    static Optional<GuardKill> kill(String line, Instant at) {
        Matcher kill = KILL.matcher(line);
        return kill.matches() ? Optional.of(new GuardKill(at, Long.parseLong(kill.group(1)), Long.parseLong(kill.group(2)))) : Optional.empty();
    }

    /** Whether a watchdog device is held. */
    boolean hasWatchdog() {
        return watchdog.startsWith("on");
    }

    /** Why the watchdog device that was wanted is not held. */
    Optional<String> watchdogFailure() {
        return watchdog.startsWith(FAILED) ? Optional.of(reason(watchdog)) : Optional.empty();
    }

    /** Seconds without a sign of life after which the device resets the machine; 0 when it does not say; empty when none is held. */
    OptionalInt watchdogSeconds() {
        return watchdog.matches("on:\\d{1,9}") ? OptionalInt.of(Integer.parseInt(watchdog.substring(watchdog.indexOf(':') + 1))) : OptionalInt.empty();
    }

    /** The reason in a word of the guard. */
    static String reason(String word) {
        return word.startsWith(FAILED + ":") ? word.substring(FAILED.length() + 1).replace('_', ' ') : "the guard cannot use it";
    }

    boolean isArmed() {
        return watch.equals("armed");
    }

    boolean isOff() {
        return watch.equals("off");
    }

    boolean answers(long askedEpoch, long askedIncarnation) {
        return epoch == askedEpoch && incarnation == askedIncarnation;
    }
}
