package io.matriarch.rest.console;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Something to do, as an explanation words it: the command stands before the first colon or after the last one.
 *
 * @param command to be typed; empty where there is none
 * @param on      the host where that has to be; empty for any node
 */
record Remedy(String text, Optional<String> command, Optional<String> on) {

    private static final String PROGRAM = "(?:matriarch|systemctl) [a-z]";
    private static final Pattern FIRST = Pattern.compile("(" + PROGRAM + "[^:]*): (.+)");
    private static final Pattern LAST = Pattern.compile("(.+): (" + PROGRAM + ".*?)(?: \\(on ([^()]+)\\))?");

    static Remedy parse(String line) {
        Matcher first = FIRST.matcher(line);
        if (first.matches()) {
            return new Remedy(first.group(2), Optional.of(first.group(1)), Optional.empty());
        }
        Matcher last = LAST.matcher(line);
        return last.matches() ? new Remedy(last.group(1), Optional.of(last.group(2)), Optional.ofNullable(last.group(3)))
                : new Remedy(line, Optional.empty(), Optional.empty());
    }

    Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("text", text);
        document.put("command", command.orElse(null));
        document.put("on", on.orElse(null));
        return document;
    }
}
