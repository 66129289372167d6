package io.matriarch.removal;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.util.Locale;

/**
 * Why data may be removed.
 *
 * @param reason  a clause for the operator
 * @param mounts  as they were before the facts were read. A path below another mount names other data
 * @param premise reads those facts again
 */
@Internal
public record Proof(Kind kind, String reason, MountTable mounts, Premise premise) {

    /** The grounds for a removal. */
    public enum Kind {
        /** Matriarch has made it in an empty or private place, and it has never served. */
        OWN_COPY,
        /** Newer data has taken its place. */
        SUPERSEDED,
        /** An operator has run a command whose plan names the removal. */
        ORDERED;

        /** Returns the name in events. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A fact on which a proof rests. */
    public interface Premise {
        /** Throws if the fact is false or cannot be read. */
        void verify() throws IOException;
    }

    /** Returns the proof for what was made since the given mounts were read. */
    public static Proof ownCopy(String reason, MountTable atCreation) {
        return new Proof(Kind.OWN_COPY, reason, atCreation, () -> { });
    }

    /** Returns a proof whose premise reads all its facts from the disk or from a server. */
    public static Proof of(Kind kind, String reason, Premise premise) throws IOException {
        return new Proof(kind, reason, MountTable.read(), premise);
    }

    /** Returns this proof with one more premise. */
    public Proof and(Premise other) {
        return new Proof(kind, reason, mounts, () -> {
            premise.verify();
            other.verify();
        });
    }

    /** Fails a premise unless the fact holds. */
    public static void require(boolean fact, String otherwise) throws IOException {
        if (!fact) {
            throw new IOException(otherwise);
        }
    }
}
