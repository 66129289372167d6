package io.matriarch.tools.roll;

import java.time.Duration;
import java.util.Locale;

/**
 * What the operator asked for.
 *
 * @param all      whether a restart is also for members without a pending parameter
 * @param installs whether a command installs the programs before each restart
 * @param version  the {@code server_version_num} that every member must reach; 0 when none is named
 * @param timeout  for one command or one wait
 */
public record RollOrder(Kind kind, boolean all, boolean installs, long version, Duration timeout) {

    /** What is done to each member. */
    public enum Kind {
        RESTART, POSTGRES, REBOOT;

        /** The word of the command line, and of the stored progress. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
