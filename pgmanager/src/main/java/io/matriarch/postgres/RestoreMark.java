package io.matriarch.postgres;

import io.matriarch.cluster.Timeline;
import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A comment in the history file of a restored timeline, which says when the cluster went over to it. The file reaches
 * the archive, so the time outlives the cluster. Later timelines inherit the comment; hence it has the number. Pure.
 */
@Internal
public final class RestoreMark {

    private RestoreMark() {
    }

    public static String line(Timeline timeline, Instant at) {
        return key(timeline) + at.toEpochMilli() + "\n";
    }

    public static Optional<Instant> in(String history, Timeline timeline) {
        Matcher mark = Pattern.compile("(?m)^" + key(timeline) + "(\\d{1,15})$").matcher(history);
        return mark.find() ? Optional.of(Instant.ofEpochMilli(Long.parseLong(mark.group(1)))) : Optional.empty();
    }

    /** Returns a further comment for data that comes from another cluster, with other passwords and settings. */
    public static String ofRebuild(Timeline timeline) {
        return "# matriarch-rebuild timeline=" + timeline.value() + "\n";
    }

    private static String key(Timeline timeline) {
        return "# matriarch-restore timeline=" + timeline.value() + " epoch_ms=";
    }
}
