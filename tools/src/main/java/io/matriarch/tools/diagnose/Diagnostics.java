package io.matriarch.tools.diagnose;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.Invocation;
import java.util.Map;
import java.util.function.Function;

/** The commands of this package. */
@Internal
public final class Diagnostics {

    private Diagnostics() {
    }

    /** Adds them by name, in the order of the help. */
    public static void addTo(Map<String, Function<Invocation, Object>> commands) {
        commands.put("top", TopCommand::new);
        commands.put("explain", ExplainCommand::new);
        commands.put("doctor", DoctorCommand::new);
        commands.put("events", EventsCommand::new);
    }
}
