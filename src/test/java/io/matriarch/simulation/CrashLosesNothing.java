package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Rule;
import java.util.Optional;

/** A member that is promoted under the lock of a crashed primary has all the WAL that recovery in place would have replayed, in every mode. */
final class CrashLosesNothing implements Invariant {

    private Optional<Handover> pending = Optional.empty();

    /** @param grants how often the lock had been granted before */
    private record Handover(Branch branch, MemberName to, long end, long grants) {
    }

    @Override
    public String name() {
        return "a hand-over after a crash loses nothing";
    }

    @Override
    public String looksAt() {
        return "promotions";
    }

    @Override
    public void decided(World world, Host host, Decision decision) {
        if (decision.rule() != Rule.CRASH_HANDS_OVER) {
            return;
        }
        PgServer crashed = host.server().orElseThrow();
        if (crashed.mayWrite()) {
            world.violated(this, host.name() + " handed the lock over while a process of its server could still write");
        }
        pending = decision.effects().stream().filter(Effect.HandOverLeaderLock.class::isInstance).map(Effect.HandOverLeaderLock.class::cast).findFirst()
                .map(lock -> new Handover(crashed.branch(), lock.to(), crashed.end(), world.locks().grants()));
    }

    @Override
    public void promoted(World world, Host host) {
        PgServer server = host.server().orElseThrow();
        pending.filter(handover -> handover.to().equals(host.name()) && world.locks().grants() == handover.grants() + 1).ifPresent(handover -> {
            world.tally().count("promotions by a hand-over after a crash", 1);
            long kept = server.branch().follows(handover.branch(), server.end());
            if (kept < handover.end()) {
                world.violated(this, host.name() + " was promoted at " + new Lsn(kept) + ", but the crashed primary has WAL up to " + new Lsn(handover.end()));
            }
        });
        pending = Optional.empty();
    }
}
