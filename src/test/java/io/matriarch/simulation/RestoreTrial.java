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
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** One restore in a quiet cluster, from the order to the finish, with faults at chosen moments. */
final class RestoreTrial implements AutoCloseable {

    static final String RESTORE = "restore";
    static final String UNDO = "undo";
    private static final String POINT = "point";
    private static final double PATIENCE = 150;

    /** The cluster, and where the copy is made. */
    enum Layout {
        BESIDE, OVER_OWN_DATA,
        /** Two members and a witness, so that the primary has the only other data. */
        OVER_THE_ONLY_REPLICA,
        /** Kept data blocks a clone. */
        NO_SPACE,
        /** The target is on an earlier timeline than the primary. */
        AFTER_SWITCHOVER,
        SINGLE_NODE, NO_DATA, NEW_CLUSTER
    }

    /** What happens to a member. */
    enum Blow { AGENT_KILL, POWER_CUT, ISOLATION, FREEZE }

    private final Story story;
    private final World world;
    private final RestoreOperator operator;
    private final Layout layout;
    private final Host former;
    private final Host restorer;
    private final ServerData target;
    private final Set<String> moments = new LinkedHashSet<>();
    private final List<Trigger> triggers = new ArrayList<>();
    private long healedAt;

    private record Trigger(String moment, Runnable action) {
    }

    RestoreTrial(long seed, SyncSettings sync, Layout layout, Variation variation) {
        Options three = Options.quiet().with(sync);
        this.story = new Story(seed, layout == Layout.SINGLE_NODE ? three.of(1, 0) : layout == Layout.OVER_THE_ONLY_REPLICA ? three.of(2, 1) : three, variation);
        this.world = story.world();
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
        world.restores().onMoment(moment -> {
            if (moments.add(moment)) {
                triggers.stream().filter(trigger -> trigger.moment().equals(moment)).forEach(trigger -> world.loop().after(0, trigger.action()));
            }
        });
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

    Story story() {
        return story;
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
    List<Host> cast() {
        Set<Host> hosts = new LinkedHashSet<>(List.of(former, restorer));
        hosts.addAll(world.hosts());
        return List.copyOf(hosts);
    }

    /** Returns the moments passed so far, in order. */
    List<String> moments() {
        return List.copyOf(moments);
    }

    RestoreOperation operation() {
        return world.restores().operation().orElseThrow();
    }

    /** Runs an action directly after the first occurrence of a moment. */
    void at(String moment, Runnable action) {
        triggers.add(new Trigger(moment, action));
    }

    void strike(Blow blow, Host host, double seconds) {
        long time = (long) (seconds * Options.SECOND);
        healedAt = Math.max(healedAt, world.now() + time);
        host.disturbed(world.now() + time);
        world.journal().happened(blow + " of " + host.name() + " for " + seconds + " s");
        switch (blow) {
            case AGENT_KILL -> world.killAgent(host);
            case POWER_CUT -> world.crash(host);
            case ISOLATION -> story.nemesis().isolate(host, time);
            case FREEZE -> story.nemesis().freezeMachine(host, time);
        }
        world.loop().after(time, () -> world.boot(host));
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
        story.until("a primary", PATIENCE, () -> world.locks().current().isPresent() && story.primary().server().orElseThrow().acceptsWrites()
                && story.primary().machine().isAgentRunning());
        return operation().step() == Step.COMMITTED;
    }

    /** Restores, optionally undoes that, and finishes. Without an undo the finish does not wait for members that are away. */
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
        story.until("a whole cluster without leftovers", PATIENCE, () -> world.now() > healedAt && new Liveness(world).missing().isEmpty()
                && world.databases().stream().map(world.restores()::volume).allMatch(volume -> volume.copy.isEmpty() && volume.kept.isEmpty()));
    }

    private void awaitHealing() {
        story.until("the end of the faults", PATIENCE, () -> world.now() > healedAt);
    }

    /** Returns a condition that repeats a write until it has been applied, and no further. */
    private static BooleanSupplier once(BooleanSupplier write) {
        boolean[] applied = new boolean[1];
        return () -> {
            applied[0] = applied[0] || write.getAsBoolean();
            return applied[0];
        };
    }

    /** {@link Story} has reported any breach already. */
    @Override
    public void close() {
        world.close();
    }
}
