package io.matriarch.tools.drill;

import io.matriarch.config.Internal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds a {@link LocalCluster}. By default it has three nodes on the loopback interface, quorum commit, the newest
 * PostgreSQL, and the agents of the installation that this process runs from.
 */
@Internal
public final class ClusterBuilder {

    private final Path dir;
    private final List<Consumer<LocalCluster>> changes = new ArrayList<>();
    private int size = 3;
    private Replication replication = Replication.QUORUM;
    private LocalNetwork network = LocalNetwork.loopback();
    private String extra = "";
    // The defaults of these three need programs or write files, so they are found on first use.
    private Path binDir;
    private ServerAccount account;
    private AgentLaunch launch;

    private ClusterBuilder(Path dir) {
        this.dir = dir;
    }

    /** Begins a cluster in an existing, empty directory. */
    public static ClusterBuilder in(Path dir) {
        return new ClusterBuilder(dir);
    }

    /** Begins with the choices of a plan that a released method was given. */
    public static ClusterBuilder from(LocalCluster.Plan plan) {
        ClusterBuilder builder = in(plan.dir()).size(plan.size()).replication(plan.replication())
                .network(plan.network()).binDir(plan.binDir()).account(plan.account()).launch(plan.launch());
        builder.extra = plan.extra();
        return builder;
    }

    public Path dir() {
        return dir;
    }

    public ClusterBuilder size(int nodes) {
        size = nodes;
        return this;
    }

    public int size() {
        return size;
    }

    public ClusterBuilder replication(Replication mode) {
        replication = mode;
        return this;
    }

    public Replication replication() {
        return replication;
    }

    public ClusterBuilder network(LocalNetwork wanted) {
        network = wanted;
        return this;
    }

    public ClusterBuilder binDir(Path programs) {
        binDir = programs;
        return this;
    }

    /** Returns the directory of PostgreSQL's programs. */
    public Path binDir() {
        if (binDir == null) {
            binDir = PostgresPrograms.newest(System.getenv().getOrDefault("PATH", ""))
                    .orElseThrow(() -> new DrillException("no PostgreSQL on this machine")).binDir();
        }
        return binDir;
    }

    public ClusterBuilder account(ServerAccount owner) {
        account = owner;
        return this;
    }

    /** Returns the account that runs the agents and servers. */
    public ServerAccount account() {
        if (account == null) {
            account = ServerAccount.choose();
        }
        return account;
    }

    public ClusterBuilder launch(AgentLaunch command) {
        launch = command;
        return this;
    }

    /** Returns how an agent is started. */
    public AgentLaunch launch() {
        if (launch == null) {
            launch = AgentLaunch.find(account(), dir, text -> { });
        }
        return launch;
    }

    /** Starts the agents through a program such as {@code env}. */
    public ClusterBuilder launchThrough(List<String> prefix) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(launch().command());
        return launch(new AgentLaunch(command));
    }

    /** Changes the settings of every node. Changes apply in the order of the calls. */
    public ClusterBuilder everyNode(Consumer<YamlSettings> change) {
        changes.add(cluster -> cluster.agents().forEach(agent -> YamlSettings.edit(agent, change)));
        return this;
    }

    /** Changes the settings of one node, such as {@code node1}. */
    public ClusterBuilder node(String name, Consumer<YamlSettings> change) {
        changes.add(cluster -> YamlSettings.edit(cluster.agent(name), change));
        return this;
    }

    /** Returns the choices for a released method that takes a plan. A plan cannot carry changes of settings. */
    public LocalCluster.Plan plan() {
        if (!changes.isEmpty()) {
            throw new IllegalStateException("a plan would lose the changes of settings");
        }
        return choices();
    }

    /** Writes the configuration files, and starts nothing. If a change fails, the network is closed. */
    public LocalCluster create() {
        LocalCluster cluster = LocalCluster.create(choices());
        try {
            changes.forEach(change -> change.accept(cluster));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private LocalCluster.Plan choices() {
        return new LocalCluster.Plan(size, dir, binDir(), account(), launch(), network, replication, extra);
    }
}
