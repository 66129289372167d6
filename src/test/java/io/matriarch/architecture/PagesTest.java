package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Readers get where a link promises, and the index leads to every page. */
class PagesTest {

    private static final Path README = Path.of("README.md");
    private static final Path PAGES = Path.of("packaging/docs");

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        assertEquals(List.of(), Pages.deadLinks(README, PAGES));
    }

    @Test
    void theIndexLeadsToEveryPage() throws IOException {
        assertTrue(Files.readString(README).contains("](packaging/docs/index.md)"));
        String index = Files.readString(PAGES.resolve("index.md"));
        try (Stream<Path> files = Files.list(PAGES)) {
            assertEquals(List.of("index.md"), files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".md") && !index.contains("](" + name + ") |")).toList());
        }
    }

    @Test
    void theManualAvoidsMisleadingWords() throws IOException {
        assertEquals(List.of(), Wording.inDocuments(README.toString(), PAGES.toString()));
    }

    /** A class is named as {@code ha/Decider}, by its package and its name. */
    @Test
    void theClassesThatDevelopersAreSentToExist() throws IOException {
        List<String> classes = Sources.main().stream().map(Sources.SourceFile::path).toList();
        List<String> named = Pattern.compile("`((?:[a-z]+/)+[A-Z]\\w+)`").matcher(Files.readString(PAGES.resolve("development.md"))).results()
                .map(name -> "/io/matriarch/" + name.group(1) + ".java").distinct().toList();
        assertTrue(named.size() > 30, "only " + named);
        assertEquals(List.of(), named.stream().filter(name -> classes.stream().noneMatch(path -> path.endsWith(name))).toList());
    }
}
