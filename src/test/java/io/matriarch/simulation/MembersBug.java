package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.Observation;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.SlotName;
import io.matriarch.ha.SlotState;
import io.matriarch.ha.SlotStep;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.Tick;
import io.matriarch.postgres.Postgres;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Defects that need what people make of members, or machines that are slow without being broken. */
enum MembersBug implements Defect {

    /** A race in which tags count for nothing. */
    TAGS_IGNORED(TagsKept.class, Set.of(Fault.NODE_CRASH), Set.of(Fault.TAGS)) {
        @Override
        public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
            return seen -> real.apply(PlantedBug.withPeers(untagged(seen), MembersBug::untagged));
        }
    },

    /** What a tag says of replicas is applied to the member that leads. */
    LEADER_DROPS_SLOTS_BY_ITS_TAGS(SlotsKept.class, Set.of(Fault.SWITCHOVER), Set.of(Fault.TAGS)) {
        @Override
        public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
            return seen -> {
                boolean leads = seen.lock().lock().isPresent() && seen.settings().nofailover();
                List<SlotStep> drops = seen.postgres().slotStates().stream().map(SlotState::name)
                        .<SlotStep>map(name -> new SlotStep.Drop(name, true)).toList();
                return leads && !drops.isEmpty() ? with(real.apply(seen), new Effect.SyncSlots(drops)) : real.apply(seen);
            };
        }
    },

    /** The slot of a member has its name as it is, with characters that a slot cannot have. */
    SLOTS_NAMED_LIKE_MEMBERS(Liveness.class, Set.of(Fault.SWITCHOVER), Set.of()) {
        @Override
        public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
            return seen -> {
                Map<String, String> wrong = seen.cluster().stream().flatMap(view -> view.members().keySet().stream())
                        .collect(Collectors.toMap(SlotName::of, name -> name.value().toLowerCase(Locale.ROOT)));
                Decision decision = real.apply(seen);
                return withEffects(decision, decision.effects().stream().map(effect -> effect instanceof Effect.SyncSlots sync
                        ? new Effect.SyncSlots(sync.steps().stream().map(step -> step instanceof SlotStep.CreatePhysical make
                        ? new SlotStep.CreatePhysical(wrong.getOrDefault(make.name(), make.name())) : step).toList()) : effect).toList());
            };
        }
    },

    /** Whether the lock is held is asked when a promotion begins, and not again after a machine stood still. */
    PERMIT_OLDER_THAN_A_STALL(PrimaryUnderLock.class, Set.of(Fault.NODE_CRASH), Set.of(Fault.STALLS)) {
        @Override
        public Postgres postgres(SimulatedPostgres real, Host host) {
            real.changePermit(MembersBug::once);
            return real;
        }
    },

    /** Who does not answer the question of a race at once counts as absent, however alive it was. */
    SLOW_IS_ABSENT(CommitsKept.class, Set.of(Fault.NODE_CRASH, Fault.REPLICATION_LAG), Set.of(Fault.SLOW_ANSWERS)) {
        @Override
        public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
            return seen -> real.apply(withPeers(seen, report -> seen.memory().asked().filter(asked ->
                    !report.askedAt().isBefore(asked.at())).isPresent()));
        }
    },

    /** PostgreSQL counts whoever has the name of a member, and so does its agent. */
    STRANGERS_CONFIRM(SyncCommitsKept.class, Set.of(Fault.NODE_CRASH, Fault.REPLICATION_LAG), Set.of(Fault.FOREIGN_STANDBY)) {
        @Override
        public Postgres postgres(SimulatedPostgres real, Host host) {
            real.overlookStrangers();
            return real;
        }

        @Override
        SyncSettings sync() {
            return new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1);
        }
    },

    /** The agent that follows another one renews for the usual time, while the guard relies on a longer one. */
    SHORTER_LEASE_THAN_THE_GUARD_RELIES_ON(OneWriter.class, Set.of(Fault.AGENT_KILL), Set.of(Fault.AGENT_RESTART)) {
        @Override
        public Tick guardedUntil(Tick deadline) {
            return new Tick(0);
        }
    },

    /** A fence kills what runs, and not the start that is under way: on a slow machine that one ends after it. */
    START_OUTLIVES_A_FENCE(OneWriter.class, Set.of(Fault.POSTGRES_CRASH, Fault.SWITCHOVER), Set.of(Fault.SLOW_MACHINE)) {
        @Override
        public Postgres postgres(SimulatedPostgres real, Host host) {
            real.fenceProcessesAlone();
            return real;
        }
    };

    @SuppressWarnings("ImmutableEnumChecker") // a copy that cannot be changed
    private final Set<Fault> faults;
    @SuppressWarnings("ImmutableEnumChecker") // the same
    private final Set<Fault> disturbances;
    private final Class<?> caughtBy;

    MembersBug(Class<?> caughtBy, Set<Fault> faults, Set<Fault> disturbances) {
        this.caughtBy = caughtBy;
        this.faults = Collections.unmodifiableSet(new LinkedHashSet<>(faults));
        this.disturbances = Collections.unmodifiableSet(new LinkedHashSet<>(disturbances));
    }

    @Override
    public Class<?> caughtBy() {
        return caughtBy;
    }

    @Override
    public Options soundOptions(long seed) {
        Options sound = PlantedBug.guarded(Options.of(seed).with(faults).every(15 * Options.SECOND).with(sync()));
        return sound.with(members(seed, sound.databases()).with(disturbances, 10 * Options.SECOND));
    }

    /** How commits are replicated in its scenario. */
    SyncSettings sync() {
        return SyncSettings.OFF;
    }

    private static Members members(long seed, int databases) {
        return new Members(Members.names(new Chance(seed), databases), List.of(), List.of("backup"), 0, Set.of(), Options.SECOND);
    }

    private static BooleanSupplier once(BooleanSupplier permit) {
        boolean first = permit.getAsBoolean();
        return () -> first;
    }

    private static Decision with(Decision decision, Effect more) {
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.add(more);
        return withEffects(decision, effects);
    }

    private static Decision withEffects(Decision d, List<Effect> effects) {
        return new Decision(d.rule(), d.reason(), effects, d.memory(), d.next(), d.notes());
    }

    private static Observation withPeers(Observation seen, Predicate<PeerReport> which) {
        Map<MemberName, PeerReport> peers = new HashMap<>(seen.peers());
        peers.values().removeIf(which.negate());
        return new Observation(seen.now(), seen.wall(), seen.cluster(), seen.lock(), seen.postgres(), peers, seen.task(),
                seen.intent(), seen.settings(), seen.memory(), seen.cuts());
    }

    private static PeerReport untagged(PeerReport report) {
        return new PeerReport(report.receivedAt(), report.running(), report.role(), report.position(), report.timeline(),
                report.watchdogFailed(), Map.of());
    }

    private static Observation untagged(Observation seen) {
        HaSettings plain = seen.settings().with(settings -> {
            settings.nofailover = false;
            settings.failoverPriority = 1;
            settings.nostream = false;
            settings.replicatefrom = Optional.empty();
        });
        return new Observation(seen.now(), seen.wall(), seen.cluster(), seen.lock(), seen.postgres(), seen.peers(), seen.task(),
                seen.intent(), plain, seen.memory(), seen.cuts());
    }
}
