package io.matriarch.tools.bench;

import io.matriarch.config.Internal;
import io.matriarch.tools.drill.LocalAgent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sums the CPU time of all processes of some nodes except PostgreSQL's: agents and guards, or Patroni and etcd. */
@Internal
public final class AgentCpu {

    private final List<LocalAgent> nodes;
    private final Map<Long, Duration> used = new HashMap<>();
    private final Duration before;

    /** Begins to count. */
    public AgentCpu(List<LocalAgent> nodes) {
        this.nodes = nodes;
        sample();
        before = sum();
    }

    /** A process that exits counts up to the last sample. */
    public void sample() {
        for (LocalAgent node : nodes) {
            // Patroni's process title overwrites the environment by which a node's processes are found.
            sample(node.pid());
            node.processes().forEach(this::sample);
        }
    }

    private void sample(long pid) {
        Optional<ProcessHandle.Info> info = ProcessHandle.of(pid).map(ProcessHandle::info);
        if (info.isPresent() && !info.get().command().orElse("").endsWith("/postgres")) {
            info.get().totalCpuDuration().ifPresent(time -> used.put(pid, time));
        }
    }

    /** Returns the mean use of a node up to the last sample. */
    public double coresPerNode(long elapsedNanos) {
        return sum().minus(before).toNanos() / (double) elapsedNanos / nodes.size();
    }

    /** Returns the processes that were counted; some may have exited. */
    public Set<Long> processes() {
        return Set.copyOf(used.keySet());
    }

    private Duration sum() {
        return used.values().stream().reduce(Duration.ZERO, Duration::plus);
    }
}
