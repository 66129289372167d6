package io.matriarch.beside;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** What Patroni did, from {@code patroni.txt}, and what is different here for a reason, from {@code different.txt}. */
final class Outcomes {

    private static final String MODE = System.getProperty("matriarch.beside", "");
    private static final boolean RECORDS = MODE.equals("record");
    private static final Pattern ONLY = Pattern.compile(System.getProperty("matriarch.beside.only", ""));
    private static final Path PATRONI = Sequence.DIRECTORY.resolve("patroni.txt");
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final Duration LAST_LOOK = Duration.ofMillis(700);

    private final Map<String, List<String>> recorded = Sequence.blocks(PATRONI);
    private final Map<String, List<String>> different = Sequence.blocks(Sequence.DIRECTORY.resolve("different.txt"));
    private final Map<String, List<String>> own = new LinkedHashMap<>();
    private final Path seenHere;

    /** @param seenHere where to write what Matriarch did */
    Outcomes(Path seenHere) {
        this.seenHere = seenHere;
    }

    /** Who does the sequences in this run. */
    static Product product() {
        return RECORDS ? Product.PATRONI : Product.MATRIARCH;
    }

    /** Whether a sequence is done in this run. */
    static boolean isWanted(String name, boolean always) {
        return (always || !MODE.isEmpty() || !ONLY.pattern().isEmpty()) && ONLY.matcher(name).find();
    }

    /**
     * Compares, or writes down what Patroni did.
     *
     * @param end what is to be seen when nothing has changed for so long
     */
    void judge(String name, Function<Duration, List<String>> end) throws IOException {
        if (RECORDS) {
            recorded.put(name, end.apply(QUIET));
            Files.writeString(PATRONI, "# What " + Product.recorded() + " on etcd does. Written by -Dmatriarch.beside=record.\n\n"
                    + Sequence.text(inOrder()));
            return;
        }
        List<String> expected = expected(name);
        List<String> seen = end.apply(LAST_LOOK);
        if (!seen.equals(expected)) {
            seen = end.apply(QUIET);
        }
        own.put(name, seen);
        Files.writeString(seenHere, Sequence.text(own));
        assertEquals(String.join("\n", expected), String.join("\n", seen));
    }

    /** As in {@code sequences.txt}; those with two clusters, which are not written there, come last. */
    private Map<String, List<String>> inOrder() {
        Map<String, List<String>> inOrder = new LinkedHashMap<>();
        Sequence.all().stream().map(Sequence::name).filter(recorded::containsKey).forEach(name -> inOrder.put(name, recorded.get(name)));
        TwoClustersIT.SEQUENCES.stream().filter(recorded::containsKey).forEach(name -> inOrder.put(name, recorded.get(name)));
        return inOrder;
    }

    /** What Patroni did, with the lines changed that differ for a reason. */
    private List<String> expected(String name) {
        List<String> expected = new ArrayList<>(recorded.getOrDefault(name, List.of("not recorded")));
        int at = -1;
        for (String line : different.getOrDefault(name, List.of())) {
            if (line.startsWith("- ")) {
                at = expected.indexOf(line.substring(2));
                assertTrue(at >= 0, () -> "different.txt: Patroni no longer says " + line.substring(2));
                expected.remove(at);
            } else if (line.startsWith("+ ")) {
                at = Math.max(at, 0);
                expected.add(at++, line.substring(2));
            }
        }
        return expected;
    }

    void assertReasons() {
        different.forEach((name, lines) -> {
            assertTrue(recorded.containsKey(name), () -> "different.txt tells of a sequence that was not recorded: " + name);
            assertTrue(lines.stream().anyMatch(line -> line.startsWith("why: ")), () -> "different.txt does not say why: " + name);
        });
    }
}
