package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.Timeline;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.ha.SitePromotion;
import io.matriarch.ha.SyncSettings;
import io.matriarch.site.SiteOrder;
import io.matriarch.site.SiteOrders;
import io.matriarch.site.SiteStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two clusters of three, each behind a proxy that leads to its leader, and an operator who gives real orders. */
final class TwoSites implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long STEP = Options.SECOND / 10;
    private static final long PATIENCE = 120 * Options.SECOND;

    private final World first;
    private final World second;
    private World active;
    private Optional<PgServer> pinned = Optional.empty();

    TwoSites(long seed, SyncSettings.Mode mode) {
        first = new World(Options.quiet().with(new SyncSettings(mode, false, 1, -1)), seed, Variation.NONE, null);
        second = new World(first, ~seed);
        active = first;
        first.stopExactly();
        for (World site : List.of(first, second)) {
            site.checkOnly(new OneValidHold(), new PrimaryUnderLock());
            first.operations().route(proxy(site), site.databases().get(0).server().orElseThrow());
        }
    }

    void start() {
        first.start();
        awaitWrites(first);
        Map<String, Object> config = new HashMap<>(view(first).config().document());
        config.put(SiteChange.SOURCE, Map.of("host", proxy(first)));
        second.databases().forEach(host -> host.server().orElseThrow().copyFrom(leading(first)));
        second.start();
        until("a standby site", () -> store(second).writeConfig(config, Optional.empty(), TIMEOUT).isApplied());
        settle();
    }

    World active() {
        return active;
    }

    World standby() {
        return other(active);
    }

    private World other(World site) {
        return site == first ? second : first;
    }

    private String proxy(World site) {
        return site == first ? "first" : "second";
    }

    /** Has the proxy of the active site lead to this server; if empty, to the leader again. */
    void pin(Optional<PgServer> server) {
        pinned = server;
    }

    static ClusterView view(World site) {
        return site.keyHistory().view();
    }

    private static Dcs store(World site) {
        return new StoreDcs(new OperatorStore(site.raft()), World.KEYS);
    }

    static Optional<Host> leader(World site) {
        return site.locks().current().map(lock -> site.byName().get(lock.holder().value()));
    }

    private static PgServer leading(World site) {
        return leader(site).flatMap(Host::server).orElseThrow();
    }

    void until(String what, BooleanSupplier condition) {
        long limit = first.now() + PATIENCE;
        while (!condition.getAsBoolean()) {
            assertTrue(first.now() < limit, () -> "timed out waiting for " + what + journals());
            first.runUntil(first.now() + STEP);
            for (World site : List.of(first, second)) {
                assertEquals(Optional.empty(), site.violation(), this::journals);
                Optional<PgServer> target = site == active && pinned.isPresent() ? pinned
                        : leader(site).flatMap(Host::server);
                target.ifPresent(server -> first.operations().route(proxy(site), server));
            }
        }
    }

    private String journals() {
        return Stream.of(first, second).map(site -> "\n" + proxy(site) + " site: " + view(site).timelines().value()
                + "\n" + String.join("\n", site.journal().lines())).collect(Collectors.joining());
    }

    void pass(int seconds) {
        long end = first.now() + seconds * Options.SECOND;
        until("the time to pass", () -> first.now() >= end);
    }

    private void awaitWrites(World site) {
        long before = site.writers().acknowledged();
        until("writes at the " + proxy(site) + " site", () -> site.writers().acknowledged() > before
                && leader(site).isPresent() && leading(site).acceptsWrites());
    }

    private static Branch.Point end(World site) {
        return new Branch.Point(leading(site).branch(), leading(site).end());
    }

    private static boolean has(PgServer server, Branch.Point point) {
        return server.isConnectable() && server.branch().follows(point.branch(), server.end()) >= point.lsn();
    }

    /** Waits until every machine that is on has what the active site writes now. */
    void settle() {
        awaitWrites(active);
        Branch.Point written = end(active);
        until("all members to follow", () -> Stream.of(first, second).allMatch(site -> leader(site).isPresent()
                && site.databases().stream().filter(host -> host.machine().isOn())
                        .allMatch(host -> has(host.server().orElseThrow(), written))));
        pass(10);
    }

    private void order(World site, SiteOrder.Action action, UnaryOperator<SiteOrder> details) {
        until("the order " + action, () -> {
            ClusterView view = view(site);
            SiteOrder order = SiteOrder.of(action, SiteStatus.of("main", view, Optional.empty()), "s1", "ops");
            try {
                SiteChange.Write write = SiteOrders.write(view, details.apply(order), Instant.EPOCH);
                return store(site).writeSiteChange(write, Optional.empty(), TIMEOUT).isApplied();
            } catch (SiteOrders.Refused e) {
                throw new AssertionError(journals(), e);
            }
        });
        site.journal().happened("order " + action);
    }

    void orderPromotion(World site, Optional<SiteChange.End> after) {
        order(site, SiteOrder.Action.PROMOTE, order -> order.with(new SiteOrder.Promotion(after, Optional.empty())));
    }

    /** Promotes the standby site, whose primary must then have all that its leader has now. */
    void promote(Optional<SiteChange.End> after) {
        Branch.Point received = end(standby());
        assertEquals(Optional.empty(), SitePromotion.of(view(standby()), new Timeline(received.branch().timeline()),
                new Lsn(received.lsn())).orElseThrow().obstacle(), this::journals);
        orderPromotion(standby(), after);
        awaitPrimaryWith(standby(), received);
    }

    private void awaitPrimaryWith(World site, Branch.Point point) {
        awaitWrites(site);
        assertTrue(has(leading(site), point), () -> "the new primary lacks WAL" + journals());
    }

    SiteChange.End demote(World site, boolean switchover) {
        SiteChange.Demotion demotion = new SiteChange.Demotion(Map.of("host", proxy(other(site))),
                Duration.ofMillis(300), switchover ? List.of("http://other:8008") : List.of(), Map.of());
        order(site, SiteOrder.Action.DEMOTE, order -> order.with(demotion));
        until("the final position", () -> SiteChange.in(view(site)).flatMap(SiteChange::end).isPresent());
        return SiteChange.in(view(site)).flatMap(SiteChange::end).orElseThrow();
    }

    void drill(Runnable meanwhile) {
        promote(Optional.empty());
        pass(10);
        meanwhile.run();
        demote(standby(), false);
    }

    /** Swaps the roles as {@code site-switchover} does, or with two commands. */
    void swap(boolean switchover) {
        SiteChange.End end = demote(active, switchover);
        Branch.Point last = end(active);
        until("the final WAL", () -> has(leading(standby()), last));
        if (switchover) {
            order(active, SiteOrder.Action.DECIDE, UnaryOperator.identity());
        }
        promote(Optional.of(end));
        active = standby();
    }

    void abort() {
        demote(active, true);
        Branch.Point last = end(active);
        pass(3);
        order(active, SiteOrder.Action.ABORT, UnaryOperator.identity());
        awaitPrimaryWith(active, last);
    }

    void failOver(World site) {
        Host lost = leader(site).orElseThrow();
        site.crash(lost);
        until("another leader", () -> leader(site).filter(host -> host != lost).isPresent());
        pass(5);
        site.boot(lost);
        pass(5);
    }

    /** The active site is lost and replaced. It returns as a second primary, and is demoted. */
    void loseActive() {
        World lost = active;
        lost.hosts().forEach(lost::crash);
        pass(2);
        promote(Optional.empty());
        active = standby();
        lost.hosts().forEach(lost::boot);
        awaitWrites(lost);
        pass(5);
        demote(lost, false);
    }

    void loseStandby() {
        standby().hosts().forEach(standby()::crash);
        pass(10);
        standby().hosts().forEach(standby()::boot);
    }

    @Override
    public void close() {
        first.close();
    }
}
