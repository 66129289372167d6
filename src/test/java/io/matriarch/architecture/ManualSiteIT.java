package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The site that MkDocs builds. Its dialect of Markdown is stricter than that of a Git host. */
class ManualSiteIT {

    private static final Pattern LINK = Pattern.compile("(?:href|src)=\"(?!https?:|/)([^\"#]*)(?:#([^\"]*))?\"");
    /** A fence, a table or a list item that has become part of a paragraph. */
    private static final Pattern UNRENDERED =
            Pattern.compile("(?m)(?:```|<code>(?:sh|text|yaml|sql)$|\\|---|^ *(?:-|\\d\\.) ).*");

    @Test
    void everyPageIsRenderedLinkedAndSearchable(@TempDir Path site) throws Exception {
        Process build = new ProcessBuilder(Program.MKDOCS.command(), "build", "-f", "packaging/site/mkdocs.yml",
                "--site-dir", site.toString()).redirectErrorStream(true).start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, build.waitFor(), output);

        String searchIndex = Files.readString(site.resolve("search/search_index.json"));
        List<String> faults = new ArrayList<>();
        try (var pages = Files.newDirectoryStream(Path.of("packaging/docs"), "*.md")) {
            for (Path page : pages) {
                String name = page.getFileName().toString().replace(".md", ".html");
                assertTrue(searchIndex.contains('"' + name), name + " cannot be searched");
                faults(site.resolve(name)).forEach(fault -> faults.add(name + ": " + fault));
            }
        }
        assertTrue(faults.isEmpty(), String.join("\n", faults));
    }

    private static List<String> faults(Path page) throws IOException {
        String html = Files.readString(page).replaceAll("(?s)<pre.*?</pre>", "");
        List<String> faults = new ArrayList<>();
        UNRENDERED.matcher(html).results().forEach(text -> faults.add("not rendered: " + text.group()));
        Matcher link = LINK.matcher(html);
        while (link.find()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            boolean hasAnchor = link.group(2) != null && !link.group(2).isEmpty();
            boolean isAlive = Files.exists(target)
                    && (!hasAnchor || Files.readString(target).contains("id=\"" + link.group(2) + '"'));
            if (!isAlive) {
                faults.add("dead: " + link.group());
            }
        }
        return faults;
    }
}
