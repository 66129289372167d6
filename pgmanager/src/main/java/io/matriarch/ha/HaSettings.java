package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.DynamicNumber;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What rules the decisions on one tick: the agent's own configuration and the config key, merged and checked.
 *
 * @param leaderLease          lease of the leader key
 * @param maximumLagOnFailover bytes
 * @param mayBootstrap         the file has a bootstrap section and no tag forbids it
 * @param failoverPriority     effective: 0 with nofailover
 * @param sync                 how replication is to be synchronous
 * @param failsafe             the primary may lead on without the store as long as every other member agrees
 * @param options              what most clusters leave alone
 */
public record HaSettings(MemberName me, Duration loopWait, Duration ttl, Duration retryTimeout, Duration leaderLease,
                         long maximumLagOnFailover, Duration primaryStartTimeout, Duration pgCtlTimeout,
                         boolean checkTimeline, boolean useSlots, boolean mayBootstrap, boolean nofailover,
                         int failoverPriority, boolean nostream, Optional<MemberName> replicatefrom,
                         Map<String, Object> initialConfig, SyncSettings sync, boolean failsafe, HaOptions options) {

    /** Settings without options. */
    public HaSettings(MemberName me, Duration loopWait, Duration ttl, Duration retryTimeout, Duration leaderLease,
                      long maximumLagOnFailover, Duration primaryStartTimeout, Duration pgCtlTimeout,
                      boolean checkTimeline, boolean useSlots, boolean mayBootstrap, boolean nofailover,
                      int failoverPriority, boolean nostream, Optional<MemberName> replicatefrom,
                      Map<String, Object> initialConfig, SyncSettings sync, boolean failsafe) {
        this(me, loopWait, ttl, retryTimeout, leaderLease, maximumLagOnFailover, primaryStartTimeout, pgCtlTimeout,
                checkTimeline, useSlots, mayBootstrap, nofailover, failoverPriority, nostream, replicatefrom,
                initialConfig, sync, failsafe, HaOptions.NONE);
    }

    /** The same settings with other options. */
    public HaSettings withOptions(HaOptions others) {
        return new HaSettings(me, loopWait, ttl, retryTimeout, leaderLease, maximumLagOnFailover, primaryStartTimeout,
                pgCtlTimeout, checkTimeline, useSlots, mayBootstrap, nofailover, failoverPriority, nostream,
                replicatefrom, initialConfig, sync, failsafe, others);
    }

    /** Settings without the failsafe mode. */
    public HaSettings(MemberName me, Duration loopWait, Duration ttl, Duration retryTimeout, Duration leaderLease,
                      long maximumLagOnFailover, Duration primaryStartTimeout, Duration pgCtlTimeout,
                      boolean checkTimeline, boolean useSlots, boolean mayBootstrap, boolean nofailover,
                      int failoverPriority, boolean nostream, Optional<MemberName> replicatefrom,
                      Map<String, Object> initialConfig, SyncSettings sync) {
        this(me, loopWait, ttl, retryTimeout, leaderLease, maximumLagOnFailover, primaryStartTimeout, pgCtlTimeout,
                checkTimeline, useSlots, mayBootstrap, nofailover, failoverPriority, nostream, replicatefrom,
                initialConfig, sync, false);
    }

    /** Settings without synchronous replication. */
    public HaSettings(MemberName me, Duration loopWait, Duration ttl, Duration retryTimeout, Duration leaderLease,
                      long maximumLagOnFailover, Duration primaryStartTimeout, Duration pgCtlTimeout,
                      boolean checkTimeline, boolean useSlots, boolean mayBootstrap, boolean nofailover,
                      int failoverPriority, boolean nostream, Optional<MemberName> replicatefrom,
                      Map<String, Object> initialConfig) {
        this(me, loopWait, ttl, retryTimeout, leaderLease, maximumLagOnFailover, primaryStartTimeout, pgCtlTimeout,
                checkTimeline, useSlots, mayBootstrap, nofailover, failoverPriority, nostream, replicatefrom,
                initialConfig, SyncSettings.OFF);
    }

    /** Settings of this member; what is not named is as with an empty config key. */
    public static HaSettings of(MemberName me, Consumer<Draft> settings) {
        return new Draft(me).changed(settings);
    }

    /** The same with other settings. */
    public HaSettings with(Consumer<Draft> change) {
        return new Draft(this).changed(change);
    }

    /** Settings while they are made or changed, by their names. */
    public static final class Draft {

        public MemberName me;
        public Duration loopWait = DynamicNumber.LOOP_WAIT.secondsIn(Map.of());
        public Duration ttl = DynamicNumber.TTL.secondsIn(Map.of());
        public Duration retryTimeout = DynamicNumber.RETRY_TIMEOUT.secondsIn(Map.of());
        public Duration leaderLease = ttl;
        public long maximumLagOnFailover = DynamicNumber.MAXIMUM_LAG_ON_FAILOVER.usual();
        public Duration primaryStartTimeout = DynamicNumber.PRIMARY_START_TIMEOUT.secondsIn(Map.of());
        public Duration pgCtlTimeout = Duration.ofSeconds(60);
        public boolean checkTimeline;
        public boolean useSlots = true;
        public boolean mayBootstrap;
        public boolean nofailover;
        public int failoverPriority = 1;
        public boolean nostream;
        public Optional<MemberName> replicatefrom = Optional.empty();
        public Map<String, Object> initialConfig = Map.of();
        public SyncSettings sync = SyncSettings.OFF;
        public boolean failsafe;
        public boolean callbacks;
        public Optional<StandbyCluster> standby = Optional.empty();
        public SlotSettings slots = SlotSettings.NONE;
        public boolean leaderless;
        public HaOptions.Limits limits = HaOptions.Limits.NONE;
        public boolean byRole;
        public boolean votes;
        public Duration maxLeaderLease = Duration.ZERO;
        public Optional<String> site = Optional.empty();
        public boolean fromBackup;

        private Draft(MemberName me) {
            this.me = me;
        }

        private Draft(HaSettings known) {
            me = known.me;
            loopWait = known.loopWait;
            ttl = known.ttl;
            retryTimeout = known.retryTimeout;
            leaderLease = known.leaderLease;
            maximumLagOnFailover = known.maximumLagOnFailover;
            primaryStartTimeout = known.primaryStartTimeout;
            pgCtlTimeout = known.pgCtlTimeout;
            checkTimeline = known.checkTimeline;
            useSlots = known.useSlots;
            mayBootstrap = known.mayBootstrap;
            nofailover = known.nofailover;
            failoverPriority = known.failoverPriority;
            nostream = known.nostream;
            replicatefrom = known.replicatefrom;
            initialConfig = known.initialConfig;
            sync = known.sync;
            failsafe = known.failsafe;
            callbacks = known.options.callbacks();
            standby = known.options.standby();
            slots = known.options.slots();
            leaderless = known.options.leaderless();
            limits = known.options.limits();
            byRole = known.options.byRole();
            votes = known.options.votes();
            maxLeaderLease = known.options.maxLeaderLease();
            site = known.options.site();
            fromBackup = known.options.fromBackup();
        }

        private HaSettings changed(Consumer<Draft> change) {
            change.accept(this);
            return new HaSettings(me, loopWait, ttl, retryTimeout, leaderLease, maximumLagOnFailover, primaryStartTimeout, pgCtlTimeout,
                    checkTimeline, useSlots, mayBootstrap, nofailover, failoverPriority, nostream, replicatefrom, initialConfig, sync,
                    failsafe, new HaOptions(callbacks, standby, slots, leaderless, limits, byRole, votes,
                            maxLeaderLease, site, fromBackup));
        }
    }
}
