package io.matriarch.simulation;

import io.matriarch.cluster.Timeline;
import io.matriarch.ha.Closed;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Upstream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** How each long operation goes on a simulated server: its steps, how long they take, and what makes them fail. */
final class Operations {

    private static final long MILLI = 1_000_000;
    private static final long FOREVER = 3_600_000 * MILLI;
    private static final long CLONE_START = 30_000 * MILLI;
    /** Milliseconds from an agent's last look at its lock to PostgreSQL doing what it was told. */
    private static final long COMMAND = 6;

    private final Map<String, PgServer> byHost;
    private final Streaming streaming;
    private final Network network;
    private final Chance chance;
    private final Options.Server options;
    private final Rejoining rejoining;
    private double slowness = 1;

    Operations(Map<String, PgServer> byHost, Streaming streaming, Network network, Chance chance,
               Options.Server options) {
        this.byHost = byHost;
        this.streaming = streaming;
        this.network = network;
        this.chance = chance;
        this.options = options;
        this.rejoining = new Rejoining(this, chance);
    }

    void add(PgServer server) {
        byHost.put(server.machine().address(), server);
    }

    /** Has an address lead to this server, as a proxy in front of a site does. */
    void route(String address, PgServer server) {
        if (byHost.put(address, server) != server) {
            streaming.reroute(address, server);
        }
    }

    /** Whether guards are used. */
    boolean isGuarded() {
        return options.guarded();
    }

    Streaming streaming() {
        return streaming;
    }

    Rejoining rejoining() {
        return rejoining;
    }

    /** Starts and promotions take this many times longer from now on. */
    void slowDown(double factor) {
        slowness = factor;
    }

    void perform(PgServer server, OperationRun run) {
        Operation operation = run.operation();
        if (operation instanceof Operation.Bootstrap) {
            bootstrap(server, run);
        } else if (operation instanceof Operation.CloneFrom clone) {
            cloneFrom(server, run, clone.source());
        } else if (operation instanceof Operation.StartPrimary start) {
            startPrimary(server, run, start.timeout());
        } else if (operation instanceof Operation.StartReplica start) {
            run.work(some(50), () -> {
                server.kill(true);
                rejoining.settleThenStart(server, run, start.upstream(), start.timeout());
            });
        } else if (operation instanceof Operation.Follow follow) {
            run.work(some(20), () -> rejoining.follow(server, run, follow.upstream()));
        } else if (operation instanceof Operation.Promote promotion) {
            promote(server, run, promotion.timeline());
        } else if (operation instanceof Operation.Stop stop) {
            stop(server, run, stop);
        } else if (operation instanceof Operation.Restart restart) {
            restart(server, run, restart.timeout(), restart.drain());
        } else if (operation instanceof Operation.Reinitialize again) {
            run.work(some(200), () -> {
                server.kill(true);
                cloneFrom(server, run, again.source());
            });
        } else if (operation instanceof Operation.SendWalTail tail) {
            run.work(some(60), () -> server.crash().send(run, tail, reachable(server, Optional.of(tail.to()))));
        } else if (operation instanceof Operation.AppendWalTail tail) {
            run.work(some(30), () -> server.crash().append(run, tail.epoch(), streaming));
        } else {
            throw new IllegalStateException("an operation the simulation does not know: " + operation);
        }
    }

    /** What a cancelled operation must not leave behind. */
    void afterCancel(PgServer server, Operation operation) {
        if (operation instanceof Operation.StartPrimary || operation instanceof Operation.Restart
                || operation instanceof Operation.Bootstrap) {
            if (server.isStartingAsPrimary()) {
                server.kill(true);
            }
            server.clearRuins();
        }
    }

    long some(long millis) {
        return chance.between(millis * MILLI / 2, millis * MILLI * 2);
    }

    private long startTime() {
        return (long) (options.start() * slowness * chance.between(0.5, 2.0));
    }

