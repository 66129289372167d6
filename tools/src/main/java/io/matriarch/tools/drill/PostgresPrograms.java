package io.matriarch.tools.drill;

import io.matriarch.tools.host.InstalledPostgres;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A directory with PostgreSQL's programs.
 *
 * @param version what {@code postgres --version} says, for example {@code 15.4}
 */
public record PostgresPrograms(Path binDir, String version) {

    /**
     * The newest PostgreSQL of this machine that is new enough: on the search path or where packages put it.
     *
     * @param searchPath the variable PATH
     */
    public static Optional<PostgresPrograms> newest(String searchPath) {
        return DrillException.translating(() -> InstalledPostgres.newest(searchPath)).map(PostgresPrograms::of);
    }

    /** What is in a directory; empty when a program is missing or too old. */
    public static Optional<PostgresPrograms> at(Path binDir) {
        return DrillException.translating(() -> InstalledPostgres.at(binDir)).map(PostgresPrograms::of);
    }

    private static PostgresPrograms of(InstalledPostgres found) {
        return new PostgresPrograms(found.binDir(), found.version());
    }
}
