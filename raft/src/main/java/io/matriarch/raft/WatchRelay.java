package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Feeds the watches of this process from other peers while a failed link keeps the log from its own. One thread. */
final class WatchRelay {

    static final long CHECK_MILLIS = 500;
    /** An election takes less. */
    private static final Duration STALE = Duration.ofSeconds(1);

    private final WatchHub hub;
    private final PeerLinks links;
    private final String group;
    private final Threads threads;
    private final Supplier<List<HostPort>> others;
    private final Map<WatchHub.Feed, RemoteWatch> relayed = new HashMap<>();
    private List<HostPort> sources = List.of();

    WatchRelay(WatchHub hub, PeerLinks links, String group, Threads threads, Supplier<List<HostPort>> others) {
        this.hub = hub;
        this.links = links;
        this.group = group;
        this.threads = threads;
        this.others = others;
    }

    /**
     * @param age          of the state that this peer has applied
     * @param leaderCutOff whether the link to the Raft leader has failed. Otherwise more calls would only add load
     */
    void check(Duration age, boolean leaderCutOff) {
        List<HostPort> wanted = leaderCutOff && age.compareTo(STALE) > 0 ? reachedPeers() : List.of();
        Set<WatchHub.Feed> feeds = wanted.isEmpty() ? Set.of() : hub.lasting();
        for (WatchHub.Feed feed : List.copyOf(relayed.keySet())) {
            if (!feeds.contains(feed) || !wanted.equals(sources)) {
                relayed.remove(feed).close();
            }
        }
        sources = wanted;
        feeds.forEach(feed -> relayed.computeIfAbsent(feed, this::start));
    }

    private List<HostPort> reachedPeers() {
        return others.get().stream().filter(peer -> !links.isCutOff(peer)).toList();
    }

    private RemoteWatch start(WatchHub.Feed feed) {
        RemoteWatch watch = new RemoteWatch(feed.rest(), feed, links, group, sources, threads);
        watch.start();
        return watch;
    }
}
