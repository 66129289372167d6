package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The results of {@code pg_amcheck} in the restore tests. Names and details must not reach a route that needs no
 * credentials.
 *
 * @param took        how long the last run took
 * @param checked     the number of relations that it found sound
 * @param resumeAfter the next run begins after this relation; empty if the last run has visited all
 * @param flaws       of all runs. A flaw stays until its relation is found sound, or is gone
 * @param obstacle    why the last run was not possible
 */
@Internal
public record AmcheckState(Duration took, int checked, Optional<RelationId> resumeAfter, List<Flaw> flaws,
                           Optional<String> obstacle) {

    public static final AmcheckState NONE =
            new AmcheckState(Duration.ZERO, 0, Optional.empty(), List.of(), Optional.empty());

    /** The OIDs of a database and of a relation in it. The relation 0 stands for the database itself. */
    public record RelationId(long database, long relation) {
    }

    /** A relation that is damaged, or could not be checked. */
    public record Flaw(RelationId id, String name, boolean damaged, String detail) {
    }

    /** Returns the state after a run that was not possible. */
    public AmcheckState prevented(String reason) {
        return new AmcheckState(Duration.ZERO, 0, resumeAfter, flaws, Optional.of(reason));
    }

    public List<Flaw> damaged() {
        return flaws.stream().filter(Flaw::damaged).toList();
    }
}