    private void bootstrap(PgServer server, OperationRun run) {
        server.founding();
        run.work(some(1_000), () -> {
            if (server.isPresent()) {
                run.fail("the data directory is not empty");
                return;
            }
            server.initdb(Long.toString(7_000_000_000_000_000_000L + Math.floorMod(chance.nextLong(), 1L << 40)));
            server.chosen();
            server.launch(true, some(200));
            untilUp(server, run, FOREVER);
        });
    }

    Optional<PgServer> reachable(PgServer server, Optional<Upstream> upstream) {
        return upstream.map(up -> byHost.get(up.host())).filter(source -> source.isConnectable() && isLinked(server, source));
    }

    boolean isLinked(PgServer server, PgServer source) {
        return network.isUpBothWays(source.machine().id(), server.machine().id());
    }

    PgServer serverOf(Upstream upstream) {
        return byHost.get(upstream.host());
    }

    void cloneFrom(PgServer server, OperationRun run, Upstream from) {
        PgServer source = byHost.get(from.host());
        if (reachable(server, Optional.of(from)).isEmpty() || source == server) {
            run.work(some(300), () -> run.fail("no connection to " + from.name()));
            return;
        }
        int generation = source.life().generation();
        run.work((long) (options.copy() * chance.between(0.5, 1.5)), () -> {
            if (source.life().generation() != generation || reachable(server, Optional.of(from)).isEmpty()) {
                run.fail("the base backup broke off");
                return;
            }
            server.discard(run.operation() instanceof Operation.Reinitialize && server.isReplacementOrdered());
            server.copyFrom(source);
            launchReplica(server, run, Optional.of(from), CLONE_START);
        });
    }

    void streamFrom(PgServer server, Optional<Upstream> upstream) {
        upstream.ifPresent(source -> server.timelines().gotSource());
        streaming.through(server, upstream.filter(Upstream::remote).map(Upstream::host));
        streaming.follow(server, upstream.map(up -> byHost.get(up.host())), upstream.map(up -> up.nameFor(server.name())));
    }

    void launchReplica(PgServer server, OperationRun run, Optional<Upstream> upstream, long patience) {
        streamFrom(server, upstream);
        launchReplica(server, run, patience);
    }

    private void launchReplica(PgServer server, OperationRun run, long patience) {
        if (server.isBroken()) {
            run.fail("the data directory is damaged by an interrupted rewind");
            return;
        }
        if (server.refusesToStart()) {
            run.fail("data directory has invalid permissions");
            return;
        }
        run.launched();
        server.timelines().beforeStartOfStandby(streaming.upstream(server).isPresent());
        server.launch(false, startTime());
        untilUp(server, run, patience);
    }

    private static void untilUp(PgServer server, OperationRun run, long patience) {
        untilUp(server, run, patience, () -> {
            if (server.closed() == Closed.NO) {
                server.kill(true);
                run.fail("not started in time");
            } else {
                run.succeed("accepts no connections yet");
            }
        });
    }

    /** Ends the operation when the server answers, when its processes ended, or after the patience. */
    private static void untilUp(PgServer server, OperationRun run, long patience, Runnable late) {
        int generation = server.life().generation();
        run.waitFor(() -> server.isConnectable() || server.life().generation() != generation, patience, () -> {
            if (server.life().generation() == generation) {
                server.founded();
                run.succeed("started");
            } else {
                server.kill(true);
                server.clearRuins();
                run.fail("PostgreSQL ended while it started");
            }
        }, late);
    }

    private void startPrimary(PgServer server, OperationRun run, Duration timeout) {
        run.work(some(40), () -> {
            server.kill(true);
            if (!server.isPresent() || server.isBroken()) {
                run.fail("the data directory cannot be started");
            } else if (!run.permitted()) {
                run.fail("not permitted");
            } else {
                server.chosen();
                run.work(some(COMMAND), () -> launchPrimary(server, run, timeout));
            }
        });
    }

    private void launchPrimary(PgServer server, OperationRun run, Duration timeout) {
        streaming.follow(server, Optional.empty());
        server.timelines().completeHistory();
        server.launch(true, startTime());
        untilUp(server, run, timeout.toNanos(), () -> run.succeed("goes on starting"));
    }

