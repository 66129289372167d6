package io.matriarch.tools.bench;

import io.matriarch.tools.drill.Closing;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalNetwork;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Nodes on the loopback interface, each of which starts in a cgroup of its own. */
final class LimitedNodes implements LocalNetwork {

    private final LocalNetwork loopback = LocalNetwork.loopback();
    private final Map<Integer, CpuLimit> limits = new ConcurrentHashMap<>();

    /** Keeps the agents and guards from raising their priority, as in a container. */
    static ClusterBuilder withoutPriority(ClusterBuilder builder) {
        return builder.launchThrough(List.of("prlimit", "--nice=0", "--rtprio=0",
                "setpriv", "--inh-caps=-sys_nice", "--ambient-caps=-sys_nice"));
    }

    CpuLimit limit(int agent) {
        return limits.computeIfAbsent(agent, first -> CpuLimit.create());
    }

    @Override
    public String host(int agent) {
        return loopback.host(agent);
    }

    @Override
    public List<String> prefix(int agent) {
        return limit(agent).prefix();
    }

    @Override
    public boolean canCut() {
        return loopback.canCut();
    }

    @Override
    public void cut(int agent) {
        loopback.cut(agent);
    }

    @Override
    public void heal(int agent) {
        loopback.heal(agent);
    }

    @Override
    public void close() {
        Closing.all(List.copyOf(limits.values()));
    }
}
