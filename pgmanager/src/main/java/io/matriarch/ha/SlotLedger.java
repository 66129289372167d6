package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.LogicalSlots.Identity;
import io.matriarch.cluster.LogicalSlots.Loss;
import io.matriarch.cluster.LogicalSlots.Recreation;
import io.matriarch.cluster.LogicalSlots.Slot;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SlotFork;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.config.EventNames;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps {@link LogicalSlots} up to date. It compares states, so the cause of a loss does not matter. */
final class SlotLedger {

    private static final int MOST_ABSENT = 50;
    /** A subscription creates these for the first copy of a table, and copies it again if they are lost. */
    private static final Pattern TABLE_SYNC = Pattern.compile("pg_\\d+_sync_\\d+.*");

    private final Facts f;
    private final Instant now;
    private final Map<String, Slot> slots;
    private final SlotForks forks;
    private final List<JournalEvent> events = new ArrayList<>();

    private SlotLedger(Facts f, LogicalSlots stored) {
        this.f = f;
        this.now = f.seen().wall().truncatedTo(ChronoUnit.SECONDS);
        this.slots = new TreeMap<>(stored.slots());
        this.forks = new SlotForks(f, stored.primary(), now);
    }

    /** Returns the write that the leader's slots call for. */
    static Optional<Effect.WriteLogicalSlots> update(Facts f) {
        ClusterView view = f.view().orElseThrow();
        if (!f.holds() || !f.postgres().connectable() || view.logicalSlots().isUnreadable()) {
            return Optional.empty();
        }
        LogicalSlots stored = LogicalSlots.in(view);
        SlotLedger ledger = new SlotLedger(f, withoutDrill(f, stored));
        ledger.compare(view);
        LogicalSlots next =
                new LogicalSlots(ledger.slots, ledger.slots.isEmpty() ? Optional.empty() : ledger.forks.primary());
        if (next.equals(stored)) {
            return Optional.empty();
        }
        return Optional.of(
                new Effect.WriteLogicalSlots(next, view.logicalSlots().modified(), List.copyOf(ledger.events)));
    }

    /** The findings of a promotion end with its timeline. The names stay as losses, for the next promotion. */
    private static LogicalSlots withoutDrill(Facts f, LogicalSlots stored) {
        boolean isAbandoned = stored.primary().isPresent()
                && TimelineGrants.hasAbandoned(f.view().orElseThrow(), stored.primary().get().timeline());
        if (!isAbandoned || f.postgres().isRunningPrimary()) {
            return stored;
        }
        Loss loss = Loss.atStandbySite(f.seen().wall().truncatedTo(ChronoUnit.SECONDS));
        Map<String, Slot> lost = new TreeMap<>(stored.slots());
        lost.replaceAll((name, slot) -> new Slot(Optional.empty(), Optional.of(loss),
                slot.recreated().filter(finding -> !finding.loss().wasAtStandbySite()), slot.forked(),
                Optional.empty()));
        return new LogicalSlots(lost);
    }

    /** Checks whether the store has yet to learn that a slot is missing. A new slot would hide the loss. */
    static boolean hasUnrecordedLoss(Facts f, String name) {
        Slot stored = LogicalSlots.in(f.view().orElseThrow()).slots().getOrDefault(name, Slot.NEW);
        return stored.loss().isEmpty() && update(f).filter(write -> write.key().slots().containsKey(name)).isPresent();
    }

    private void compare(ClusterView view) {
        boolean isPrimary = f.postgres().isRunningPrimary();
        if (!isPrimary && LogicalSlots.areKeptOn(view, f.postgres().timeline())) {
            return; // A standby does not list synchronized slots. The next primary finds any loss.
        }
        Set<String> permanent = permanentOnPrimary(view);
        // The consumers of a standby cluster read at the other site. The status key covers leaders of older versions.
        Set<String> missing = new TreeSet<>(permanent);
        if (isPrimary) {
            missing.retainAll(view.status().slots().keySet());
            missing.addAll(slots.keySet());
        }
        for (SlotState state : f.postgres().slotStates()) {
            if (state.logical().isEmpty() || TABLE_SYNC.matcher(state.name()).matches()) {
                continue;
            }
            missing.remove(state.name());
            boolean isComplete = state.position().isKnown();
            if (isPrimary && state.lost()) {
                noteLoss(state.name(), true);
            } else if (isPrimary && isComplete) {
                notePresence(state);
            }
        }
        missing.forEach(name -> noteLoss(name, false));
        missing.removeAll(permanent);
        forgetOldest(missing);
    }

    private static Set<String> permanentOnPrimary(ClusterView view) {
        Map<String, Object> config = new TreeMap<>(view.config().document());
        config.remove(SiteChange.SOURCE);
        return SlotSettings.of(config).permanent().entrySet().stream().filter(slot -> slot.getValue().isPresent())
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    private void noteLoss(String name, boolean invalidated) {
        Slot known = slots.getOrDefault(name, Slot.NEW);
        if (known.loss().isEmpty()) {
            Loss loss = f.postgres().isRunningPrimary() ? new Loss(now, invalidated) : Loss.atStandbySite(now);
            slots.put(name, new Slot(Optional.empty(), Optional.of(loss), known.recreated(),
                    known.forked(), Optional.empty()));
        }
    }

    private void notePresence(SlotState state) {
        Slot known = slots.getOrDefault(state.name(), Slot.NEW);
        Optional<Identity> identity = known.identity();
        if (state.mark().isPresent() && f.systemIdentifier().isPresent()) {
            identity = Optional.of(
                    new Identity(f.me(), f.systemIdentifier().get(), f.postgres().timeline(), state.mark().get()));
        }
        boolean isReplaced = known.identity().isPresent() && identity.orElseThrow().replaces(known.identity().get());
        Optional<Recreation> recreated = known.recreated();
        Slot judged = Slot.NEW;
        if (isReplaced || known.loss().isPresent()) {
            Recreation latest = new Recreation(known.loss().orElse(new Loss(now, false)), now, f.me());
            events.add(new JournalEvent(f.seen().wall(), f.me(), EventNames.SLOT_RECREATED,
                    "the " + latest.describe(state.name()), Map.of("slot", state.name())));
            recreated = Optional.of(recreated.isPresent() ? recreated.get().followedBy(latest) : latest);
        } else if (slots.containsKey(state.name())) {
            judged = forks.judge(known, state);
        }
        Optional<SlotFork> forked = known.forked();
        if (judged.forked().isPresent()) {
            SlotFork fork = judged.forked().get();
            // The earliest of the most severe findings stays.
            if (forked.isEmpty() || (fork.isCritical() && !forked.get().isCritical())) {
                forked = judged.forked();
            }
            events.add(new JournalEvent(f.seen().wall(), f.me(), EventNames.SLOT_FORKED,
                    "the " + fork.describe(state.name()),
                    Map.of("slot", state.name(), "fork", fork.position().toString())));
        }
        slots.put(state.name(), new Slot(identity, Optional.empty(), recreated, forked, judged.watched()));
    }

    /** Some consumers use a new name each time, and the key must stay small. */
    private void forgetOldest(Set<String> absent) {
        Comparator<String> oldestFirst = Comparator.comparing(name -> slots.get(name).loss().orElseThrow().at());
        absent.stream().filter(name -> !slots.get(name).hasFinding()).sorted(oldestFirst.reversed())
                .skip(MOST_ABSENT).toList().forEach(slots::remove);
    }
}
