package io.matriarch.rest;

import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.config.UnitText;
import io.matriarch.ha.RestartConditions;
import io.matriarch.ha.ScheduledRestart;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * An operator's wish for a restart of one member. Pure.
 *
 * @param at         when; empty for now
 * @param conditions what must be so
 * @param timeout    how long the start may take
 * @param request    the wish as it came, with the timeout in seconds
 */
record RestartOrder(Optional<OffsetDateTime> at, RestartConditions conditions, Optional<Duration> timeout,
                    Map<String, Object> request) {

    private static final Set<String> ROLES = Set.of(PostgresRole.PRIMARY.wire(), PostgresRole.STANDBY_LEADER.wire(),
            PostgresRole.REPLICA.wire());

    /** Checks the keys in the order they came in. */
    static RestartOrder parse(Map<String, Object> body, boolean paused, Instant now) throws Refusal {
        if (paused && body.containsKey("schedule")) {
            throw Refusal.text(500, "Can't schedule restart in the paused state");
        }
        Optional<OffsetDateTime> at = Optional.empty();
        Optional<String> role = Optional.empty();
        OptionalInt version = OptionalInt.empty();
        Optional<Duration> timeout = Optional.empty();
        Map<String, Object> request = new LinkedHashMap<>(body);
        for (Map.Entry<String, Object> e : body.entrySet()) {
            switch (e.getKey()) {
                case "schedule" -> at = Optional.of(ScheduleText.parse(e.getValue(), "restart", now));
                case "role" -> role = Optional.of(role(e.getValue()));
                case "postgres_version" -> version = OptionalInt.of(version(String.valueOf(e.getValue())));
                case "timeout" -> {
                    timeout = Optional.of(timeout(e.getValue()));
                    request.put("timeout", timeout.get().toSeconds());
                }
                case DrainTime.FIELD -> DrainField.of(body).ifPresent(drain -> request.put(DrainTime.FIELD, DrainTime.seconds(drain)));
                case "restart_pending" -> { } // its presence is its meaning
                default -> throw Refusal.text(400, "Unknown filter for the scheduled restart: " + e.getKey());
            }
        }
        return new RestartOrder(at, new RestartConditions(role, version, body.containsKey("restart_pending")), timeout, request);
    }

    /**
     * The appointment.
     *
     * @param started start time of the postmaster
     */
    ScheduledRestart scheduled(Optional<String> started) {
        OffsetDateTime moment = at.orElseThrow();
        return new ScheduledRestart(moment.toInstant(), TimeText.iso(moment), conditions, timeout, started, request);
    }

    private static String role(Object value) throws Refusal {
        if (!(value instanceof String s) || !ROLES.contains(s)) {
            throw Refusal.text(400, "PostgreSQL role should be either primary, standby_leader, or replica");
        }
        return s;
    }

    private static int version(String text) throws Refusal {
        if (!text.matches("\\d{1,4}(\\.\\d{1,4})*")) {
            throw Refusal.text(400, "Invalid PostgreSQL version: " + text);
        }
        String[] parts = text.split("\\.");
        int major = Integer.parseInt(parts[0]);
        if (parts.length < 2 || parts.length > 3 || parts.length == 2 && major < 10) {
            throw Refusal.text(400, "Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: " + text);
        }
        int middle = parts.length == 3 ? Integer.parseInt(parts[1]) : 0;
        return major * 10_000 + middle * 100 + Integer.parseInt(parts[parts.length - 1]);
    }

    private static Duration timeout(Object value) throws Refusal {
        Optional<Long> seconds = UnitText.parse(String.valueOf(value), "s").stream().boxed().findFirst()
                .filter(s -> s > 0 && s <= Integer.MAX_VALUE);
        if (seconds.isEmpty()) {
            throw Refusal.text(400, "Timeout should be a positive number of seconds");
        }
        return Duration.ofSeconds(seconds.get());
    }
}
