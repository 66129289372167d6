package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Test clusters come from {@code ClusterBuilder}, and their settings are changed by key path. */
class ClusterBuilderUseTest {

    private static final List<Sources.SourceFile> SOURCES = Sources.all().stream()
            .filter(file -> file.room().equals("tools.drill") || file.text().contains("io.matriarch.tools.drill."))
            .filter(file -> !file.name().equals(ClusterBuilderUseTest.class.getSimpleName())).toList();

    @Test
    void onlyTheBuilderMakesAPlan() {
        assertEquals(Set.of("ClusterBuilder"),
                filesWith("new LocalCluster\\.Plan\\(|Plan\\.usual\\(|import [\\w.]*\\.LocalCluster\\.Plan;"));
    }

    @Test
    void onlyKnownClassesReadANodesFileAsText() {
        String read = "Files\\.(?:readString|readAllLines|readAllBytes|lines)\\(\\s*";
        String directly = read + "[\\w.()]*configFile\\(\\)";
        String byVariable = "Path (\\w+) = [\\w.()]*configFile\\(\\);(?s:.*?)" + read + "\\1\\)";
        Set<String> known = Set.of(
                "RoutedCluster", // the released method edit
                "BadInputIT", // counts lines
                "NodeDisks", "Site"); // put the same text back
        assertEquals(known, filesWith(directly + "|" + byVariable + "|RoutedCluster(?:\\.|::)edit\\b"),
                "use YamlSettings");
    }

    private static Set<String> filesWith(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return SOURCES.stream().filter(file -> pattern.matcher(file.code()).find()).map(Sources.SourceFile::name)
                .collect(Collectors.toSet());
    }
}
