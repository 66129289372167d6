package io.matriarch.tools.site;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.SiteChange;
import io.matriarch.rest.ConfigPatch;
import io.matriarch.site.SiteOrder;
import io.matriarch.site.SiteOrder.Action;
import io.matriarch.site.SiteStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.cli.Waiting.Pending;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Carries a site switchover from its record to its end. Every step reads both sites again, so it can be repeated.
 *
 * <p>The other site is promoted only after the decision is stored here, and the decision excludes an abort. An
 * instance serves one run, on one thread.
 */
final class SiteSwitchover {
    /** Without progress for this long, the other site is pointed at the server that has the final WAL. */
    static final Duration UNTIL_REDIRECT = Duration.ofSeconds(3);
    /** Without progress for this long, this site is made primary again. */
    static final Duration UNTIL_ABORT = Duration.ofSeconds(30);
    private static final Duration TO_STREAM = Duration.ofSeconds(10);
    private static final String ADVICE = "See matriarch explain at both sites, then run matriarch site-switchover"
            + " again";

    private final Site here;
    private final Site there;
    private final String id;
    private final String by;
    private final Waiting waiting;
    private final Set<String> said = new HashSet<>();
    private Optional<String> failure = Optional.empty();
    private Optional<String> reasonForAbort = Optional.empty();
    /** Whether the last look has shown that nothing is decided, and no decision was sent since. */
    private boolean mayAbort;
    private Lsn replayed = Lsn.ZERO;
    private Optional<Long> progressedAt = Optional.empty();

    SiteSwitchover(Site here, Site there, String id, String by, Waiting waiting) {
        this.here = here;
        this.there = there;
        this.id = id;
        this.by = by;
        this.waiting = waiting;
    }

    /** Reads both sites. A standby does not count as streaming while it receives the end of a switched segment. */
    static SwitchoverChecks examine(Site here, Supplier<SiteStatus> there, Waiting waiting) {
        AtomicReference<SwitchoverChecks> checks = new AtomicReference<>();
        new Waiting(text -> { }, Duration.ZERO, waiting.nanoTime(), waiting.pause()).atMost(TO_STREAM, () -> {
            checks.set(new SwitchoverChecks(here.status(), there.get()));
            return checks.get().isNotFollowed() ? checks.get().obstacle() : Optional.empty();
        });
        return checks.get();
    }

    /** Returns when the other site accepts writes and this one follows it. */
    void finish() {
        try {
            waiting.until(ADVICE, this::next);
        } catch (CtlError e) {
            throw mayAbort ? new CtlError(e.getMessage() + ", or with --abort") : e;
        }
        if (failure.isEmpty() && reasonForAbort.isPresent()) {
            abort();
            failure = Optional.of("the site switchover was aborted, because " + reasonForAbort.get()
                    + ". This site accepts writes again, with every commit");
        }
        raiseFailure();
    }

    /** Returns when this site accepts writes again. */
    void abort() {
        waiting.until(ADVICE + " with --abort", this::nextOfAbort);
        raiseFailure();
    }

    private void raiseFailure() {
        if (failure.isPresent()) {
            throw new CtlError(failure.get());
        }
    }

    private Optional<Pending> fail(String why) {
        failure = Optional.of(why);
        return Optional.empty();
    }

    private void say(String text) {
        if (said.add(text)) {
            waiting.report().accept(text);
        }
    }

    private Optional<Pending> send(Site site, SiteOrder order, String pending) {
        Optional<String> refusal = site.order(order);
        return refusal.isPresent() ? fail(refusal.get()) : Waiting.pending(pending);
    }

    private Optional<SiteChange> record(SiteStatus site) {
        return site.change().filter(change -> change.id().equals(id));
    }

    private Optional<Pending> next() {
        SiteStatus first = here.status();
        Optional<SiteChange> change = record(first);
        mayAbort = change.filter(open -> open.isOpen() && open.step() != SiteChange.Step.DECIDED).isPresent();
        change.flatMap(SiteChange::end).ifPresent(end -> say("This site has stopped its writes at " + end.text()));
        return switch (change.map(SiteChange::step).orElse(SiteChange.Step.ABORTED)) {
            case DEMOTING -> Optional.of(new Pending("Waiting for the primary to stop", true));
            case STOPPED -> decide(first, change.get());
            case DECIDED -> promote(change.get());
            case FINISHED -> Optional.empty();
            case ABORTED, DISCARDED -> fail("the site switchover was aborted by someone else. See: matriarch events");
        };
    }

