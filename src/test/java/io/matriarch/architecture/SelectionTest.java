package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.matriarch.architecture.Selection.Glob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SelectionTest {

    private static final String TESTS = "src/test/java/io/matriarch/";
    private static final List<String> CLASSES = Sources.all().stream().map(Sources.SourceFile::path)
            .filter(path -> path.startsWith(TESTS) && path.matches(".*(Test|IT)\\.java"))
            .map(path -> path.replace(TESTS, "").replace(".java", "").replace('/', '.')).toList();

    /** A renamed or retagged test would otherwise leave the merge run unnoticed. */
    @Test
    void everyPatternMatchesATest() throws IOException, ClassNotFoundException {
        String pom = Files.readString(Path.of("src/test/pom.xml"));
        List<Glob> unused = new ArrayList<>();
        for (Glob glob : Selection.defined().values().stream().flatMap(List::stream).toList()) {
            boolean hasExecution = glob.execution().equals("*") || pom.contains("<id>" + glob.execution() + "</id>");
            if (!hasExecution || !matchesATest(glob)) {
                unused.add(glob);
            }
        }
        assertEquals(List.of(), unused);
    }

    private static boolean matchesATest(Glob glob) throws IOException, ClassNotFoundException {
        for (String name : CLASSES.stream().filter(glob::hasClass).toList()) {
            Class<?> type = Class.forName("io.matriarch." + name, false, SelectionTest.class.getClassLoader());
            boolean hasMethod = glob.method().equals("*")
                    || Stream.of(type.getDeclaredMethods()).anyMatch(method -> glob.hasMethod(method.getName()));
            if (hasMethod && isInPart(name, glob.execution())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInPart(String testClass, String execution) throws IOException {
        String tag = Map.of("clusters", "CLUSTERS", "newest", "NEWEST", "timing", "TIMING").get(execution);
        return tag == null
                || Files.readString(Path.of(TESTS + testClass.replace('.', '/') + ".java")).contains("Part." + tag);
    }

    @Test
    void everyIntegrationTestBelongsToAFeature() {
        Map<String, List<Glob>> features = Selection.defined();
        features.remove("merge");
        List<Glob> globs = features.values().stream().flatMap(List::stream).toList();
        List<String> integrationTests = CLASSES.stream().filter(name -> name.endsWith("IT")).toList();
        assertTrue(integrationTests.contains("process.SmokeIT"));
        assertEquals(List.of(), integrationTests.stream()
                .filter(name -> globs.stream().noneMatch(glob -> glob.hasClass(name))).toList());
    }

    @Test
    void aPatternCanNameAnExecutionAndAMethod() throws ClassNotFoundException {
        assertEquals(1, discovered("merge", "timing", "chaos.SilentFaultsIT"));
        assertEquals(0, discovered("merge", "clusters", "chaos.SilentFaultsIT"));
        long all = discovered("", "timing", "chaos.SilentFaultsIT");
        assertTrue(all > 1);
        assertEquals(all, discovered("merge failover", "timing", "chaos.SilentFaultsIT"));
    }

    private static long discovered(String names, String execution, String testClass) throws ClassNotFoundException {
        Launcher launcher = LauncherFactory.create(LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .addPostDiscoveryFilters(new Selection(names, execution)).build());
        Class<?> type = Class.forName("io.matriarch." + testClass, false, SelectionTest.class.getClassLoader());
        return launcher.discover(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(type)).build())
                .countTestIdentifiers(test -> test.isTest());
    }

    @Test
    void aFeatureLeavesOutOtherTests() {
        assertTrue(new Selection("backup", "newest").includes("process.RestoreIT", "any"));
        assertFalse(new Selection("backup", "newest").includes("process.UpgradeIT", "any"));
    }

    @Test
    void mavenItselfSeesTheClassesOfAllExecutions() {
        assertTrue(new Selection("merge", "").includes("ha.DeciderTest", "any"));
    }

    @Test
    void anUnknownNameIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new Selection("bakup", "newest"));
    }
}
