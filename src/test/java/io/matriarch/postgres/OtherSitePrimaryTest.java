package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Timeline;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class OtherSitePrimaryTest {

    private static final Timeline THIRD = new Timeline(3);
    private static final Optional<OtherSitePrimary.Stream> STREAM =
            Optional.of(new OtherSitePrimary.Stream("42", "noon", "host-b", THIRD));

    private final Queue<Runnable> questions = new ArrayDeque<>();
    private Timeline written = THIRD;
    private long now;
    private final OtherSitePrimary primary = new OtherSitePrimary(system -> written, questions::add, () -> now);

    @Test
    void aSilentSiteIsAskedOnceAndNotWaitedFor() {
        assertEquals(Timeline.UNKNOWN, primary.timeline(STREAM));
        now += 2 * OtherSitePrimary.AGAIN.toNanos();
        assertEquals(Timeline.UNKNOWN, primary.timeline(STREAM));
        assertEquals(1, questions.size());
    }

    @Test
    void anAnswerCountsUntilTheNext() {
        primary.timeline(STREAM);
        questions.remove().run();
        written = Timeline.UNKNOWN;
        now += OtherSitePrimary.AGAIN.toNanos();
        assertEquals(THIRD, primary.timeline(STREAM));
        questions.remove().run();
        assertEquals(Timeline.UNKNOWN, primary.timeline(STREAM));
    }

    @Test
    void anAnswerEndsWithItsStream() {
        primary.timeline(STREAM);
        questions.remove().run();
        assertEquals(Timeline.UNKNOWN, primary.timeline(Optional.empty()));
        assertEquals(0, questions.size());
        assertEquals(Timeline.UNKNOWN, primary.timeline(STREAM));
    }
}
