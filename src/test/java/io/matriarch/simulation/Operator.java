package io.matriarch.simulation;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.MemberName;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An operator who asks for things now and then, by the keys and by the agents' own doors. */
final class Operator {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final World world;
    private final Chance chance;
    private final OperatorStore store;
    private final Dcs dcs;

    Operator(World world, Chance chance) {
        this.world = world;
        this.chance = chance;
        this.store = new OperatorStore(world.raft());
        this.dcs = new StoreDcs(store, World.KEYS);
    }

    void act(Fault what) {
        world.operatorDeeds().happened();
        switch (what) {
            case SWITCHOVER -> switchover(chance.happens(0.5) ? someReplica() : Optional.empty());
            case FAILOVER -> someReplica().ifPresent(this::failover);
            case SCHEDULED_SWITCHOVER -> scheduledSwitchover();
            case RESTART -> anyAgent().ifPresent(agent -> agent.restart(Duration.ofMinutes(1)));
            case SCHEDULED_RESTART -> anyAgent().ifPresent(agent -> agent.restartLater(ahead(), chance.happens(0.3)));
            case REINITIALIZE -> reinitialize();
            case PAUSE -> pause();
            case CONFIG_CHANGE -> change("ttl", chance.oneOf(List.of(30, 40, 60)));
            case SLIP -> slip(chance.happens(0.3) ? 0 : 600);
            default -> throw new IllegalArgumentException(what + " is not an operator's doing");
        }
    }

    private Optional<MemberName> someReplica() {
        List<MemberName> names = world.databases().stream().map(Host::name)
                .filter(name -> !world.locks().isHeldBy(name)).toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(chance.oneOf(names));
    }

    /** Asks for a switchover away from the holder of the lock, when there is one. */
    void switchover(Optional<MemberName> candidate) {
        world.locks().current().ifPresent(grant ->
                dcs.requestFailover(Optional.of(grant.holder()), candidate, Optional.empty(), TIMEOUT));
    }

    /** Makes an appointment for a switchover by the clock of the holder of the lock. Clocks jump: it may come never. */
    private void scheduledSwitchover() {
        Duration ahead = ahead();
        Optional<MemberName> candidate = chance.happens(0.5) ? someReplica() : Optional.empty();
        world.locks().current().ifPresent(grant -> world.databases().stream().filter(h -> h.name().equals(grant.holder())).findFirst()
                .ifPresent(host -> dcs.requestFailover(Optional.of(grant.holder()), candidate,
                        Optional.of(Instant.ofEpochMilli(host.machine().clock().wallMillis(world.now())).plus(ahead).atOffset(ZoneOffset.UTC).toString()), TIMEOUT)));
    }

    /** What is agreed upon now is the operator's doing when it comes, too. */
    private Duration ahead() {
        long ahead = chance.between(-20 * Options.SECOND, 40 * Options.SECOND);
        if (ahead > 0) {
            world.loop().after(ahead, world.operatorDeeds()::happened);
        }
        return Duration.ofNanos(ahead);
    }

    /** Has a member promoted, whoever leads and whatever it lacks. */
    void failover(MemberName candidate) {
        dcs.requestFailover(Optional.empty(), Optional.of(candidate), Optional.empty(), TIMEOUT);
    }

    private Optional<SimulatedAgent> anyAgent() {
        return chance.oneOf(world.databases()).agent().filter(agent -> !agent.isFrozen());
    }

    private void reinitialize() {
        List<Host> replicas = world.databases().stream().filter(host -> !world.locks().isHeldBy(host.name())).toList();
        if (!replicas.isEmpty()) {
            chance.oneOf(replicas).agent().filter(agent -> !agent.isFrozen())
                    .ifPresent(agent -> agent.reinitialize(chance.happens(0.3)));
        }
    }

    /**
     * Overwrites a key, now or as soon as nobody leads who could mend it. The leader key is not among them: there such a text
     * names a holder that does not exist.
     */
    private void slip(int looks) {
        if (looks > 0 && world.locks().current().isPresent()) {
            world.loop().after(100 * Options.MILLI, () -> slip(looks - 1));
            return;
        }
        if (world.keyHistory().view().initialize().orElse("").isEmpty()) {
            return; // without a cluster, or while it is being founded, there is nobody whose keys they are, and who could mend them
        }
        world.operatorDeeds().happened();
        ClusterKeys keys = World.KEYS;
        Host host = chance.oneOf(world.databases());
        String member = keys.member(host.name());
        String key = chance.oneOf(List.of(keys.sync(), keys.config(), keys.status(), keys.history(), keys.failover(), keys.failsafe(),
                keys.initialize(), member));
        if (key.equals(member)) {
            host.disturbed(world.now()); // the others do not know it until it has written its key again
        }
        store.propose(new Command.Put(Bytes.of(key), Bytes.of("{slipped"), 0, false), TIMEOUT);
    }

    private void pause() {
        change("pause", true);
        world.loop().after(chance.between(5 * Options.SECOND, 40 * Options.SECOND), this::resume);
    }

    /** Ends a pause, now or as soon as the store takes it. */
    void resume() {
        if (world.keyHistory().view().isPaused()) {
            world.operatorDeeds().happened();
            change("pause", null);
            world.loop().after(2 * Options.SECOND, this::resume);
        }
    }

    /** Names a leader when the log asks for somebody who does, because nobody can say any more which commits have to be kept. */
    void attend() {
        ClusterView view = world.keyHistory().view();
        if (view.isUnlocked() && view.sync().filter(key -> !key.isReadable()).isPresent()) {
            world.operatorDeeds().happened();
            someReplica().ifPresent(this::failover);
        }
        world.loop().after(30 * Options.SECOND, this::attend);
    }

    void change(String key, Object value) {
        ClusterView view = world.keyHistory().view();
        if (!view.config().isPresent()) {
            return;
        }
        Map<String, Object> document = new LinkedHashMap<>(view.config().document());
        document.remove(key);
        if (value != null) {
            document.put(key, value);
        }
        dcs.writeConfig(document, Optional.of(view.config().modified()), TIMEOUT);
    }
}
