package io.matriarch.architecture;


/** Builds a generated page of the manual. Only table rows exceed 120 columns. */
public final class MarkdownPage {

    private static final int WIDTH = 120;

    private final StringBuilder text = new StringBuilder();

    public MarkdownPage(String title) {
        text.append("# ").append(title).append('\n');
    }

    /** Escapes plain text, such as a help text. */
    public static String escape(String plain) {
        return plain.replace("\\", "\\\\").replace("*", "\\*").replace("<", "&lt;").replace("|", "\\|");
    }

    public static String code(String name) {
        return "`" + name + "`";
    }

    /** Adds a heading, paragraphs or a fenced block after a blank line. Long lines are wrapped at spaces. */
    public void block(String markdown) {
        text.append('\n');
        markdown.stripTrailing().lines().forEach(this::wrap);
    }

    public void table(String... headings) {
        text.append('\n');
        row(headings);
        text.append("|---".repeat(headings.length)).append("|\n");
    }

    public void row(String... cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    public String text() {
        return text + "\nThis page is generated from the source code by `GeneratedPagesTest`.\n";
    }

    private void wrap(String line) {
        int indent = line.length() - line.stripLeading().length();
        int end = line.lastIndexOf(' ', WIDTH);
        if (line.length() <= WIDTH || end <= indent) {
            text.append(line.stripTrailing()).append('\n');
            return;
        }
        text.append(line, 0, end).append('\n');
        wrap(" ".repeat(indent) + line.substring(end).strip());
    }
}
