package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import io.matriarch.doctor.FactsDocument;
import io.matriarch.doctor.MemberFacts;
import io.matriarch.doctor.ServerFacts;
import io.matriarch.rest.JsonText;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Reads what a member's route {@code /doctor} says of its PostgreSQL. Pure. */
@Internal
public final class ServerAnswer {

    /** How long to wait for that route. A member's own checks end before it. */
    public static final Duration PATIENCE = Duration.ofMillis(4200);

    private ServerAnswer() {
    }

    /** Returns empty if the answer does not have it. */
    public static Optional<ServerFacts> read(String answer) {
        return facts(answer).flatMap(MemberFacts::server);
    }

    /** Returns all facts of the answer; empty if it has none. */
    public static Optional<MemberFacts> facts(String answer) {
        try {
            if (JsonText.read(answer) instanceof Map<?, ?> all && all.get("facts") instanceof Map<?, ?> facts) {
                return Optional.of(FactsDocument.read(MemberFacts.class, facts));
            }
            return Optional.empty();
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }
}
