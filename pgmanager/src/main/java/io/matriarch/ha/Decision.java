package io.matriarch.ha;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What to do and why.
 *
 * @param rule    stable name of the branch that decided
 * @param reason  Patroni's sentence where it has one; operators search logs for it
 * @param effects performed in order
 * @param next    look again after this long, unless something happens before
 * @param notes   further sentences for the log, each said when it comes up
 */
public record Decision(Rule rule, String reason, List<Effect> effects, HaMemory memory, Duration next,
                       List<Note> notes) {

    public Decision {
        effects = List.copyOf(effects);
        notes = List.copyOf(notes);
    }

    public Decision(Rule rule, String reason, List<Effect> effects, HaMemory memory, Duration next) {
        this(rule, reason, effects, memory, next, List.of());
    }

    Decision withRule(Rule newRule) {
        return new Decision(newRule, reason, effects, memory, next, notes);
    }

    /** Returns the same decision with another reason. */
    public Decision withReason(String newReason) {
        return new Decision(rule, newReason, effects, memory, next, notes);
    }

    /** Returns the same decision with these effects instead of its own. */
    public Decision withEffects(List<Effect> newEffects) {
        return new Decision(rule, reason, newEffects, memory, next, notes);
    }

    Decision withMemory(HaMemory newMemory) {
        return new Decision(rule, reason, effects, newMemory, next, notes);
    }

    Decision withNext(Duration newNext) {
        return new Decision(rule, reason, effects, memory, newNext, notes);
    }

    /** Looks again after this long, unless the decision already looks sooner. */
    Decision withNextAtMost(Duration limit) {
        return limit.compareTo(next) < 0 ? withNext(limit) : this;
    }

    /** Replaces the notes. */
    Decision withNotes(List<Note> newNotes) {
        return new Decision(rule, reason, effects, memory, next, newNotes);
    }

    /** Adds a note after the present ones. */
    Decision withNote(Note note) {
        List<Note> all = new ArrayList<>(notes);
        all.add(note);
        return withNotes(all);
    }

    Decision withoutNotes() {
        return withNotes(List.of());
    }

    /** What is wrong with the data of this member, so that it neither leads nor follows until somebody has seen to it. */
    public Optional<String> problem() {
        return switch (rule) {
            case WRONG_CLUSTER, DATA_UNREADABLE, DATA_DAMAGED, AHEAD_OF_PRIMARY, CLONES_SUSPENDED,
                    UPGRADE_KEEPS_IN_PLACE -> Optional.of(reason);
            default -> Optional.empty();
        };
    }

    /** A sentence beside the reason. */
    public record Note(boolean warning, String text) {

        static Note info(String text) {
            return new Note(false, text);
        }

        static Note warning(String text) {
            return new Note(true, text);
        }
    }
}