    private Optional<Pending> decide(SiteStatus first, SiteChange change) {
        SiteChange.End end = change.end().orElseThrow();
        long now = waiting.nanoTime().getAsLong();
        progressedAt = progressedAt.or(() -> Optional.of(now));
        String lack;
        try {
            SiteStatus second = there.status();
            if (!second.isStandby()) {
                say("Warning: someone else has promoted the other site. It is unknown whether it had every commit");
            }
            if (!second.isStandby() || second.server().filter(server -> server.hasReplayed(end)).isPresent()) {
                reasonForAbort = second.obstacleToPromotion().map(why -> "at the other site, " + why);
                if (reasonForAbort.isPresent()) {
                    return Optional.empty();
                }
                mayAbort = false;
                return send(here, SiteOrder.of(Action.DECIDE, first, id, by), "Deciding to promote the other site");
            }
            lack = observe(first, second, end, now);
        } catch (CtlError e) {
            lack = e.getMessage();
        }
        if (hasStalled(now, UNTIL_ABORT)) {
            reasonForAbort = Optional.of("the other site made no progress for " + UNTIL_ABORT.toSeconds() + " s ("
                    + lack + ")");
            return Optional.empty();
        }
        return Waiting.pending("Waiting for the other site: " + lack);
    }

    private boolean hasStalled(long now, Duration limit) {
        return now - progressedAt.orElseThrow() >= limit.toNanos();
    }

    /** Returns what the other site lacks. With a slot it asks for a writable server, and here there is none. */
    private String observe(SiteStatus first, SiteStatus second, SiteChange.End end, long now) {
        if (second.server().isEmpty()) {
            return "it has no running leader";
        }
        SiteStatus.Server server = second.server().get();
        if (!server.position().equals(replayed)) {
            replayed = server.position();
            progressedAt = Optional.of(now);
        }
        Map<String, Object> direct = new LinkedHashMap<>(second.source().orElseThrow());
        boolean isCutOff = direct.containsKey(SwitchoverChecks.HOST) && !server.streaming();
        if (isCutOff && hasStalled(now, UNTIL_REDIRECT) && first.server().isPresent()) {
            direct.remove(SwitchoverChecks.SLOT);
            first.leaderNode().ifPresent(leader -> direct.putAll(
                    Map.of(SwitchoverChecks.HOST, leader.host(), SwitchoverChecks.PORT, leader.port())));
            follow(second, direct);
        }
        return "it has replayed up to " + server.position() + " on timeline " + server.timeline() + ", and needs "
                + end.text();
    }

    private void follow(SiteStatus second, Map<String, Object> section) {
        if (second.source().filter(present -> !ConfigPatch.isSame(present, section)).isPresent()) {
            there.order(SiteOrder.of(Action.FOLLOW, second, id, by).naming(section)).ifPresent(refusal -> {
                throw new CtlError(refusal);
            });
        }
    }

    /** The decision is read after the revision at which the order applies, so a later swap makes the order stale. */
    private Optional<Pending> promote(SiteChange change) {
        SiteStatus second = there.status();
        if (second.acceptsWrites()) {
            say("The other site accepts writes on " + second.leader().orElseThrow() + ". Point the clients at it");
            return Waiting.pending("Waiting for this site to follow the other");
        }
        SiteStatus first = here.status();
        boolean isDecided = record(first).filter(now -> now.step() == SiteChange.Step.DECIDED).isPresent();
        if (!second.isStandby() || !isDecided) {
            return Waiting.pending("Waiting for the promotion at the other site");
        }
        SiteOrder.Promotion promotion = new SiteOrder.Promotion(change.end(), first.stanza());
        return send(there, SiteOrder.of(Action.PROMOTE, second, id, by).with(promotion)
                .naming(change.demotion().orElseThrow().followed()), "Promoting the other site");
    }

    private Optional<Pending> nextOfAbort() {
        SiteStatus first = here.status();
        Optional<SiteChange> change = record(first);
        if (change.filter(SiteChange::isOpen).isPresent()) {
            if (change.get().step() == SiteChange.Step.STOPPED && isPromotedByHand()) {
                return fail("the other site is not a standby cluster any more, so this one stays demoted. To finish,"
                        + " run: matriarch site-switchover");
            }
            return send(here, SiteOrder.of(Action.ABORT, first, id, by), "Aborting");
        }
        if (first.isStandby()) {
            return fail("it has already ended, and this site is a standby cluster");
        }
        if (!first.acceptsWrites()) {
            return Waiting.pending("Waiting for a primary at this site");
        }
        change.filter(SiteChange::isSwitchover).flatMap(SiteChange::demotion).ifPresent(this::restoreSource);
        return Optional.empty();
    }

    /** A site that does not answer has not been promoted by this command, which has stored no decision. */
    private boolean isPromotedByHand() {
        try {
            return !there.status().isStandby();
        } catch (CtlError e) {
            say("Warning: the other site does not answer (" + e.getMessage() + ")");
            return false;
        }
    }

    private void restoreSource(SiteChange.Demotion demotion) {
        try {
            follow(there.status(), demotion.followed());
        } catch (CtlError e) {
            say("Warning: the other site does not answer. When it does, check that its standby_cluster still names "
                    + demotion.followed().getOrDefault(SwitchoverChecks.HOST, "the archive"));
        }
    }
}
