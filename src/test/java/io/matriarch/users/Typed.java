package io.matriarch.users;

/**
 * A scalar as somebody types it into a YAML file.
 *
 * @param yaml what stands in the file; a text of several lines is written as a block
 * @param text what it stands for
 */
public record Typed(String yaml, String text) {

    /** Without quotes: {@code 0}, {@code off}, {@code 128MB}. */
    public static Typed plain(String text) {
        return new Typed(text, text);
    }

    /** In single quotes. */
    static Typed quoted(String text) {
        return new Typed("'" + text.replace("'", "''") + "'", text);
    }

    /** Several lines after {@code |}. */
    static Typed lines(String text) {
        return new Typed("|", text);
    }

    /** The quotes of a value that was written with them belong to YAML. */
    Typed unquoted() {
        return new Typed(yaml, yaml.startsWith("'") ? yaml.substring(1, yaml.length() - 1) : text);
    }

    boolean isBlock() {
        return yaml.equals("|");
    }
}
