package io.matriarch.rest.console;

import io.matriarch.cluster.MemberName;
import io.matriarch.explain.Assessment;
import io.matriarch.explain.AssessmentDocument;
import io.matriarch.explain.Truth;
import io.matriarch.rest.Measurement;
import io.matriarch.rest.Measurement.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Renders an assessment as metrics. Pure. */
final class AssessmentMetrics {

    private static final double MILLIS = 1000.0;

    private AssessmentMetrics() {
    }

    static List<Measurement> of(Assessment state, Duration age) {
        List<Measurement> all = new ArrayList<>(List.of(Measurement.of(Metric.ASSESSMENT_AGE, age.toMillis() / MILLIS)));
        for (Truth value : Truth.values()) {
            all.add(new Measurement(Metric.CLUSTER_WRITES, Map.of("value", value.word()), state.writes().value() == value ? 1 : 0));
        }
        if (state.situation().hasPrimary() && (state.outlook().successors().isEmpty() || state.outlook().majority() == Truth.YES)) {
            all.add(Measurement.of(Metric.CLUSTER_SUCCESSORS, state.outlook().successors().size()));
        }
        state.faults().stream().map(fault -> Map.of("kind", AssessmentDocument.id(fault.kind()), "member", fault.member().map(MemberName::value).orElse("")))
                .distinct().forEach(labels -> all.add(new Measurement(Metric.CLUSTER_FAULT, labels, 1)));
        return all;
    }
}
