package io.matriarch.rest;

import io.matriarch.cluster.MemberName;
import io.matriarch.explain.Assessment;
import io.matriarch.ha.Succession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What would happen if the node of the primary were lost now. Pure.
 *
 * @param successors    one of them would lead; nobody could when there is none
 * @param withoutWrites for how long; empty when there is no end to it
 */
public record LossForecast(List<MemberName> successors, Optional<Duration> withoutWrites) {

    /** Asks the rules of a race. */
    public static LossForecast of(PlanGround ground) {
        Assessment.Outlook outlook = ground.assessment().outlook();
        return new LossForecast(outlook.successors(), outlook.cost().map(Succession.Cost::outage));
    }
}
