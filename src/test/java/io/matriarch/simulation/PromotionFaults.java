package io.matriarch.simulation;

import java.util.List;
import java.util.function.BooleanSupplier;

/** Faults that cause a promotion, and strike again in the moments after it. */
final class PromotionFaults {

    private static final long SECOND = Options.SECOND;
    private static final long MILLI = Options.MILLI;

    private final World world;
    private final Nemesis nemesis;
    private final Chance chance;
    private final BooleanSupplier healed;

    PromotionFaults(World world, Nemesis nemesis, Chance chance, BooleanSupplier healed) {
        this.world = world;
        this.nemesis = nemesis;
        this.chance = chance;
        this.healed = healed;
    }

    /** Loses each of the next few primaries before its replicas have learned of its timeline, or just after. */
    void loseAfterPromotions() {
        loseAfterPromotion(1 + chance.below(3));
        depose();
    }

    private void loseAfterPromotion(int times) {
        world.traps().ambushAfterPromotion(host -> {
            long delay = chance.happens(0.5) ? 0 : chance.between(0, 1_500 * MILLI);
            world.loop().after(delay, () -> lose(host));
            if (times > 1) {
                loseAfterPromotion(times - 1);
            }
        });
    }

    /** Loses the next primary while a standby receives the segment of its fork. The standby may lose power too. */
    void breakInForkSegment() {
        world.traps().ambushInForkSegment(standby -> world.loop().after(0, () -> {
            holders().forEach(this::lose);
            if (chance.happens(0.4) && !healed.getAsBoolean()) {
                nemesis.crash(standby, chance.between(SECOND, 5 * SECOND));
            }
        }));
        depose();
    }

    /** An operator promotes a replica with {@code pg_ctl}. The primary may be lost before anybody has noticed. */
    void promoteByHand() {
        Host host = chance.oneOf(world.databases());
        if (world.locks().current().isEmpty() || world.locks().isHeldBy(host.name()) || !promoteByHand(world, host)) {
            return;
        }
        if (chance.happens(0.5)) {
            world.loop().after(chance.between(0, 2 * SECOND), () -> holders().forEach(this::lose));
        }
    }

    /** Returns false unless the member runs as a standby that accepts the command. */
    static boolean promoteByHand(World world, Host host) {
        PgServer server = host.server().orElseThrow();
        boolean standby = server.process() == PgServer.Process.REPLICA && server.isConnectable();
        if (!standby || server.isPromoting() || server.isStopping()) {
            return false;
        }
        world.journal().happened(host.name() + " is promoted by hand");
        host.disturbed(world.now() + SECOND);
        server.promoteByHand(100 * MILLI);
        return true;
    }

    private void depose() {
        if (chance.happens(0.3)) {
            nemesis.strike(Fault.SWITCHOVER);
        } else {
            holders().forEach(this::lose);
        }
    }

    private List<Host> holders() {
        return world.databases().stream().filter(host -> world.locks().isHeldBy(host.name())).toList();
    }

    private void lose(Host host) {
        if (healed.getAsBoolean()) {
            return;
        }
        long time = chance.between(3 * SECOND, 20 * SECOND);
        if (chance.happens(0.5)) {
            nemesis.crash(host, time);
        } else {
            nemesis.isolate(host, time);
        }
    }
}
