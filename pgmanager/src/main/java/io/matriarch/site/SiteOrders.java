package io.matriarch.site;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SiteChange.Step;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.DynamicCheck;
import io.matriarch.config.Internal;
import io.matriarch.ha.StandbyCluster;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns an order into one write of the store, or refuses it. */
@Internal
public final class SiteOrders {
    /**
     * A site that was lost promotes a member when it returns. If both sites took the same timeline number, they would
     * overwrite each other's WAL in a shared archive, and pg_rewind could not tell them apart.
     */
    public static final int RESERVED_TIMELINES = 10;
    public static final String DECIDED = "a site switchover has decided to promote the other site, which may accept"
            + " writes by now. To finish it, run: matriarch site-switchover. If the other site is lost and cannot"
            + " start again by itself, run first: matriarch operation discard";

    /** The order cannot be carried out. Nothing was changed. */
    public static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(String why) {
            super(why, null, false, false);
        }
    }

    private final ClusterView view;
    private final SiteOrder order;
    private final Optional<SiteChange> open;
    private final Optional<Map<String, Object>> source;

    private SiteOrders(ClusterView view, SiteOrder order) {
        this.view = view;
        this.order = order;
        this.open = SiteChange.in(view).filter(SiteChange::isOpen);
        this.source = SiteStatus.section(view.config().document(), SiteChange.SOURCE);
    }

    /** Checks whether the configuration or the record has changed since the order was made. */
    public static boolean isStale(ClusterView view, SiteOrder order) {
        return order.revision() != SiteStatus.revisionOf(view);
    }

    /** Checks whether the cluster must stay a standby cluster. */
    public static boolean isDecided(ClusterView view) {
        return SiteChange.in(view).filter(change -> change.step() == Step.DECIDED).isPresent();
    }

    /** Returns the write for an order that is not stale. */
    public static SiteChange.Write write(ClusterView view, SiteOrder order, Instant now) throws Refused {
        require(view.config().isPresent(), "the cluster has no valid configuration");
        require(!view.operations().site().isUnreadable(), "a later version has written the key operations/site");
        SiteOrders orders = new SiteOrders(view, order);
        return switch (order.action()) {
            case DEMOTE -> orders.demote(now);
            case DECIDE -> orders.decide();
            case ABORT -> orders.abort();
            case PROMOTE -> orders.promote(now);
            case CHECK, FOLLOW -> throw new IllegalArgumentException(order.action() + " writes no record");
        };
    }

    /** Returns the configuration after the order {@code FOLLOW}. */
    public static Map<String, Object> following(ClusterView view, SiteOrder order) throws Refused {
        Map<String, Object> config = new LinkedHashMap<>(view.config().document());
        require(StandbyCluster.of(config).isPresent(), "it is not a standby cluster");
        require(order.section().flatMap(StandbyCluster::ofSection).isPresent(), "the field section names no server");
        config.put(SiteChange.SOURCE, order.section().get());
        return config;
    }

    private static void require(boolean condition, String otherwise) throws Refused {
        if (!condition) {
            throw new Refused(otherwise);
        }
    }

    private SiteChange.Write demote(Instant now) throws Refused {
        require(order.demotion().isPresent(), "the field demotion is missing");
        SiteChange.Demotion demotion = order.demotion().get();
        require(source.isEmpty(), "it is already a standby cluster");
        require(open.isEmpty(), "a demotion is under way; see: matriarch list");
        require(!view.isPaused(), "management is paused; run: matriarch resume");
        require(SiteStatus.unsupported(view).isEmpty(), "upgrade Matriarch on " + SiteStatus.unsupported(view));
        require(view.operations().open().stream().allMatch(Operations.Entry::isRunning),
                "another operation is open; see: matriarch list");
        require(StandbyCluster.ofSection(demotion.source()).isPresent(),
                "standby_cluster needs host, port or restore_command");
        require(DrainTime.parse(DrainTime.seconds(demotion.drain())).isPresent(),
                "drain should be " + DrainTime.ALLOWED);
        SiteChange change = new SiteChange(SiteChange.KIND, order.id(), order.by(), now, Step.DEMOTING,
                order.demotion(), Optional.empty(), SiteChange.openingIn(view));
        List<String> broken =
                DynamicCheck.broken(view.config().document(), change.writeAsStandby(view).config().orElseThrow());
        require(broken.isEmpty(), String.join("; ", broken));
        return change.write(view);
    }

    private SiteChange named() throws Refused {
        require(open.isPresent() && open.get().id().equals(order.id()), "that site switchover is not open any more");
        return open.get();
    }

    private SiteChange.Write decide() throws Refused {
        require(named().step() == Step.STOPPED && source.isPresent(), "this site has not stopped its writes");
        return named().at(Step.DECIDED).write(view);
    }

    private SiteChange.Write abort() throws Refused {
        require(!isDecided(view), DECIDED);
        SiteChange aborted = named().aborted(view.initialize().orElse(""));
        return source.isPresent() && aborted.end().isPresent() ? aborted.writeAsPrimary(view, source.get())
                : aborted.write(view);
    }

    private SiteChange.Write promote(Instant now) throws Refused {
        require(order.promotion().isPresent(), "the field promotion is missing");
        require(source.isPresent(), "it is not a standby cluster");
        require(!isDecided(view), DECIDED);
        SiteOrder.Promotion promotion = order.promotion().get();
        Optional<Timeline> reserved = Optional.empty();
        if (promotion.required().isEmpty()) {
            reserved = view.members().values().stream().flatMap(member -> member.record().timeline().stream())
                    .max(Comparator.naturalOrder()).map(last -> new Timeline(last.value() + RESERVED_TIMELINES));
        }
        SiteChange.Opening opening =
                new SiteChange.Opening(view.initialize().orElse(""), promotion.required(), reserved);
        return new SiteChange(SiteChange.KIND, order.id(), order.by(), now, Step.FINISHED, Optional.empty(),
                Optional.empty(), Optional.of(opening)).writeAsPrimary(view, order.section().orElse(source.get()));
    }

    /**
     * Returns the backup key after a promotion, if it changes. Earlier restore tests may be those of a drill, and count
     * no more. A cluster that continues the backups of the other site takes one at once.
     */
    public static Optional<BackupState> continuedBackups(ClusterView view, SiteOrder order) {
        if (order.action() != SiteOrder.Action.PROMOTE || view.backup().isUnreadable()) {
            return Optional.empty();
        }
        BackupState stored = view.backup().value().orElse(BackupState.EMPTY);
        BackupState untested = stored.with(state -> {
            state.test = Optional.empty();
            state.lastTest = Optional.empty();
            state.proof = Optional.empty();
            state.amcheck = stored.amcheck().filter(found -> !found.damaged().isEmpty());
        });
        Optional<String> location = BackupSettings.of(view.config().document()).map(BackupSettings::location);
        Optional<BackupState.Stanza> stanza = order.promotion().flatMap(SiteOrder.Promotion::stanza);
        boolean isSameStanza = stanza.isPresent() && location.equals(Optional.of(stanza.get().location()))
                && view.initialize().equals(Optional.of(stanza.get().systemIdentifier()));
        if (!isSameStanza) {
            return untested.equals(stored) ? Optional.empty() : Optional.of(untested);
        }
        boolean isSameRepository = stored.stanza().map(BackupState.Stanza::location).equals(location);
        return Optional.of(untested.with(state -> {
            state.stanza = stanza;
            state.catalog = isSameRepository ? stored.catalog() : Optional.empty();
        }).asking(order.id(), BackupState.Kind.INCREMENTAL));
    }
}
