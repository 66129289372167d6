package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * When this member has reached the store and the other agents, whatever they answered.
 *
 * @param storeSince since when every observation has had a view, which needs a majority, and no primary has come and
 *                   gone between two of them; empty if this one has no view
 * @param reachesMajority whether a majority of the voters accepts connections; only known during a suspension
 * @param voting the members that were asked for their vote, and have neither refused it nor become unreachable
 */
@Internal
public record Contacts(Optional<Tick> storeSince, Map<MemberName, Probes> agents, boolean reachesMajority,
                       Set<MemberName> voting) {

    public static final Contacts NONE = new Contacts(Optional.empty(), Map.of());

    public Contacts {
        agents = Map.copyOf(agents);
        voting = Set.copyOf(voting);
    }

    public Contacts(Optional<Tick> storeSince, Map<MemberName, Probes> agents) {
        this(storeSince, agents, false, Set.of());
    }

    /** Checks that no gap in this member's view of the store is known to have ended after a moment. */
    boolean seesStoreSince(Tick moment) {
        return storeSince.filter(moment::isBefore).isEmpty();
    }

    Probes of(MemberName name) {
        return agents.getOrDefault(name, Probes.NONE);
    }

    /**
     * The outcome of the probes of one agent. A starting agent is both alive and down.
     *
     * @param aliveAt       when its process last reacted
     * @param downAt        when its machine last showed that the REST API does not run
     * @param reconnectedAt when it last answered after several probes had been lost
     * @param unanswered    when the latest probes were sent to which its process has not reacted, oldest first
     */
    @Internal
    public record Probes(Optional<Tick> aliveAt, Optional<Tick> downAt, Optional<Tick> reconnectedAt,
                         List<Tick> unanswered) {

        public static final Probes NONE = new Probes(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

        /** A race probes many times a second, which must not push the earlier probes out. */
        private static final Duration SPACING = Duration.ofMillis(200);
        private static final int KEPT = 16;
        /** A probe counts as lost if one that was sent so much later is answered first. */
        private static final Duration OVERTAKEN = Duration.ofMillis(400);

        public Probes {
            unanswered = List.copyOf(unanswered);
        }

        /** Records that a probe is sent. */
        public Probes sent(Tick now) {
            int count = unanswered.size();
            if (count > 0 && now.since(unanswered.get(count - 1)).compareTo(SPACING) < 0) {
                return this;
            }
            List<Tick> latest = new ArrayList<>(unanswered.subList(count < KEPT ? 0 : 1, count));
            latest.add(now);
            return new Probes(aliveAt, downAt, reconnectedAt, latest);
        }

        /** Records the answer to the probe that left at {@code sent}. */
        public Probes answered(Tick sent, Tick now) {
            long lost = unanswered.stream()
                    .filter(probe -> !wasDownSince(probe) && sent.since(probe).compareTo(OVERTAKEN) >= 0).count();
            return new Probes(Optional.of(now), downAt, lost > 1 ? Optional.of(now) : reconnectedAt, List.of());
        }

        /** Records a refused connection. */
        public Probes refused(Tick now) {
            return new Probes(aliveAt, Optional.of(now), reconnectedAt, unanswered);
        }

        /** Records a connection that was accepted and closed without an answer, as a starting agent does. */
        public Probes starting(Tick now) {
            return new Probes(Optional.of(now), Optional.of(now), reconnectedAt, List.of());
        }

        boolean wasAliveSince(Tick moment) {
            return aliveAt.isPresent() && !aliveAt.get().isBefore(moment);
        }

        boolean wasDownSince(Tick moment) {
            return downAt.isPresent() && !downAt.get().isBefore(moment);
        }

        /** Checks whether a probe that was sent between these moments is still unanswered. */
        boolean isSilentOn(Tick from, Tick to) {
            return unanswered.stream().anyMatch(probe -> !probe.isBefore(from) && !to.isBefore(probe));
        }
    }
}
