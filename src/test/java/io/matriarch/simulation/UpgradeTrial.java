package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Order;
import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.UpgradeFiles.Phase;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One major upgrade in a quiet cluster. The test takes the place of the command. */
final class UpgradeTrial extends OperationTrial {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The cluster, and the parts of its replicas. */
    enum Layout implements Setting {
        FOLLOWER_AND_HELD, AFTER_SWITCHOVER, FOLLOWER_AND_CLONE,
        /** Two members and a witness. */
        ONLY_FOLLOWER, ONLY_HELD,
        SINGLE_NODE, PG_UPGRADE_FAILS, LINKING_FAILS;

        @Override
        public OperationTrial trial(long seed, SyncSettings sync) {
            return new UpgradeTrial(seed, sync, this, Variation.NONE);
        }

        @Override
        public String telltale() {
            return UpgradeOperation.KIND + (this == PG_UPGRADE_FAILS ? " REVERT" : " INSTALL") + " after part 2";
        }

        @Override
        public long firstSeed() {
            return (100 + List.of(values()).indexOf(this)) * 1_000_000L;
        }

        @Override
        public boolean isAlone() {
            return this == SINGLE_NODE;
        }

        @Override
        public boolean allowsStrictMode() {
            return this != SINGLE_NODE && this != ONLY_HELD;
        }

        @Override
        public boolean hasWayBack() {
            return true;
        }

        @Override
        public boolean differsInUndo() {
            return this == FOLLOWER_AND_HELD || this == ONLY_HELD;
        }

        @Override
        public boolean isPlayedWhole() {
            return this == FOLLOWER_AND_HELD;
        }
    }

    private final OperatorStore store;
    private final Dcs dcs;
    private final Order order;

    UpgradeTrial(long seed, SyncSettings sync, Layout layout, Variation variation) {
        super(new Story(seed, options(layout).with(sync), variation));
        this.store = new OperatorStore(world.raft());
        this.dcs = new StoreDcs(store, World.KEYS);
        if (layout == Layout.AFTER_SWITCHOVER) {
            Host successor = story.replicas().get(0);
            new Operator(world, new Chance(seed)).failover(successor.name());
            story.isPrimary(successor);
            story.whole(PATIENCE);
        }
        List<MemberName> replicas = new ArrayList<>(story.replicas().stream().map(Host::name).toList());
        Collections.rotate(replicas, (int) (seed % 2));
        Optional<MemberName> follower = replicas.stream().findFirst().filter(name -> layout != Layout.ONLY_HELD);
        Optional<MemberName> held = replicas.stream().filter(name -> !follower.equals(Optional.of(name))).findFirst()
                .filter(name -> layout != Layout.FOLLOWER_AND_CLONE);
        this.order = new Order(15, 18, Optional.empty(), world.databases().stream().map(Host::name).toList(),
                story.primary().name(), follower, held, DrainTime.USUAL, List.of(), false, List.of());
        world.upgrades().volume(story.primary()).fails = layout == Layout.PG_UPGRADE_FAILS;
        follower.ifPresent(name -> world.upgrades().volume(story.host(name)).fails = layout == Layout.LINKING_FAILS);
        world.upgrades().onMoment(this::passes);
    }

    private static Options options(Layout layout) {
        return switch (layout) {
            case SINGLE_NODE -> Options.quiet().of(1, 0);
            case ONLY_FOLLOWER, ONLY_HELD -> Options.quiet().of(2, 1);
            default -> Options.quiet();
        };
    }

    @Override
    List<Host> cast() {
        Set<Host> hosts = new LinkedHashSet<>(List.of(story.host(order.primary())));
        order.witnesses().forEach(name -> hosts.add(story.host(name)));
        hosts.addAll(world.hosts());
        return List.copyOf(hosts);
    }

    UpgradeOperation operation() {
        return world.upgrades().operation().orElseThrow();
    }

    boolean write(UpgradeOperation next) {
        Revision seen = world.keyHistory().view().operations().upgrade().modified();
        return dcs.writeUpgrade(next, seen, Optional.empty(), TIMEOUT).isApplied();
    }

    @Override
    void abort() {
        UpgradeOperation aborted = operation().aborted(Optional.of("by the operator"));
        if (!aborted.equals(operation())) {
            write(aborted);
        }
    }

    void begin() {
        Command running = new Command.Put(Bytes.of(World.KEYS.runningCommand()), Bytes.of("{}"), 0, false);
        story.until("the key of the command", PATIENCE,
                once(() -> store.propose(running, TIMEOUT).join() instanceof ReplicatedStore.Outcome.Done));
        story.until("the order", PATIENCE, once(() -> write(
                UpgradeOperation.begin("first", "operator", Instant.EPOCH, order, world.upgrades().operation()))));
    }

    /** Confirms the upgrade once all members have reported, and waits until it is committed or aborted. */
    void awaitCommit() {
        story.until("the end of the upgrade", PATIENCE, () -> {
            if (operation().step() == Step.CHECKING && operation().reports().size() == order.members().size()) {
                write(operation().with(next -> next.step = Step.CONFIRMED));
            }
            return !operation().isUnderWay();
        });
    }

    /** Returns whether the upgrade was committed, once there is a primary. */
    boolean conclude() {
        awaitCommit();
        awaitPrimary();
        return operation().step() == Step.COMMITTED;
    }

    /** Returns whether the undo was committed. */
    boolean undo(MemberName member) {
        story.until("the order to undo", PATIENCE, once(() -> write(operation().undoing(member))));
        story.until("the end of the undo", PATIENCE,
                () -> operation().isUndone() || operation().step() == Step.COMMITTED);
        awaitPrimary();
        return operation().isUndone();
    }

    @Override
    void play(boolean undo) {
        Optional<String> old = world.keyHistory().view().initialize();
        begin();
        boolean committed = conclude();
        story.pass(3);
        boolean undone = committed && undo && order.held().isPresent() && undo(order.held().get());
        if (committed && !undone) {
            finish();
        }
        settle();
        assertEquals(!committed || undone, world.keyHistory().view().initialize().equals(old), story::journal);
    }

    void finish() {
        story.until("the finish", PATIENCE, once(() -> hasPrimary() && !operation().stopsWrites()
                && write(operation().with(next -> next.step = Step.FINISHED))));
    }

    /** Waits until all members stream, and nothing is left of the upgrade. A fault may strike during the wait. */
    void settle() {
        story.until("a whole cluster without leftovers", PATIENCE, () -> isHealed()
                && new Liveness(world).missing().isEmpty() && world.databases().stream().map(world.upgrades()::volume)
                .allMatch(volume -> volume.phase == Phase.NONE && volume.old.isEmpty()));
    }
}
