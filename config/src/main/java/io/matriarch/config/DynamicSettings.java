package io.matriarch.config;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads {@code bootstrap.dcs}, the first dynamic configuration. Timings outside their range are only warned of, because
 * the agent adjusts them.
 */
final class DynamicSettings {

    private static final List<String> FLAGS = List.of("use_slots", "remove_data_directory_on_rewind_failure",
        "remove_data_directory_on_diverged_timelines");
    private static final List<String> OTHER_POSTGRESQL = List.of("callbacks", "create_replica_methods", "custom_conf",
        "pre_promote", "before_stop", "recovery_conf");
    private static final Map<String, long[]> PARAMETERS = Map.of(
        "max_connections", new long[] {1, 262_143}, "max_locks_per_transaction", new long[] {10, Integer.MAX_VALUE},
        "max_prepared_transactions", new long[] {0, 262_143}, "max_replication_slots", new long[] {0, 262_143},
        "max_wal_senders", new long[] {0, 262_143}, "max_worker_processes", new long[] {0, 262_143});
    private static final Set<DynamicNumber> OFF_IF_NEGATIVE =
        Set.of(DynamicNumber.MAX_TIMELINES_HISTORY, DynamicNumber.PRIMARY_RACE_BACKOFF);

    private final Section section;

    private DynamicSettings(Section section) {
        this.section = section;
    }

    /** Checks the section below {@code bootstrap}; returns the {@code ttl} that results from it. */
    static Duration check(Section bootstrap) {
        return new DynamicSettings(bootstrap.child("dcs").quietly()).check();
    }

    private Duration check() {
        long ttl = timing(DynamicNumber.TTL);
        long loopWait = timing(DynamicNumber.LOOP_WAIT);
        long retryTimeout = timing(DynamicNumber.RETRY_TIMEOUT);
        if (loopWait + 2 * retryTimeout > ttl) {
            section.findings().warn(section.origin("ttl"), "bootstrap.dcs: loop_wait + 2 * retry_timeout is above ttl ("
                + loopWait + " + 2 * " + retryTimeout + " > " + ttl + "); the agent will shorten them");
        }
        for (DynamicNumber number : EnumSet.range(DynamicNumber.MAXIMUM_LAG_ON_FAILOVER, DynamicNumber.SYNCHRONOUS_NODE_COUNT)) {
            number(number, number.key(), number.least());
            number.former().ifPresent(former -> number(number, former, number.least()));
        }
        for (String key : List.of("synchronous_mode_strict", "synchronous_private_names", "failsafe_mode", "check_timeline",
                "maximum_lag_counts_unconfirmed_wal", "strict_guard_deadline", "pause")) {
            section.flag(key, false);
        }
        LeaseKeys.check(section, Duration.ofSeconds(ttl));
        section.flag("manage_synchronized_standby_slots", false);
        section.lists().texts("accepted_findings");
        section.lists().texts("failsafe_removed_members");
        synchronousMode();
        syncPlacement();
        memberSlotsTtl();
        SlotsCheck slots = new SlotsCheck(section);
        SlotSections.KEYS.forEach(slots::permanent);
        slots.ignored();
        slots.otherCluster("standby_cluster", "this is not a standby cluster");
        slots.otherCluster("other_site", "the section is ignored");
        postgresql(section.child("postgresql"));
        // not part of the reading: a wrong option that is already stored must not turn the archiving off
        BackupSettings.read(section).ifPresent(backup -> {
            BackupOptions.check(section.child(BackupSettings.KEY), backup.options());
            BackupSettings.warnOfUnknown(section.child(BackupSettings.KEY));
        });
        return Duration.ofSeconds(ttl);
    }

    /** Accepts what {@link DynamicNumber#in} can read, however large, and reports anything else. */
    private long number(DynamicNumber number, String key, long least) {
        OptionalLong value = section.find(key).orElse(null) instanceof Setting.Scalar scalar
            ? number.read(scalar.value()) : OptionalLong.empty();
        if (value.isPresent() && (value.getAsLong() >= least || OFF_IF_NEGATIVE.contains(number))) {
            return Math.min(value.getAsLong(), number.most());
        }
        return section.number(key, number.usual(), least, number.most());
    }

    private long timing(DynamicNumber number) {
        String key = number.key();
        long least = number.least();
        long value = number(number, key, 0);
        if (value < least) {
            section.findings().warn(section.origin(key), "bootstrap.dcs." + key + ": " + value + " is below " + least + "; "
                + least + " will be used");
        }
        return Math.max(value, least);
    }

    private void synchronousMode() {
        boolean good = section.find("synchronous_mode").filter(s -> !(s instanceof Setting.Scalar scalar
            && (PlainValue.flag(scalar).isPresent() || scalar.text().equalsIgnoreCase("quorum")))).isEmpty();
        if (!good) {
            section.bad("synchronous_mode", "true, false or quorum");
        }
    }

    private void syncPlacement() {
        if (section.text(SyncPlacement.KEY).filter(text -> SyncPlacement.parse(text).isEmpty()).isPresent()) {
            section.bad(SyncPlacement.KEY, "any, local_only, remote_only, prefer_local or prefer_remote");
        }
    }

    private void memberSlotsTtl() {
        boolean good = section.find("member_slots_ttl").filter(s -> !(s instanceof Setting.Scalar scalar
            && DynamicNumber.MEMBER_SLOTS_TTL.read(scalar.text()).orElse(-1) >= 0)).isEmpty();
        if (!good) {
            section.bad("member_slots_ttl", "a number of seconds from 0 up, or a time such as 30min");
        }
    }

    private void postgresql(Section postgresql) {
        FLAGS.forEach(postgresql::flag);
        postgresql.known(OTHER_POSTGRESQL);
        PostgresqlReader.configBaseName(postgresql);
        ToolSettings.read(postgresql, false);
        ServerAccess.read(postgresql);
        for (String ending : List.of("", "_primary", "_replica", "_standby_leader")) {
            parameters(postgresql, "parameters" + ending);
            postgresql.lists().lines("pg_hba" + ending);
            postgresql.lists().lines("pg_ident" + ending);
        }
    }

    private static void parameters(Section postgresql, String key) {
        postgresql.known(List.of(key));
        postgresql.plain(key).forEach((name, value) -> {
            long[] range = PARAMETERS.get(name);
            OptionalLong number = PlainValue.whole(new Setting.Scalar(value, String.valueOf(value), Origin.DEFAULT));
            boolean many = value instanceof Map || value instanceof List;
            boolean bad = range != null && (number.isEmpty() || number.getAsLong() < range[0] || number.getAsLong() > range[1]);
            if (many || bad) {
                postgresql.findings().bad(postgresql.origin(key), postgresql.full(key) + "." + name,
                    String.valueOf(Redaction.value(name, value)), bad ? "a whole number from " + range[0] + " to " + range[1] : "a single value");
            }
        });
    }
}
