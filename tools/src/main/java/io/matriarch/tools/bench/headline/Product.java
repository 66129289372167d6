package io.matriarch.tools.bench.headline;

import io.matriarch.tools.bench.LoadBench;
import io.matriarch.tools.bench.NetworkBench;
import io.matriarch.tools.bench.PatroniCluster;
import io.matriarch.tools.bench.PatroniPrograms;
import io.matriarch.tools.bench.StarvationBench;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.Replication;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The products that are compared. */
enum Product {
    MATRIARCH(NetworkBench.OURS, "Matriarch"),
    PATRONI(StarvationBench.RIVAL, "Patroni with etcd");

    private final String key;
    private final String title;

    Product(String key, String title) {
        this.key = key;
        this.title = title;
    }

    /** Returns the name by which the other benchmarks know it. */
    String key() {
        return key;
    }

    String title() {
        return title;
    }

    static Product of(String key) {
        return Stream.of(values()).filter(product -> product.key.equals(key)).findFirst().orElseThrow();
    }

    /** Creates a cluster of each product, by key, and starts none. The networks are numbered from 0. */
    static Map<String, LocalCluster> clusters(StarvationBench.Clusters ground, IntFunction<LocalNetwork> networks,
            Replication mode, PatroniPrograms programs) {
        Map<String, LocalCluster> clusters = new LinkedHashMap<>();
        clusters.put(MATRIARCH.key, ground.create(LoadBench.MEMBERS, networks.apply(0), mode, LocalCluster::create));
        clusters.put(PATRONI.key, ground.create(LoadBench.MEMBERS, networks.apply(1), mode,
                plan -> PatroniCluster.create(plan, programs)));
        return clusters;
    }
}
