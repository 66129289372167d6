package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual whose code blocks a test runs. */
record ManualPage(String name) {

    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)\n *```");

    /** Returns the only code block that contains this text, without the indentation of its list item. */
    String block(String text) throws IOException {
        List<String> blocks = BLOCK.matcher(Files.readString(Path.of("packaging/docs", name))).results()
                .map(block -> block.group(1).stripIndent()).filter(block -> block.contains(text)).toList();
        assertEquals(1, blocks.size(), "blocks of " + name + " with " + text);
        return blocks.get(0);
    }
}
