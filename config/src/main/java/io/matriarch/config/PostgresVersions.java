package io.matriarch.config;

/** The major versions of PostgreSQL whose WAL, control file and settings the agent knows. */
@Internal
public final class PostgresVersions {
    public static final int OLDEST = 13;
    public static final int NEWEST = 19;
    /** The option with which a command accepts a later version. */
    public static final String ALLOW_OPTION = "--allow-unknown-version";
    /** What follows if the agent cannot read the WAL. */
    public static final String WITHOUT_WAL = "a diverged standby may go undetected, a crashed primary cannot hand over"
            + " its last commits, a stopped standby cannot vote, and a stopped primary returns only by a promotion";

    private PostgresVersions() {
    }

    public static boolean isKnown(int major) {
        return major >= OLDEST && major <= NEWEST;
    }

    /** Returns a sentence, without its period, on the guarantees that an unknown version lacks. */
    public static String missingGuarantees(int major) {
        return "Matriarch knows PostgreSQL " + OLDEST + " to " + NEWEST + " and cannot read the WAL of " + major
                + ", so " + WITHOUT_WAL;
    }

    /** Returns the error of a command that meets an unknown version without {@link #ALLOW_OPTION}. */
    public static String refusal(int major) {
        return missingGuarantees(major) + ". Upgrade Matriarch, or accept this with " + ALLOW_OPTION;
    }
}
