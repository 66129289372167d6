package io.matriarch.tools.setup;

import io.matriarch.config.Internal;
import java.util.Locale;
import java.util.Set;

/** Text as a value of YAML that every reader takes for that very text. Pure. */
@Internal
public final class YamlScalar {

    private static final Set<String> WORDS = Set.of("y", "n", "yes", "no", "on", "off", "true", "false", "null");

    private YamlScalar() {
    }

    /** Checks whether a text needs no quotes, because no reader could take it for something else. */
    public static boolean isPlain(String text) {
        return text.matches("[A-Za-z/][\\w./-]*(?::\\d+)?|\\d+(?:\\.\\d+){3}:\\d+")
                && !WORDS.contains(text.toLowerCase(Locale.ROOT));
    }

    static String of(String text) {
        if (isPlain(text)) {
            return text;
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').appendCodePoint(c);
            } else if ((c >= ' ' && c < 0x7f) || Character.isLetterOrDigit(c)) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append("\\U%08x".formatted(c));
            }
        });
        return quoted.append('"').toString();
    }
}
