package io.matriarch.config;

/** Turns text into one word of a POSIX shell. Released versions compare the results, so these must not change. */
@Internal
public final class ShellQuoting {

    private ShellQuoting() {
    }

    public static String always(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** Quotes the text if a shell needs it, or if it contains a character of {@code alsoFor}. */
    public static String ifNeeded(String text, String alsoFor) {
        boolean isPlain = text.matches("[\\w./:@%+=,-]+") && text.chars().allMatch(c -> alsoFor.indexOf(c) < 0);
        return isPlain ? text : always(text);
    }
}
