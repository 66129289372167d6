package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.config.ConfigDocument;
import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reader of local files and the reader of {@code edit-config} have the same limits. */
class YamlLimitsTest {

    private static final String CYCLE = "an alias inside its own anchor";

    static Stream<Arguments> excessive() {
        return Stream.of(
                arguments("a: &a [*a]", CYCLE),
                arguments("a: &a {b: *a}", CYCLE),
                arguments(named("doubling", doubling("[*p, *p]")), "limit of 100,000 values"),
                arguments(named("long list", "a: [" + "0,".repeat(210_000) + "]"), "limit of 100,000 values"),
                arguments(named("nested", "a: " + nested(5000, "1")), "limit of 50 levels"),
                arguments(named("nested by an alias", "a: &a " + nested(30, "1") + "\nb: " + nested(30, "*a")),
                        "limit of 50 levels"),
                arguments(named("aliases", "a: &a []\nb: [" + "*a, ".repeat(51) + "]"), "limit of 50 aliases"),
                arguments(named("long text", "#\n".repeat(1_600_000) + "a: 1"), "limit of 3,145,728 characters"),
                arguments(named("repeated text", "a: &a " + "x".repeat(4000) + "\nb: [" + "*a, ".repeat(800) + "]"),
                        "limit of 3,145,728 characters"));
    }

    @ParameterizedTest
    @MethodSource("excessive")
    void everyReaderNamesTheLimit(String text, String limit) {
        assertSays(limit, assertThrows(CtlError.class, () -> YamlText.parse(text)));
        assertSays(limit, assertThrows(ConfigException.class, () -> asFile(text)));
        assertSays(limit, assertThrows(CtlError.class, () -> new YamlEdit(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags: &a {<<: *a}", "tags: &a {<<: [*a]}", "tags: &a {<<: *a, b: {<<: *a}}",
        "tags: &a {s: &s [*a], <<: *s}"})
    void aFileCannotMergeAMappingIntoItself(String text) {
        assertSays("f.yml line 1: the YAML has " + CYCLE, assertThrows(ConfigException.class, () -> asFile(text)));
    }

    @Test
    void aReusedAnchorDoesNotMakeAScalarMergeable() {
        assertSays("only mappings can be merged",
                assertThrows(ConfigException.class, () -> asFile("s: &s [&a x]\ntags: &a {<<: *s}")));
    }

    @Test
    void mergesCannotMultiplyKeys() {
        String text = doubling("{<<: [*p, *p]}").replace("{x: 1}", "{[x]: 1}");
        assertSays("a key must be a scalar", assertThrows(ConfigException.class, () -> asFile(text)));
        assertThrows(CtlError.class, () -> new YamlEdit(text).set("a0.y", "z"));
    }

    @Test
    void anEndlessFileIsNotReadToItsEnd() {
        assertSays("limit of 3,145,728 characters", assertThrows(ConfigException.class,
                () -> ConfigLoader.load(Optional.of(Path.of("/dev/zero")), Map.of())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: !!int hunter2", "a: !!float hunter2", "a: !!float ''", "a: !!map hunter2"})
    void aValueThatDoesNotFitItsTypeIsAnOrdinaryError(String text) {
        assertThrows(CtlError.class, () -> YamlText.parse(text));
        assertFalse(assertThrows(ConfigException.class, () -> asFile(text)).getMessage().contains("hunter2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: 1\nb: \"\\UF0600010\"", "a: 1\nb: \"\\x"})
    void anImpossibleEscapeIsAnOrdinaryError(String text) {
        String complaint = "line 2: not a valid escape";
        assertSays(complaint, assertThrows(CtlError.class, () -> YamlText.parse(text)));
        assertSays(complaint, assertThrows(ConfigException.class, () -> asFile(text)));
        assertThrows(CtlError.class, () -> new YamlEdit(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: 1\nb: !%09 x", "a: 1\nb: !x%20 [1]", "a: 1\nb: !<%0Ax> {}"})
    void aTagThatEscapesASpaceIsAnOrdinaryError(String text) {
        String complaint = "line 2: not a valid tag";
        assertSays(complaint, assertThrows(CtlError.class, () -> YamlText.parse(text)));
        assertSays(complaint, assertThrows(ConfigException.class, () -> asFile(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: 1\nb:\u00a0x\nc: 2", "a:\n\u00a0 b: 1\n  c: 2", "\nb:\u202fx\n\n# note\nc: 2",
        "a: \"x\u00a0y\"\nb:\u00a0\n  c: 1"})
    void aPastedSpaceIsNamedWithItsLine(String text) {
        String complaint = "line 2 has the character U+";
        assertSays(complaint, assertThrows(CtlError.class, () -> YamlText.parse(text)));
        assertSays(complaint, assertThrows(ConfigException.class, () -> asFile(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags:\n\u00a0\u00a0nofailover: true", "tags:\n  nofailover:\u00a0true"})
    void aPastedSpaceIsAlsoNamedIfTheTextIsValidYaml(String text) {
        assertSays("line 2 has the character U+00A0", assertThrows(ConfigException.class,
                () -> ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", text))));
    }

    @Test
    void theLimitsThemselvesAreAllowed() throws ConfigException {
        String text = "a: &a " + nested(49, "1") + "\nb: &b []\nc: [" + "*b, ".repeat(50) + "]";
        assertEquals(YamlText.parse(text), asFile(text));
    }

    @Test
    void releasedMergesKeepTheirValues() throws ConfigException {
        String repeated = doubling("{<<: [*p, *p]}");
        assertEquals(Map.of("x", 1), asFile(repeated).get("a25"));
        assertEquals(asFile(repeated), YamlText.parse(repeated));
        assertEquals(Map.of("x", 1, "b", Map.of("x", 1)), asFile("&a {x: 1, b: {<<: *a}}"));
        assertEquals(Map.of("x", 1), YamlText.parse("&a {<<: *a, x: 1}"));
    }

    /** Returns 25 anchored values, in each of which {@code *p} stands for the previous one. */
    private static String doubling(String value) {
        StringBuilder text = new StringBuilder("a0: &a0 {x: 1}\n");
        for (int i = 1; i <= 25; i++) {
            text.append("a" + i + ": &a" + i + " " + value.replace("*p", "*a" + (i - 1)) + "\n");
        }
        return text.toString();
    }

    private static String nested(int levels, String value) {
        return "[".repeat(levels) + value + "]".repeat(levels);
    }

    private static Map<String, Object> asFile(String text) throws ConfigException {
        return ConfigDocument.of(Map.of("f.yml", text)).values();
    }

    private static void assertSays(String part, Exception error) {
        assertTrue(error.getMessage().contains(part), error.getMessage());
    }
}
