package io.matriarch.harness;

import java.util.Comparator;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Edits configuration files as text. Chained calls of {@code replace} rewrite the random ports that they insert. */
public final class TextEdits {

    private TextEdits() {
    }

    /** Replaces each key by its value in one pass. The longest key wins, and no key ends inside a number. */
    public static String replace(String text, Map<String, String> replacements) {
        String anyKey = replacements.keySet().stream().sorted(Comparator.comparingInt(String::length).reversed())
                .map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile("(?:" + anyKey + ")(?!(?<=\\d)\\d)").matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(replacements.get(found.group())));
    }
}
