package io.matriarch.tools.migrate;

import io.matriarch.cluster.MemberName;
import io.matriarch.store.Bytes;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The steps in the embedded store that do not depend on how the old store is reached. */
final class NewStore {

    private NewStore() {
    }

    /**
     * Begins a migration unless one has begun: writes its note, and a gate in place of the leader key.
     *
     * @return false if the cluster has already been migrated
     */
    static boolean enter(Side fresh, Consumer<String> say, Supplier<Note> first) {
        Optional<Note> found = Note.of(fresh.read());
        if (found.isPresent() && found.get().isUnderWay(Note.Direction.BACK)) {
            throw new MigrationException("a rollback is in progress; finish it with 'migrate rollback'");
        }
        if (found.isPresent() && found.get().direction() == Note.Direction.FORWARD) {
            boolean finished = found.get().finished();
            say.accept(finished ? "The cluster is already on the new store; nothing was done."
                    : "A migration is in progress; resuming it.");
            return !finished;
        }
        Note note = first.get();
        fresh.settle(seen -> {
            if (Note.of(seen).equals(Optional.of(note))) {
                return Optional.empty();
            }
            Change change = seen.change().put(Picture.NOTE, note.write()).put(Picture.LEADER, Bytes.of(Picture.GATE));
            seen.raw().keySet().stream().filter(name -> !name.equals(Picture.NOTE) && !name.equals(Picture.LEADER))
                    .forEach(change::delete);
            return Optional.of(change);
        });
        say.accept("Migration started. No member can become the leader in " + fresh.name() + " yet.");
        return true;
    }

    /** Removes the gate. */
    static void open(Side fresh, MemberName leader, Consumer<String> say) {
        fresh.settle(seen -> !seen.isGated() ? Optional.empty()
                : Optional.of(seen.freeLockFor(leader).put(Picture.NOTE, Note.required(seen).open().write())));
        say.accept("The primary can now take the leader lock in " + fresh.name() + ".");
    }

    /** Puts the gate back. */
    static void close(Side fresh, MemberName leader, Consumer<String> say) {
        fresh.settle(seen -> seen.isGated() ? Optional.empty() : Optional.of(seen.change()
                .put(Picture.LEADER, Bytes.of(Picture.GATE))
                .put(Picture.NOTE, Note.required(seen).ledBy(leader).write())));
        say.accept("No member can become the leader in " + fresh.name() + " any more.");
    }

    /** Changes the note; applying {@code change} twice must equal applying it once. */
    static void update(Side fresh, UnaryOperator<Note> change) {
        fresh.settle(seen -> {
            Note before = Note.required(seen);
            Note after = change.apply(before);
            return after.equals(before) ? Optional.empty()
                    : Optional.of(seen.change().put(Picture.NOTE, after.write()));
        });
    }
}
