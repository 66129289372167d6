package io.matriarch.rest;

import io.matriarch.explain.Assessment;
import io.matriarch.explain.ExplainText;
import java.util.List;

/**
 * The assessment of a cluster as text. Pure.
 *
 * @param exitCode 0 when all is well, 1 when something is to be done, 2 without a primary, 3 when that is unknown
 */
public record Explanation(List<String> lines, int exitCode) {

    public static Explanation of(Evidence seen) {
        Assessment assessment = seen.assessment();
        return new Explanation(new ExplainText(assessment, seen::time).lines(), assessment.exitCode());
    }
}
