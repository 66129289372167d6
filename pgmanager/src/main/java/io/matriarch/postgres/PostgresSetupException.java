package io.matriarch.postgres;

/**
 * PostgreSQL cannot be run with the given configuration on this machine: programs are missing, the data directory is of
 * another version, or the operating system user is wrong. The message is meant for the operator.
 */
public final class PostgresSetupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String summary;

    public PostgresSetupException(String message) {
        super(message);
        this.summary = "PostgreSQL cannot be used";
    }

    /** Joins a fixed summary and details, which may quote a file or the output of a program. */
    public PostgresSetupException(String summary, String details) {
        super(summary + details);
        this.summary = summary;
    }

    /** Returns the kind of the fault, for clients without credentials. */
    public String summary() {
        return summary;
    }
}
