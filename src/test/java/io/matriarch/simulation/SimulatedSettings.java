package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Sites;
import io.matriarch.cluster.Tags;
import io.matriarch.config.LeaseKeys;
import io.matriarch.config.SyncPlacement;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.SlotSettings;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.loop.MemberCard;
import io.matriarch.loop.SettingsSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The settings of one agent: the seed's and the tags of its member, under what the config key says. */
final class SimulatedSettings implements SettingsSource {

    private final Host host;
    private final MemberName me;
    private final Options.Settings options;
    private final List<String> slots;
    private final int listed;
    private final Map<Map<String, Object>, HaSettings> known = new HashMap<>();
    private Map<String, Object> tags;

    SimulatedSettings(Host host, Options all) {
        this.listed = all.machines();
        this.slots = all.members().slots();
        this.host = host;
        this.me = host.name();
        this.tags = host.tags();
        this.options = all.settings();
    }

    @Override
    public HaSettings settings(Map<String, Object> dynamicConfig) {
        return known.computeIfAbsent(dynamicConfig, this::make);
    }

    @Override
    public Map<String, Object> remarks() {
        return host.remarks();
    }

    private HaSettings make(Map<String, Object> config) {
        return HaSettings.of(me, settings -> {
            settings.loopWait = seconds(config, "loop_wait", options.loopWait());
            settings.ttl = seconds(config, "ttl", options.ttl());
            settings.retryTimeout = seconds(config, "retry_timeout", options.retryTimeout());
            settings.leaderLease = Duration.ofMillis((long) (options.leaderLease() * 1_000));
            settings.maximumLagOnFailover = number(config, "maximum_lag_on_failover", options.maximumLag());
            settings.useSlots = options.slots();
            settings.nofailover = Tags.nofailover(tags);
            settings.mayBootstrap = !settings.nofailover;
            settings.failoverPriority = settings.nofailover ? 0 : Tags.failoverPriority(tags);
            settings.nostream = Tags.nostream(tags);
            settings.replicatefrom = Optional.ofNullable((String) tags.get("replicatefrom")).map(MemberName::new);
            settings.initialConfig = initial();
            settings.standby = StandbyCluster.of(config);
            settings.sync = settings.standby.isPresent() ? SyncSettings.OFF : sync(config);
            settings.site = Optional.ofNullable((String) tags.get(Sites.FIELD));
            settings.callbacks = config.get("postgresql") instanceof Map<?, ?> keys && keys.containsKey("callbacks");
            settings.failsafe = options.failsafe();
            if (options.failsafeWith() != Options.Failsafe.ETCD) {
                settings.maxLeaderLease = Duration.ofMillis((long) (options.longestLease() * 1_000));
                leaseKeys(LeaseKeys.in(config), settings);
            }
            settings.slots = SlotSettings.of(config);
            settings.limits = options.limits().withFounders(listed);
        });
    }

    /** Without the keys, the lease and its limit are those of the seed. */
    private static void leaseKeys(LeaseKeys keys, HaSettings.Draft settings) {
        if (!keys.equals(LeaseKeys.NONE)) {
            settings.leaderLease = keys.usual(settings.ttl);
            settings.maxLeaderLease = keys.longest(settings.ttl);
        }
    }

    private Map<String, Object> initial() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("ttl", options.ttl());
        document.put("loop_wait", options.loopWait());
        document.put("retry_timeout", options.retryTimeout());
        document.put("maximum_lag_on_failover", options.maximumLag());
        if (options.sync().isOn()) {
            document.put("synchronous_mode", options.sync().mode() == Mode.QUORUM ? "quorum" : true);
            document.put("synchronous_mode_strict", options.sync().strict());
            document.put("synchronous_node_count", options.sync().nodeCount());
        }
        if (options.sync().placement() != SyncPlacement.ANY) {
            document.put(SyncPlacement.KEY, options.sync().placement().word());
        }
        if (!slots.isEmpty()) {
            document.put("slots", slots.stream().collect(Collectors.toMap(name -> name, name -> Map.of("type", "physical"))));
        }
        return document;
    }

    /** As the config key says: off before there is one. */
    private static SyncSettings sync(Map<String, Object> config) {
        Object mode = config.getOrDefault("synchronous_mode", false);
        return new SyncSettings("quorum".equals(mode) ? Mode.QUORUM : Boolean.TRUE.equals(mode) ? Mode.PRIORITY : Mode.OFF,
                Boolean.TRUE.equals(config.get("synchronous_mode_strict")),
                (int) number(config, "synchronous_node_count", 1), -1, Optional.empty(), SyncPlacement.in(config));
    }

    private static Duration seconds(Map<String, Object> config, String key, long otherwise) {
        return Duration.ofSeconds(number(config, key, otherwise));
    }

    private static long number(Map<String, Object> config, String key, long otherwise) {
        return config.get(key) instanceof Number n ? n.longValue() : otherwise;
    }

    @Override
    public MemberCard card() {
        return new MemberCard(Optional.of("postgres://" + host.machine().address() + ":" + ServerStatus.PORT + "/postgres"),
                Optional.of("http://" + host.machine().address() + ":8008/patroni"), Optional.empty(), "0.1.0", tags);
    }

    @Override
    public void reload() {
        tags = host.tags();
        known.clear();
    }
}
