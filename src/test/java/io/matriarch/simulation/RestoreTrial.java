package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Kept;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.SyncSettings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One restore in a quiet cluster, from the order to the finish, with faults at chosen moments. */
final class RestoreTrial extends OperationTrial {

    static final String RESTORE = "restore";
    private static final String POINT = "point";

    /** The cluster, and where the copy is made. */
    enum Layout implements Setting {
        BESIDE, OVER_OWN_DATA,
        /** Two members and a witness, so that the primary has the only other data. */
        OVER_THE_ONLY_REPLICA,
        /** Kept data blocks a clone. */
        NO_SPACE,
        /** The target is on an earlier timeline than the primary. */
        AFTER_SWITCHOVER,
        SINGLE_NODE, NO_DATA, NEW_CLUSTER;

        @Override
        public OperationTrial trial(long seed, SyncSettings sync) {
            return new RestoreTrial(seed, sync, this, Variation.NONE);
        }

        @Override
        public String telltale() {
            return RESTORE + " INSTALL after part 2";
        }

        @Override
        public long firstSeed() {
            return List.of(values()).indexOf(this) * 1_000_000L;
        }

        @Override
        public boolean isAlone() {
            return this == SINGLE_NODE;
        }

        @Override
        public boolean allowsStrictMode() {
            return this != SINGLE_NODE && this != OVER_THE_ONLY_REPLICA;
        }

        @Override
        public boolean hasWayBack() {
            return this != NO_DATA;
        }

        @Override
        public boolean differsInUndo() {
            return this == BESIDE || this == NO_SPACE || this == SINGLE_NODE;
        }

        @Override
        public boolean isPlayedWhole() {
            return this == BESIDE;
        }
    }

    private final RestoreOperator operator;
    private final Layout layout;
    private final Host former;
    private final Host restorer;
    private final ServerData target;

    RestoreTrial(long seed, SyncSettings sync, Layout layout, Variation variation) {
        super(new Story(seed, options(layout).with(sync), variation));
        this.operator = new RestoreOperator(world);
        this.layout = layout;
        story.until("the backup settings", PATIENCE, once(operator::configureBackups));
        this.target = layout == Layout.NEW_CLUSTER ? ServerData.shutDown("6000000000000000001", Branch.first(story.primary().name()), 0x5_000_000)
                : story.primary().server().orElseThrow().data().orElseThrow();
        world.restores().archive(POINT, target);
        story.pass(1);
        if (layout == Layout.AFTER_SWITCHOVER) {
            Host successor = story.replicas().get(0);
            new Operator(world, new Chance(seed)).failover(successor.name());
            story.isPrimary(successor);
            story.whole(PATIENCE);
        }
        this.former = story.primary();
        this.restorer = layout == Layout.SINGLE_NODE ? former : story.replicas().get((int) (seed % story.replicas().size()));
        world.databases().forEach(host -> world.restores().volume(host).tight = layout == Layout.NO_SPACE);
        if (layout == Layout.NO_DATA) {
            loseAllData();
        }
        world.restores().onMoment(this::passes);
    }

    private static Options options(Layout layout) {
        return layout == Layout.SINGLE_NODE ? Options.quiet().of(1, 0) : layout == Layout.OVER_THE_ONLY_REPLICA ? Options.quiet().of(2, 1) : Options.quiet();
    }

    void loseAllData() {
        world.databases().forEach(host -> {
            world.crash(host);
            host.server().orElseThrow().discard(true);
            world.boot(host);
        });
        world.branches().forEach(branch -> branch.dropAfter(0));
        story.pass(5);
    }

    RestoreOperator operator() {
        return operator;
    }

    /** Returns the primary at the beginning. */
    Host former() {
        return former;
    }

    Host restorer() {
        return restorer;
    }

    /** Returns the former primary, the restoring member and the others, each once. */
    @Override
    List<Host> cast() {
        Set<Host> hosts = new LinkedHashSet<>(List.of(former, restorer));
        hosts.addAll(world.hosts());
        return List.copyOf(hosts);
    }

    RestoreOperation operation() {
        return world.restores().operation().orElseThrow();
    }

    @Override
    void abort() {
        operator.abort();
    }

    void begin() {
        boolean overOwnData = layout == Layout.OVER_OWN_DATA || layout == Layout.OVER_THE_ONLY_REPLICA;
        begin(RESTORE, new Order(new Target(TargetKind.NAME, POINT), new Timeline(target.branch().timeline()), "backup", restorer.name(), false, overOwnData, false));
    }

    void begin(String id, Order order) {
        story.until("the order", PATIENCE, once(() -> operator.begin(id, order)));
    }

    /** Confirms a ready copy and aborts a failed one. Returns whether the restore was committed. */
    boolean conclude() {
        story.until("the end of " + operation().id(), PATIENCE, () -> {
            if (operation().error().isPresent()) {
                operator.abort();
            } else if (operation().step() == Step.READY && !operation().confirmed()) {
                operator.confirm();
            }
            return !operation().isUnderWay();
        });
        awaitPrimary();
        return operation().step() == Step.COMMITTED;
    }

    /** Restores, optionally undoes that, and finishes. Without an undo the finish does not wait for members that are away. */
    @Override
    void play(boolean undo) {
        begin();
        boolean restored = conclude();
        boolean undone = restored && undo && undo();
        if (restored) {
            finish();
        }
        settle();
        PgServer primary = story.primary().server().orElseThrow();
        if (restored && !undone) {
            assertEquals(target.end(), primary.branch().follows(target.branch(), primary.end()), story::journal);
            assertEquals(Optional.of(target.systemIdentifier()), world.keyHistory().view().initialize());
        } else if (layout != Layout.NEW_CLUSTER) {
            assertTrue(primary.branch().follows(target.branch(), primary.end()) > target.end(), story::journal);
        }
    }

    /** Returns whether the undo was committed. */
    boolean undo() {
        awaitHealing();
        story.pass(5);
        story.until("the kept data", PATIENCE, () -> operation().kept()
                .filter(kept -> world.restores().volume(story.host(kept.member())).kept.containsKey(kept.id())).isPresent());
        Kept kept = operation().kept().orElseThrow();
        begin(UNDO, new Order(new Target(TargetKind.KEPT, kept.id()), Timeline.UNKNOWN, "", kept.member(), false, false, false));
        boolean undone = conclude();
        awaitHealing();
        return undone;
    }

    void finish() {
        story.pass(1);
        story.until("the finish", PATIENCE, once(operator::finish));
    }

    /** Waits until all members are in place and nothing is left of a restore. A fault may strike during the wait. */
    void settle() {
        story.until("a whole cluster without leftovers", PATIENCE, () -> isHealed() && new Liveness(world).missing().isEmpty()
                && world.databases().stream().map(world.restores()::volume).allMatch(volume -> volume.copy.isEmpty() && volume.kept.isEmpty()));
    }
}
