package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.util.List;

/**
 * Words put before every server program, for example to run it as another operating system user. The program must
 * replace the prefix (exec), so that both have one process id.
 */
@Internal
public record CommandPrefix(List<String> words) {

    public static final CommandPrefix NONE = new CommandPrefix(List.of());

    public CommandPrefix {
        words = List.copyOf(words);
    }
}
