package io.matriarch.beside;

import io.matriarch.harness.Part;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same ordinary sequences on Patroni and on Matriarch end in the same state, with the same callbacks, or in what
 * {@code different.txt} says of them.
 *
 * <p>What Patroni did is kept in {@code patroni.txt}. {@code -Dmatriarch.beside=record} has it done again by the Patroni that is
 * installed, {@code -Dmatriarch.beside=all} does all sequences and not only those of every build. With
 * {@code -Dmatriarch.beside.only=PATTERN} those alone whose name has the pattern.
 */
@Tag(Part.PATRONI)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BesideIT {

    private final Outcomes outcomes = new Outcomes(Path.of("target", "beside.txt"));
    private Site site;

    static List<Sequence> sequences() {
        return Sequence.all().stream().filter(s -> Outcomes.isWanted(s.name(), s.always())).toList();
    }

    @BeforeAll
    void start(@TempDir Path dir, @TempDir Path store) throws Exception {
        site = new Site(Outcomes.product(), 3, dir, store);
        site.start();
    }

    @AfterAll
    void stop() {
        if (site != null) {
            site.close();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sequences")
    void endsAsWithPatroni(Sequence sequence) throws Exception {
        site.tidy();
        Picture picture = site.picture();
        Steps steps = new Steps(site, picture, sequence.isBlindToReplicas());
        for (String step : sequence.steps()) {
            steps.run(step);
        }
        site.awaitAgents();
        outcomes.judge(sequence.name(), quiet -> with(steps, site.steady(picture, sequence.isBlindToReplicas(), quiet)));
    }

    private static List<String> with(Steps steps, List<String> lines) {
        List<String> all = new ArrayList<>(steps.refused());
        all.addAll(lines);
        return all;
    }

    @Test
    void everyDifferenceHasAReason() {
        outcomes.assertReasons();
    }
}
