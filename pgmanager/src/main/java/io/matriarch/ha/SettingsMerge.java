package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.DynamicNumber;
import io.matriarch.config.LeaseKeys;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.RaftConfig;
import io.matriarch.config.SyncPlacement;
import io.matriarch.config.TagsConfig;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's own configuration under a value of the config key. What is wrong in the key counts as absent; timings
 * that do not fit together are shortened as Patroni does.
 */
public final class SettingsMerge {

    private SettingsMerge() {
    }

    public static HaSettings of(AgentConfig config, Map<String, Object> dynamic) {
        return HaSettings.of(new MemberName(config.name()), settings -> {
            timings(config, dynamic, settings);
            tags(config.tags(), settings);
            settings.maximumLagOnFailover = DynamicNumber.MAXIMUM_LAG_ON_FAILOVER.in(dynamic);
            settings.checkTimeline = flag(dynamic.get("check_timeline"), false);
            settings.mayBootstrap = config.bootstrap().present() && !settings.nofailover;
            settings.fromBackup = config.bootstrap().fromBackup().isPresent();
            settings.initialConfig = config.bootstrap().dcs();
            settings.sync = sync(dynamic);
            settings.site = config.site();
            settings.failsafe = flag(dynamic.get("failsafe_mode"), false);
            settings.votes = config.raft().flatMap(RaftConfig::selfAddr).isPresent();
            // an agent that uses the peers of others does not know how many members there are
            settings.limits = limits(dynamic).withFounders(config.raft().filter(raft -> settings.votes).map(raft -> raft.partnerAddrs().size() + 1).orElse(0));
            settings.slots = SlotSettings.of(dynamic);
            settings.standby = StandbyCluster.of(dynamic);
            postgresql(config.postgresql(), postgresql(dynamic), settings);
        });
    }

    private static void timings(AgentConfig config, Map<String, Object> dynamic, HaSettings.Draft settings) {
        Timings timings = Timings.of(dynamic);
        settings.loopWait = Duration.ofSeconds(timings.loopWait);
        settings.ttl = Duration.ofSeconds(timings.ttl);
        settings.retryTimeout = Duration.ofSeconds(timings.retryTimeout);
        Optional<LeaseKeys> lease = config.raft().map(raft -> raft.leaseKeys().over(dynamic));
        settings.leaderLease = lease.map(keys -> keys.usual(settings.ttl)).orElse(settings.ttl);
        settings.maxLeaderLease = lease.map(keys -> keys.longest(settings.ttl)).orElse(Duration.ZERO);
        settings.primaryStartTimeout = DynamicNumber.PRIMARY_START_TIMEOUT.secondsIn(dynamic);
    }

    private static void tags(TagsConfig tags, HaSettings.Draft settings) {
        settings.nofailover = tags.nofailover() || tags.failoverPriority() <= 0;
        settings.failoverPriority = settings.nofailover ? 0 : tags.failoverPriority();
        settings.nostream = tags.nostream();
        settings.replicatefrom = tags.replicatefrom().map(MemberName::new);
    }

    private static void postgresql(PostgresqlConfig config, Map<?, ?> section, HaSettings.Draft settings) {
        settings.pgCtlTimeout = Duration.ofSeconds(config.tools().over(section).pgCtlTimeoutSeconds());
        settings.useSlots = flag(section.get("use_slots"), true);
        settings.callbacks = !config.hooks().over(section).callbacks().isEmpty();
        settings.byRole = config.variants().countAnywhere(section);
        settings.leaderless = settings.standby.map(standby -> config.replicaMethods().named(standby.methods(), section))
                .orElseGet(() -> config.replicaMethods().over(section)).canDoWithoutLeader();
    }

    private static HaOptions.Limits limits(Map<String, Object> dynamic) {
        return new HaOptions.Limits(DynamicNumber.PRIMARY_STOP_TIMEOUT.secondsIn(dynamic),
                DynamicNumber.PRIMARY_RACE_BACKOFF.secondsIn(dynamic), (int) DynamicNumber.MAX_TIMELINES_HISTORY.in(dynamic));
    }

    /** How the config key wants replication to be synchronous. */
    static SyncSettings sync(Map<String, Object> dynamic) {
        Object value = StandbyCluster.of(dynamic).isPresent() ? null : dynamic.get("synchronous_mode");
        boolean quorum = String.valueOf(value).equalsIgnoreCase("quorum");
        SyncSettings.Mode mode = quorum ? SyncSettings.Mode.QUORUM
                : flag(value, false) ? SyncSettings.Mode.PRIORITY : SyncSettings.Mode.OFF;
        Object names = dynamic.get("synchronous_private_names");
        boolean said = flag(names, true) == flag(names, false);
        return new SyncSettings(mode, flag(dynamic.get("synchronous_mode_strict"), false),
                (int) DynamicNumber.SYNCHRONOUS_NODE_COUNT.in(dynamic), DynamicNumber.MAXIMUM_LAG_ON_SYNCNODE.in(dynamic),
                said ? Optional.of(flag(names, false)) : Optional.empty(), SyncPlacement.in(dynamic),
                flag(dynamic.get("manage_synchronized_standby_slots"), false));
    }

    private static Map<?, ?> postgresql(Map<String, Object> dynamic) {
        return dynamic.get("postgresql") instanceof Map<?, ?> section ? section : Map.of();
    }

    private static boolean flag(Object value, boolean otherwise) {
        return switch (String.valueOf(value).toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default -> otherwise;
        };
    }

    /** Seconds that fit together: {@code loop_wait + 2 * retry_timeout <= ttl}. */
    private record Timings(long ttl, long loopWait, long retryTimeout) {

        static Timings of(Map<String, Object> dynamic) {
            long ttl = DynamicNumber.TTL.in(dynamic);
            long loopWait = DynamicNumber.LOOP_WAIT.in(dynamic);
            long retry = DynamicNumber.RETRY_TIMEOUT.in(dynamic);
            if (1 + 2 * retry > ttl) {
                return new Timings(ttl, 1, (ttl - 1) / 2);
            }
            return new Timings(ttl, Math.min(loopWait, ttl - 2 * retry), retry);
        }
    }
}
