package io.matriarch.simulation;

import io.matriarch.postgres.Postgres;

/**
 * Uncommitted loads that outrun the standbys, on servers whose {@code synchronous_commit} is known to be on. Without
 * this variation it is unknown, and no confirmed position is published.
 */
final class BulkLoads implements Variation {

    private static final long BYTES = 35L << 20;

    @Override
    public Postgres postgres(SimulatedPostgres real, Host host) {
        host.server().orElseThrow().commits().awaitFlush(true);
        return real;
    }

    /** Writes WAL that takes this many nanoseconds to arrive. */
    static void load(World world, PgServer primary, long delay) {
        Streaming streaming = world.operations().streaming();
        for (PgServer replica : streaming.replicasOf(primary)) {
            streaming.lag(replica, delay);
            world.loop().after(Options.SECOND, () -> streaming.usualLag(replica));
        }
        primary.append(BYTES);
    }

    /** Loads the primary at random moments while the faults of a simulation last. */
    static void repeat(World world, Chance chance) {
        world.loop().after(chance.exponential(30 * Options.SECOND), () -> {
            if (world.now() >= Simulation.LENGTH) {
                return;
            }
            for (Host host : world.databases()) {
                PgServer server = host.server().orElseThrow();
                boolean writes = server.acceptsWrites() && !server.life().stalls().hangs();
                if (writes && world.locks().isHeldBy(host.name())) {
                    load(world, server, chance.between(Options.SECOND, 14 * Options.SECOND));
                    world.tally().count("bulk loads", 1);
                }
            }
            repeat(world, chance);
        });
    }
}
