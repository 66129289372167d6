package io.matriarch.ha;

import io.matriarch.cluster.DrainTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A restart of PostgreSQL at a later time, as an operator asked one member for it. It is tried once.
 *
 * @param at         when
 * @param schedule   the same as ISO 8601 text with an offset
 * @param conditions what must be so at that time
 * @param timeout    how long the start may take; empty for {@code primary_start_timeout}
 * @param started    start time of the postmaster when it was asked for: a restart in between makes this one needless
 * @param request    what the operator sent, in that order
 */
public record ScheduledRestart(Instant at, String schedule, RestartConditions conditions, Optional<Duration> timeout,
                               Optional<String> started, Map<String, Object> request) {

    public ScheduledRestart {
        request = Collections.unmodifiableMap(new LinkedHashMap<>(request));
    }

    /** The JSON object shown to others: the request, its schedule in the usual form. */
    public Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>(request);
        document.put("schedule", schedule);
        return document;
    }

    /** How long running transactions may take before the stop. */
    public Duration drain() {
        return DrainTime.parse(request.get(DrainTime.FIELD)).orElse(DrainTime.USUAL);
    }
}
