package io.matriarch.tools.deploy.setup;

import io.matriarch.config.PostgresVersions;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Terminal;
import picocli.CommandLine.Option;

/** The option with which {@code setup} accepts a major version of PostgreSQL that the agent does not know. */
final class VersionConsent {
    @Option(names = PostgresVersions.ALLOW_OPTION,
            description = "Accept a PostgreSQL newer than " + PostgresVersions.NEWEST + ", with fewer guarantees.")
    private boolean allowed;

    /** Refuses an unknown version, or warns of it if the option is given. */
    void require(int major, Terminal terminal) {
        if (PostgresVersions.isKnown(major)) {
            return;
        }
        if (major < PostgresVersions.OLDEST) {
            throw new CtlError("PostgreSQL " + major + " is too old; use " + PostgresVersions.OLDEST + " or newer");
        }
        if (!allowed) {
            throw new CtlError(PostgresVersions.refusal(major));
        }
        terminal.line("WARNING: " + PostgresVersions.missingGuarantees(major) + ".");
    }
}
