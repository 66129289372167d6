package io.matriarch.config;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys {@code leader_lease} and {@code max_leader_lease}, as a member's file or the dynamic configuration sets
 * them. The {@code ttl} of the cluster caps both when they are used.
 *
 * @param lease how long the leader lock lasts without a renewal
 * @param most  the limit of its growth
 */
@Internal
public record LeaseKeys(Optional<Duration> lease, Optional<Duration> most) {

    public static final String LEASE = "leader_lease";
    public static final String MOST = "max_leader_lease";
    public static final LeaseKeys NONE = new LeaseKeys(Optional.empty(), Optional.empty());
    public static final Duration USUAL = Duration.ofMillis(2500);
    /** Leaves the limit to {@code ttl}. */
    static final Duration UP_TO_TTL = Duration.ofDays(1);
    private static final Duration SHORTEST = Duration.ofSeconds(1);

    /** Reads the section {@code raft} of a file, where {@code leader_lease} alone is also the limit. */
    static LeaseKeys inFile(Section raft) {
        return read(raft, true);
    }

    /** Reads the dynamic configuration. An invalid value counts as absent. */
    public static LeaseKeys in(Map<String, Object> dynamic) {
        return read(DynamicCheck.section(dynamic), false);
    }

    /** Reports invalid values of a dynamic configuration, and warns of those that {@code ttl} caps. */
    static void check(Section dynamic, Duration ttl) {
        LeaseKeys keys = read(dynamic, false);
        warnIfCapped(dynamic, LEASE, keys.lease, ttl);
        warnIfCapped(dynamic, MOST, keys.most.filter(limit -> !limit.equals(UP_TO_TTL)), ttl);
    }

    private static void warnIfCapped(Section dynamic, String key, Optional<Duration> value, Duration ttl) {
        if (value.isPresent() && value.get().compareTo(ttl) > 0) {
            dynamic.findings().warn(dynamic.origin(key), dynamic.full(key) + ": " + DurationText.of(value.get())
                    + " is above ttl; " + DurationText.of(ttl) + " will be used");
        }
    }

    private static LeaseKeys read(Section section, boolean fixedWithoutLimit) {
        Optional<Duration> lease = section.has(LEASE)
                ? Optional.of(section.duration(LEASE, USUAL, SHORTEST, Section.ENDLESS)) : Optional.empty();
        if (!section.has(MOST)) {
            return new LeaseKeys(lease, fixedWithoutLimit ? lease : Optional.empty());
        }
        boolean followsTtl = section.text(MOST, "ttl").equals("ttl");
        return new LeaseKeys(lease, Optional.of(followsTtl ? UP_TO_TTL
                : section.duration(MOST, UP_TO_TTL, lease.orElse(USUAL), Section.ENDLESS)));
    }

    /** Returns these keys, with those of the dynamic configuration in place of the absent ones. */
    public LeaseKeys over(Map<String, Object> dynamic) {
        LeaseKeys common = in(dynamic);
        return new LeaseKeys(lease.or(common::lease), most.or(common::most));
    }

    /** Returns the lease of a member without delays. */
    public Duration usual(Duration ttl) {
        return Collections.min(List.of(lease.orElse(USUAL), longest(ttl)));
    }

    /** Returns the limit of the lease's growth. */
    public Duration longest(Duration ttl) {
        return Collections.min(List.of(most.orElse(UP_TO_TTL), ttl));
    }
}
