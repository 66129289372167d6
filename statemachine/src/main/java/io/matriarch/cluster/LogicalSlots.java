package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The key {@code logical-slots}: the logical slots that a primary has had, by name. A consumer resumes without an
 * error on a new slot of the same name, so only this record shows that it has missed changes.
 *
 * @param primary the server from which the consumers have last read
 */
@Internal
public record LogicalSlots(Map<String, Slot> slots, Optional<Primary> primary) {

    public static final LogicalSlots NONE = new LogicalSlots(Map.of());

    public LogicalSlots {
        slots = Collections.unmodifiableMap(new TreeMap<>(slots));
    }

    public LogicalSlots(Map<String, Slot> slots) {
        this(slots, Optional.empty());
    }

    /**
     * A primary, as its successor needs to know it.
     *
     * @param shutdown       the position of its last checkpoint, if it gave up its role after a clean shutdown
     * @param safeSuccessors for each failover slot: the members whose promotion discards nothing that it has sent
     */
    @Internal
    public record Primary(MemberName member, String systemIdentifier, Timeline timeline, Optional<Lsn> shutdown,
                          Map<String, List<MemberName>> safeSuccessors) {

        public boolean hasFailoverSlot(String name) {
            return safeSuccessors.containsKey(name);
        }

        public Primary stoppedAt(Lsn checkpoint) {
            return new Primary(member, systemIdentifier, timeline, Optional.of(checkpoint), safeSuccessors);
        }
    }

    /**
     * What is known of one name.
     *
     * @param loss      set while the primary has no usable slot of this name
     * @param recreated set until an operator acknowledges it
     * @param forked    set until an operator acknowledges it
     * @param watched   the last fork, until the consumer has resumed
     */
    @Internal
    public record Slot(Optional<Identity> identity, Optional<Loss> loss, Optional<Recreation> recreated,
                       Optional<SlotFork> forked, Optional<SlotFork> watched) {

        public static final Slot NEW = new Slot(Optional.empty(), Optional.empty(), Optional.empty());

        public Slot(Optional<Identity> identity, Optional<Loss> loss, Optional<Recreation> recreated) {
            this(identity, loss, recreated, Optional.empty(), Optional.empty());
        }

        public Slot withForks(Optional<SlotFork> reported, Optional<SlotFork> last) {
            return new Slot(identity, loss, recreated, reported, last);
        }

        public boolean hasFinding() {
            return recreated.isPresent() || forked.isPresent();
        }
    }

    /** Tells slots of one name apart. Marks are comparable only if all other components are equal. */
    @Internal
    public record Identity(MemberName member, String systemIdentifier, Timeline timeline, String mark) {

        public boolean replaces(Identity earlier) {
            return member.equals(earlier.member) && systemIdentifier.equals(earlier.systemIdentifier)
                    && timeline.equals(earlier.timeline) && !mark.equals(earlier.mark);
        }
    }

    /**
     * When a leader noticed that a slot was invalidated or missing.
     *
     * @param standby true if this was a standby site then, so that the slot was at the other one
     */
    @Internal
    public record Loss(Instant at, boolean invalidated, Optional<Boolean> standby) {

        public Loss(Instant at, boolean invalidated) {
            this(at, invalidated, Optional.empty());
        }

        public static Loss atStandbySite(Instant at) {
            return new Loss(at, false, Optional.of(true));
        }

        public boolean wasAtStandbySite() {
            return standby.orElse(false);
        }
    }

    /** The first loss since the last acknowledgment, and the latest creation after it. */
    @Internal
    public record Recreation(Loss loss, Instant at, MemberName member) {

        /** Returns the one finding for this and a later one. It spans both gaps. */
        public Recreation followedBy(Recreation later) {
            Loss first = later.loss.wasAtStandbySite() ? loss : new Loss(loss.at, loss.invalidated);
            return new Recreation(first, later.at, later.member);
        }

        /** Returns a sentence without its article and period. */
        public String describe(String name) {
            if (loss.wasAtStandbySite()) {
                return "logical slot " + name + ", found on " + member + " at " + at + " after this site's promotion,"
                        + " is new or an unverified copy: its consumer can miss changes that it had not read at the"
                        + " other site, or receive some twice";
            }
            return "logical slot " + name + " was created again on " + member + " at " + at + ", after it was found "
                    + (loss.invalidated ? "invalidated" : "missing") + " at " + loss.at
                    + ": its consumer will not receive the earlier changes that it had not read";
        }
    }

    /** Returns the record of a cluster; no slots if the key is absent or unreadable. */
    public static LogicalSlots in(ClusterView view) {
        return view.logicalSlots().value().orElse(NONE);
    }

    public Map<String, Recreation> unacknowledged() {
        Map<String, Recreation> found = new TreeMap<>();
        slots.forEach((name, slot) -> slot.recreated.ifPresent(recreation -> found.put(name, recreation)));
        return found;
    }

    public LogicalSlots acknowledging(String name) {
        Map<String, Slot> next = new TreeMap<>(slots);
        next.computeIfPresent(name, (key, slot) ->
                new Slot(slot.identity, slot.loss, Optional.empty(), Optional.empty(), slot.watched));
        return new LogicalSlots(next, primary);
    }

    /** Checks whether a demoted cluster is still on its own timeline, so that its consumers may yet go on here. */
    public static boolean areKeptOn(ClusterView view, Timeline timeline) {
        return SiteChange.in(view).flatMap(SiteChange::end).map(SiteChange.End::timeline).equals(Optional.of(timeline))
                || in(view).primary().map(Primary::timeline).equals(Optional.of(timeline));
    }
}
