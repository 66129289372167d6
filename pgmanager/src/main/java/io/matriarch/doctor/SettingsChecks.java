package io.matriarch.doctor;

import io.matriarch.config.DynamicCheck;
import io.matriarch.config.DynamicNumber;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Settings that the whole cluster has, and what was left behind in them. */
final class SettingsChecks {

    /** A remark that has a check of its own. */
    private static final String OF_THE_TIMINGS = "2 * retry_timeout";
    private static final Duration LONG_PAUSE = Duration.ofHours(1);

    private SettingsChecks() {
    }

    static void look(ClusterFacts cluster, Findings found) {
        timings(cluster.dynamic(), found);
        DynamicCheck.remarks(cluster.dynamic()).stream().filter(remark -> !remark.contains(OF_THE_TIMINGS))
                .forEach(remark -> found.add(Check.CONFIG_IGNORED, Severity.WARNING, "The dynamic configuration: "
                + remark + ".",
                "matriarch edit-config"));
        if (cluster.view().isPaused()) {
            Optional<Long> seconds = cluster.members().values().stream().flatMap(facts -> facts.agent().stream())
                    .flatMap(agent -> agent.pausedFor().stream())
                    .max(Long::compare);
            seconds.map(Duration::ofSeconds).filter(pause -> pause.compareTo(LONG_PAUSE) > 0)
                    .ifPresent(pause -> found.add(Check.PAUSE_OLD, Severity.WARNING,
                    "The cluster has been paused for " + Words.time(pause) + ", and nobody takes over meanwhile.", "matriarch resume"));
        }
        cluster.view().members().forEach((name, member) -> {
            if (member.record().extra().get("pending_restart_reason") instanceof Map<?, ?> reasons) {
                found.add(Check.RESTART_PENDING, Severity.HINT, name, "Settings wait for a restart of its PostgreSQL: "
                        + String.join(", ", reasons.keySet().stream().map(String::valueOf).toList()) + ".",
                        "matriarch roll restart " + Words.shell(cluster.cluster()));
            }
        });
    }

    /** Agents use values that fit together, so that what is written does not count. */
    private static void timings(Map<String, Object> dynamic, Findings found) {
        long ttl = DynamicNumber.TTL.in(dynamic);
        long loopWait = DynamicNumber.LOOP_WAIT.in(dynamic);
        long retry = DynamicNumber.RETRY_TIMEOUT.in(dynamic);
        long needed = loopWait + 2 * retry;
        if (ttl < needed) {
            found.add(Check.TTL_RULE, Severity.WARNING, "ttl is " + ttl + " and has to be at least loop_wait + 2 * retry_timeout, which is " + needed
                    + ": the agents use shorter times than those that are set.", "matriarch edit-config -s ttl=" + needed);
        }
    }
}
