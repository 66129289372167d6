package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.GapMeter;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.SteadyWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Three real agents with their PostgreSQL under a steady writer, for one test class. */
final class RunningCluster implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SLOW_PACE = Duration.ofMillis(50);

    /** Files of an agent that are changed before its first start. */
    interface Preparation {
        void of(LocalAgent agent) throws IOException;
    }

    private final LocalCluster cluster;
    private final SteadyWriter writer;

    private RunningCluster(LocalCluster cluster, SteadyWriter writer) {
        this.cluster = cluster;
        this.writer = writer;
    }

    /** Starts a cluster with quorum commit and production deadlines, for a test of {@link Part#TIMING}. */
    static RunningCluster withProductionLease(Path dir, LocalNetwork network) {
        return withProductionLease(dir, network, Replication.QUORUM);
    }

    static RunningCluster withProductionLease(Path dir, LocalNetwork network, Replication replication) {
        return launch(ClusterBuilder.in(dir).network(network).replication(replication).create(), agent -> { });
    }

    /** Starts a cluster whose agents have the {@link LongLease}. */
    static RunningCluster start(ClusterBuilder builder) {
        return start(builder, agent -> { });
    }

    /**
     * Starts a cluster whose agents have the {@link LongLease}.
     *
     * @param prepared what is done with each agent before it starts
     */
    static RunningCluster start(ClusterBuilder builder, Preparation prepared) {
        return launch(LongLease.cluster(builder), prepared);
    }

    static RunningCluster launch(LocalCluster cluster, Preparation prepared) {
        try {
            for (LocalAgent agent : cluster.agents()) {
                prepared.of(agent);
            }
            cluster.startAll();
            LocalAgent primary = cluster.awaitStreaming(2, PATIENCE.plus(PATIENCE));
            SteadyWriter writer = cluster.writer(new GapMeter());
            writer.prepare(primary);
            writer.start();
            cluster.awaitSynchronous(2, PATIENCE);
            return new RunningCluster(cluster, writer);
        } catch (IOException e) {
            cluster.close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    LocalCluster cluster() {
        return cluster;
    }

    LocalAgent primary() {
        return cluster.awaitPrimary(PATIENCE);
    }

    LocalAgent replica() {
        LocalAgent primary = primary();
        return cluster.agents().stream().filter(a -> a != primary && a.isAlive()).findFirst().orElseThrow();
    }

    /** Moves the Raft leadership to a replica, unless it is there: the link between the two other nodes can then be cut without a loss of the store. */
    LocalAgent raftLeaderAmongReplicas() {
        LocalAgent primary = primary();
        await("a replica is the Raft leader", () -> {
            Optional<LocalAgent> leader = cluster.raftLeader();
            leader.filter(primary::equals).ifPresent(same -> cluster.handRaftLeadershipOn());
            return leader.isPresent() && !leader.get().equals(primary);
        });
        return cluster.raftLeader().orElseThrow();
    }

    /** Slows the writer down, while no commit has to be under way at the moment of a fault: the tests beside it need the processors. */
    void writeSlowly() {
        writer.pauseBetweenRows(SLOW_PACE);
    }

    /** Brings the writer back to its full pace, and waits until it has it. */
    void writeFast() {
        writer.pauseBetweenRows(SteadyWriter.PACE);
        awaitWrites();
    }

    /** Waits until a write is acknowledged that began from now on. */
    void awaitWrites() {
        long now = System.nanoTime();
        await("a write is acknowledged", () -> writer.hasWrittenSince(now));
    }

    /** Waits until this many further rows are acknowledged. */
    void awaitRows(int count) {
        long wanted = writer.acknowledged() + count;
        await(count + " more rows are acknowledged", () -> writer.acknowledged() >= wanted);
    }

    /** Makes the writer wait for a slow commit instead of reconnecting after a second. */
    void waitForSlowCommits() {
        writer.waitForSlowCommits();
    }

    /** Changes the dynamic configuration. */
    void changeConfig(Map<String, Object> change) {
        Optional<RestDoor.Reply> reply = primary().rest().patchConfig(change);
        assertEquals(200, reply.map(RestDoor.Reply::status).orElse(0), reply::toString);
    }

    void awaitWhole() {
        cluster.awaitSettled(cluster.agents().size(), PATIENCE);
        cluster.awaitStreaming(cluster.agents().size() - 1, PATIENCE);
        cluster.awaitSynchronous(cluster.agents().size() - 1, PATIENCE);
    }

    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> cluster.failure("waited in vain: " + what).getMessage());
            Poll.pause();
        }
    }

    /** Nothing that was acknowledged so far is missing on the primary. */
    void assertNothingLost() {
        assertEquals(0, writer.lostOn(primary()), "acknowledged rows that are missing");
    }

    /** How many rows that were acknowledged so far are missing on a node. */
    long lostOn(LocalAgent agent) {
        return writer.lostOn(agent);
    }

    @Override
    public void close() {
        writer.close();
        cluster.close();
    }
}