    private void promote(PgServer server, OperationRun run, Timeline granted) {
        run.work(some(30), () -> {
            if (server.process() != PgServer.Process.REPLICA || server.isPromoting()) {
                run.fail("not a running replica");
            } else if (!server.timelines().beforePromotion(granted)) {
                run.fail("pg_wal already has the granted timeline");
            } else if (!run.permitted()) {
                run.fail("not permitted");
            } else {
                server.chosen();
                run.work(some(COMMAND), () -> tellToPromote(server, run, granted));
            }
        });
    }

    private void tellToPromote(PgServer server, OperationRun run, Timeline granted) {
        if (server.process() != PgServer.Process.REPLICA || server.isPromoting()) {
            run.fail("not a running replica");
            return;
        }
        server.promote((long) (options.start() * slowness * chance.between(0.3, 1.0)));
        int generation = server.life().generation();
        run.waitFor(() -> server.process() == PgServer.Process.PRIMARY || server.life().generation() != generation,
                FOREVER, () -> endPromotion(server, run, granted), () -> run.fail("not promoted"));
    }

    private static void endPromotion(PgServer server, OperationRun run, Timeline granted) {
        if (server.process() == PgServer.Process.PRIMARY && !server.timelines().hasTaken(granted)) {
            server.kill(true);
            run.fail("PostgreSQL has not taken the granted timeline");
        } else if (server.process() == PgServer.Process.PRIMARY) {
            run.succeed("promoted");
        } else {
            run.fail("PostgreSQL ended while it was promoted");
        }
    }

    private void stop(PgServer server, OperationRun run, Operation.Stop stop) {
        boolean fast = stop.mode() != Operation.StopMode.IMMEDIATE;
        long checkpoint = fast && stop.checkpointFirst() && server.isConnectable() ? some(200) : MILLI;
        run.step(checkpoint, () -> drain(run, stop.drain(), () -> {
            if (!fast || server.process() == PgServer.Process.DOWN || server.process() == PgServer.Process.STARTING) {
                run.work(some(30), () -> endStop(server, run));
                return;
            }
            stopFast(server, run, stop.timeout().toNanos(), () -> endStop(server, run));
        }));
    }

    /** Now and then a transaction outlasts the drain. */
    private void drain(OperationRun run, Optional<Duration> limit, Runnable then) {
        limit.ifPresentOrElse(time -> run.drain(chance.happens(0.3) ? time.toNanos() : some(100), then), then);
    }

    private void stopFast(PgServer server, OperationRun run, long patience, Runnable then) {
        if (!server.isStopping()) {
            long usual = some(120);
            server.stopFast(chance.happens(0.05) ? usual * 30 : usual);
        }
        run.waitFor(() -> server.process() == PgServer.Process.DOWN, patience, then, then);
    }

    private static void endStop(PgServer server, OperationRun run) {
        if (server.process() != PgServer.Process.DOWN || server.hasOrphan()) {
            server.kill(true);
        }
        run.succeed("stopped");
    }

    private void restart(PgServer server, OperationRun run, Duration timeout, Optional<Duration> drain) {
        boolean primary = server.process() == PgServer.Process.PRIMARY;
        run.work(some(20), () -> drain(run, drain, () -> {
            if (server.process() == PgServer.Process.DOWN) {
                restarted(server, run, primary, timeout);
                return;
            }
            stopFast(server, run, timeout.toNanos(), () -> restarted(server, run, primary, timeout));
        }));
    }

    private void restarted(PgServer server, OperationRun run, boolean primary, Duration timeout) {
        if (server.process() != PgServer.Process.DOWN || server.hasOrphan()) {
            server.kill(true);
        }
        if (!primary) {
            launchReplica(server, run, timeout.toNanos());
        } else if (run.permitted()) {
            server.chosen();
            run.work(some(COMMAND), () -> launchPrimary(server, run, timeout));
        } else {
            run.fail("not permitted");
        }
    }
}
