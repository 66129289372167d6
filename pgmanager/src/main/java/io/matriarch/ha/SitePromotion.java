package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberField;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Whether {@code promote-cluster} would make the leader of a standby cluster primary now. The rules are asked with
 * the store as it would be after that order. Hooks such as {@code pre_promote} are not run. Pure.
 *
 * @param obstacle why it would not, as a clause
 */
@Internal
public record SitePromotion(MemberName leader, Optional<String> obstacle) {

    private static final Tick NOW = new Tick(0);

    /** Returns the answer for a running leader at this position; empty unless it leads a standby cluster. */
    public static Optional<SitePromotion> of(ClusterView view, Timeline timeline, Lsn position) {
        Optional<Member> leader = view.leader().flatMap(lock -> view.member(lock.holder()));
        if (leader.isEmpty() || StandbyCluster.of(view.config().document()).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new SitePromotion(leader.get().name(), ask(view, leader.get(), timeline, position)));
    }

    private static Optional<String> ask(ClusterView view, Member leader, Timeline timeline, Lsn position) {
        if (view.isPaused()) {
            return Optional.of("management is paused");
        }
        if (SiteChange.in(view).filter(change -> change.step() == SiteChange.Step.DECIDED).isPresent()) {
            return Optional.of("a site switchover has decided to promote the other site");
        }
        if (MemberField.WATCHDOG_FAILED.isIn(leader)) {
            return Optional.of("its watchdog cannot be used");
        }
        LockHold hold = new LockHold(view.leader(), Optional.of(NOW.plus(Duration.ofMinutes(1))));
        HaSettings settings = HaSettings.of(leader.name(), draft -> draft.nofailover = leader.record().nofailover());
        Decision decision = Decider.decide(new Observation(NOW, Instant.EPOCH, Optional.of(promoted(view)), hold,
                server(view, timeline, position), Map.of(), Optional.empty(), OperatorIntent.NONE, settings,
                HaMemory.EMPTY.with(memory -> memory.started = true)));
        return switch (decision.rule()) {
            // The wait for the repository comes last, and ends by itself.
            case PROMOTE, PREPARE_PROMOTION, PROMOTE_AWAITS_REPOSITORY -> Optional.empty();
            case RELEASE_STALE_DATA -> Optional.of("it is on timeline " + timeline + ", but the store has the"
                    + " history of a later one, as after a drill");
            case RESTORE_SUPERSEDED -> Optional.of("its data is from before the last restore");
            default -> Optional.of(decision.reason());
        };
    }

    /** The order replaces the last record, and a standby leader removes the sync key. */
    private static ClusterView promoted(ClusterView view) {
        SiteChange order = new SiteChange(SiteChange.KIND, "", "", Instant.EPOCH, SiteChange.Step.FINISHED,
                Optional.empty(), Optional.empty(), Optional.empty());
        Map<String, Object> config = order.writeAsPrimary(view, Map.of()).config().orElseThrow();
        Operations operations = new Operations(view.operations().entries(), view.operations().upgrade(),
                new Versioned<>(Optional.of(order), view.revision()));
        return new ClusterView(view.revision(), view.initialize(), view.leader(), view.members(),
                new DynamicConfig(config, view.revision()), view.failover(), view.history(), view.status(),
                Optional.empty(), view.failsafe(), Optional.empty(), view.backup(), view.operation(), view.timelines(),
                operations, view.logicalSlots());
    }

    private static PostgresStatus server(ClusterView view, Timeline timeline, Lsn position) {
        return PostgresStatus.of(facts -> {
            facts.role = PostgresRole.REPLICA;
            facts.state = PostgresState.RUNNING;
            facts.alive = true;
            facts.connectable = true;
            facts.dataDirectory = PostgresStatus.DataDirectory.PRESENT;
            facts.systemIdentifier = view.initialize();
            facts.timeline = timeline;
            facts.replayed = position;
        });
    }

    /** Returns the answer as a clause. */
    public String text() {
        return obstacle.map(why -> leader + " would not be promoted: " + why).orElse(leader + " would become primary");
    }
}
