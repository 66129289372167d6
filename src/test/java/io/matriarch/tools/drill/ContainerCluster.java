package io.matriarch.tools.drill;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Network.Ipam;
import com.github.dockerjava.api.model.Volume;
import io.matriarch.harness.LongLease;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * Three agents, each the first process of a container of its own, with that image's PostgreSQL and Java. The distribution under test
 * is mounted, the addresses stay, and so do the data when a container is killed and started again.
 */
final class ContainerCluster implements AutoCloseable {

    private static final int SIZE = 3;
    private static final String SUBNET = "10.77.31.";
    private static final String HOME = "/opt/matriarch";
    private static final String CONFIG = "/etc/matriarch.yml";
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int LOG_TAIL = 4_000;

    private final Network network;
    private final Map<String, GenericContainer<?>> containers = new TreeMap<>();
    private final List<LocalAgent> agents = new ArrayList<>();
    private final SteadyWriter writer;

    /** @param dynamic further lines of the section {@code bootstrap.dcs.postgresql.parameters} */
    ContainerCluster(String image, Path distribution, Path binDir, Map<String, String> dynamic) {
        network = Network.builder().createNetworkCmdModifier(command ->
                command.withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(SUBNET + "0/24")))).build();
        AgentYaml.Logins logins = new AgentYaml.Logins("of-superuser", "of-replicator", "of-rewinder", "of-operator");
        AgentYaml yaml = new AgentYaml("contained", binDir, logins, Replication.QUORUM, "");
        List<AgentSite> sites = new ArrayList<>();
        for (int i = 1; i <= SIZE; i++) {
            sites.add(new AgentSite("node" + i, SUBNET + (10 + i), 5432, 8008, 2380, Path.of("/var/lib/postgresql")));
        }
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(1)).build();
        for (AgentSite site : sites) {
            String config = LongLease.add(YamlSettings.parse(yaml.of(site, sites)))
                    .add("bootstrap.dcs.postgresql.parameters", dynamic).text();
            containers.put(site.name(), container(image, distribution, site, config));
            // only a way to reach it: as a process it lives in the container
            agents.add(new LocalAgent(site, List.of(), () -> { }, new NodeSql(site, logins.superuser(), "test"),
                    new RestDoor(client, site, logins.rest())));
        }
        writer = new SteadyWriter(sites.stream().map(s -> new NodeSql(s, logins.superuser(), "writer")).toList(), new GapMeter());
    }

    private GenericContainer<?> container(String image, Path distribution, AgentSite site, String config) {
        return new GenericContainer<>(DockerImageName.parse(image)).withImagePullPolicy(name -> false).withNetwork(network)
                .withCopyToContainer(Transferable.of(config), CONFIG).withCommand(HOME + "/bin/matriarch", "agent", CONFIG)
                .withCreateContainerCmdModifier(command -> {
                    command.withUser("postgres").withHostName(site.name()).withIpv4Address(site.host());
                    command.getHostConfig().withBinds(new Bind(distribution.toString(), new Volume(HOME), AccessMode.ro));
                });
    }

    /** Returns when all members are there, under a writer that does not stop. */
    void start() {
        containers.values().forEach(GenericContainer::start);
        await("a primary", () -> primary().isPresent());
        writer.prepare(awaitPrimary());
        writer.start();
        awaitWhole();
    }

    List<LocalAgent> agents() {
        return agents;
    }

    private Optional<LocalAgent> primary() {
        return agents.stream().filter(a -> a.sql().isWritable()).findFirst();
    }

    LocalAgent awaitPrimary() {
        await("a primary", () -> primary().isPresent());
        return primary().orElseThrow(() -> failure("the primary is gone again"));
    }

    /** Waits until another member is primary. */
    LocalAgent awaitPrimaryOtherThan(LocalAgent former) {
        await("another primary", () -> primary().filter(p -> p != former).isPresent());
        return awaitPrimary();
    }

    /** Waits until there is one leader, which writes, and everybody else is a synchronous standby that streams. */
    void awaitWhole() {
        await("a whole cluster", () -> primary().flatMap(p -> p.rest().get("/cluster")).map(RestDoor.Reply::text)
                .filter(text -> count(text, "\"role\": \"leader\", \"state\": \"running\"") == 1
                        && count(text, "\"role\": \"quorum_standby\", \"state\": \"streaming\"") == SIZE - 1).isPresent());
        long now = System.nanoTime();
        await("a write that is acknowledged", () -> writer.hasWrittenSince(now));
    }

    private static int count(String text, String part) {
        return (text.length() - text.replace(part, "").length()) / part.length();
    }

    /** Acknowledged rows that the primary does not have. */
    long lost() {
        return writer.lostOn(awaitPrimary());
    }

    long written() {
        return writer.acknowledged();
    }

    void killPostmaster(LocalAgent agent) {
        try {
            GenericContainer<?> container = containers.get(agent.name());
            Container.ExecResult ended = container.execInContainer("sh", "-c", "kill -9 $(head -n 1 " + agent.site().dataDir() + "/postmaster.pid)");
            if (ended.getExitCode() != 0) {
                throw failure("cannot kill the postmaster of " + agent.name() + ": " + ended.getStderr());
            }
        } catch (IOException | InterruptedException e) {
            throw new DrillException("cannot kill the postmaster of " + agent.name(), e);
        }
    }

    /** What {@code docker stop} does; returns the exit code of the agent. */
    long stopNode(LocalAgent agent) {
        String id = containers.get(agent.name()).getContainerId();
        engine().stopContainerCmd(id).withTimeout((int) PATIENCE.toSeconds()).exec();
        return engine().inspectContainerCmd(id).exec().getState().getExitCodeLong();
    }

    /** Every process of the container ends at once. */
    void killNode(LocalAgent agent) {
        engine().killContainerCmd(containers.get(agent.name()).getContainerId()).exec();
    }

    void startAgain(LocalAgent agent) {
        engine().startContainerCmd(containers.get(agent.name()).getContainerId()).exec();
    }

    private static DockerClient engine() {
        return DockerClientFactory.instance().client();
    }

    void await(String what, BooleanSupplier condition) {
        if (!Wait.until(condition, POLL, PATIENCE)) {
            throw failure("waited in vain for " + what);
        }
    }

    /** Lines of all agents' logs in which an expression is found. */
    List<String> said(String expression) {
        Pattern pattern = Pattern.compile(expression);
        return containers.values().stream().flatMap(c -> c.getLogs().lines()).filter(line -> pattern.matcher(line).find()).toList();
    }

    private DrillException failure(String what) {
        return new DrillException(what + containers.entrySet().stream().map(c -> {
            String log = c.getValue().getLogs();
            return "\n--- " + c.getKey() + "\n" + log.substring(Math.max(0, log.length() - LOG_TAIL));
        }).collect(Collectors.joining()));
    }

    @Override
    public void close() {
        writer.close();
        agents.forEach(a -> a.sql().close());
        containers.values().forEach(GenericContainer::stop);
        network.close();
    }
}
