package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.Credentials;
import io.matriarch.config.CtlConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.PostgresqlConfig.Authentication;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.tools.ClusterNode.Kind;
import io.matriarch.tools.Waiting.Pending;
import io.matriarch.tools.setup.ClusterPlan;
import io.matriarch.tools.setup.LoginRules;
import io.matriarch.tools.setup.Machine.Listening;
import io.matriarch.tools.setup.Passwords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans {@code setup --adopt}: a running server becomes the primary of a new cluster. The server runs undisturbed until everything else is ready.
 * An adoption that is interrupted before the restart starts over; after it, it only waits for the members.
 */
final class Adoption {

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);
    private static final int RAFT_PORT = 2380;

    private final LocalServer server;
    private final ClusterPlan plan;
    private final SetupFiles files;
    private final Hosts hosts;
    private final LiveCluster cluster;
    private final Waiting waiting;
    private final Procedure procedure = new Procedure();
    private final List<ClusterNode> nodes;
    private final ClusterNode source;
    private final List<ClusterNode> others;

    Adoption(LocalServer server, ClusterPlan plan, SetupFiles files, Hosts hosts, LiveCluster cluster, Waiting waiting) {
        this.server = server;
        this.plan = plan;
        this.files = files;
        this.hosts = hosts;
        this.cluster = cluster;
        this.waiting = waiting;
        nodes = plan.voters().stream().map(node -> new ClusterNode(node, new HostPort(node.hosts().get(0), RAFT_PORT),
                plan.witnesses().contains(node) ? Kind.WITNESS : Kind.VOTER)).toList();
        source = nodes.stream().filter(node -> !node.isWitness() && SetupSteps.isHere(node.host())).findFirst()
                .orElseThrow(() -> new CtlError("no --node has an address of this machine, on which the server runs"));
        others = nodes.stream().filter(node -> !node.equals(source)).toList();
    }

    /** @param check whether {@code setup --check} must pass on the other nodes */
    Procedure plan(boolean check) {
        boolean agentRuns = !LocalServer.agentUnit("ActiveState").matches("inactive|failed");
        boolean handedOver = server.isPrepared() && LocalServer.agentUnit("UnitFileState").equals("enabled") && (agentRuns || server.postmaster().isEmpty());
        String advice = Deployment.logAdvice(source);
        if (handedOver) {
            procedure.step("Start the agent on " + source.name() + ", which has taken the server over", () -> hosts.run(source, "systemctl start matriarch"));
        } else if (agentRuns) {
            throw new CtlError("matriarch.service already runs on this machine; stop it first");
        } else {
            advice += "\n" + takeOver(check);
        }
        String fullAdvice = advice;
        procedure.step("Wait until PostgreSQL accepts writes", () -> waiting.until(fullAdvice, this::primaryPending));
        others.stream().filter(node -> !node.isWitness()).forEach(node ->
                procedure.step("Wait until " + node.name() + " has cloned the primary", () -> deployment().awaitStreaming(node)));
        procedure.followUp("Clients that connect to " + source.host() + " do not follow a failover. Point them to HAProxy ("
                + files.directory().resolve("haproxy.cfg") + ") or to a router.");
        procedure.followUp("Change settings and pg_hba lines with matriarch edit-config; the former configuration files are no longer read. PostgreSQL's"
                + " standard error now goes to " + server.dataDirectory() + "-postgres.log.");
        procedure.followUp("Do not use the former service, pg_ctlcluster or pg_dropcluster: they act on the same data directory.");
        SetupSteps steps = new SetupSteps(files.directory(), plan);
        procedure.followUp(steps.backup());
        procedure.followUp(steps.console());
        return procedure;
    }

    private Deployment deployment() {
        return new Deployment(new ClusterDirectory(files.directory()), hosts, cluster, waiting);
    }

    /** Adds the steps up to the restart, and returns the way back. */
    private String takeOver(boolean check) {
        server.requireManageable();
        if (server.postmaster().isEmpty()) {
            throw new CtlError("PostgreSQL is not running in " + server.dataDirectory() + "; start it first, so that its settings can be read");
        }
        AdoptedServer facts = new AdoptedServer(RunningServer.json(server.sql("postgres", AdoptedServer.QUERY)));
        if (!facts.refusals().isEmpty()) {
            throw new CtlError("the server cannot be adopted:\n  - " + String.join("\n  - ", facts.refusals()));
        }
        files.requireUsable(server.dataDirectory());
        if (new LocalMachine(new CtlConfig(Optional.empty(), false), false).listen(new HostPort("*", SetupSteps.REST_PORT)) == Listening.TAKEN) {
            throw new CtlError("port " + SetupSteps.REST_PORT + " is in use on this machine, and the agent needs it. Find the process with: ss -ltnp");
        }
        ServerNeeds needs = ServerNeeds.ask(server::sql);
        nodes.forEach(node -> requirements(node, needs));
        facts.notes().forEach(procedure::note);
        if (!needs.directories().isEmpty()) {
            procedure.note("These directories are created on the other nodes if they are missing, so mount their volumes first: "
                    + String.join(", ", needs.directories()));
        }
        Map<String, Object> dynamic = dynamicConfiguration(facts);
        procedure.step("Write the certificates and the configuration of all nodes to " + files.directory(), () -> write(facts, dynamic));
        procedure.step("Copy the files to " + Deployment.names(nodes) + ", and start their Raft peers", () -> startPeers(needs, check));
        procedure.step("Create the roles " + AdoptedServer.SUPERUSER + ", " + AdoptedServer.REPLICATOR + " and " + AdoptedServer.REWINDER, () -> {
            AgentConfig config = deployment().directory().config(source);
            server.sql("postgres", AdoptedServer.CREATE_ROLES + RoleSql.setPasswords(config.postgresql().authentication(), Passwords.of(config).orElseThrow()));
        });
        procedure.step("Register the server in the store, so that no other node bootstraps a cluster, and start the other agents", () -> {
            register(facts.systemIdentifier(), dynamic);
            others.forEach(node -> hosts.run(node, "systemctl enable --now " + node.unit()));
        });
        FormerStartup service = server.service(facts);
        procedure.step("Restart PostgreSQL under the agent; this is the only interruption", () -> {
            server.writeBaseConfiguration(facts.baseConfiguration());
            // The first checkpoint does the bulk of the work; the second one shortens the shutdown checkpoint further.
            server.sql("postgres", "CHECKPOINT; CHECKPOINT;");
            ShellHosts.local(service.handOver(), "");
        });
        if (service.unit().isEmpty() && service.startConf().isEmpty()) {
            procedure.note("No systemd unit runs the server. Disable whatever starts it at boot.");
        }
        procedure.note(service.wayBack(source.name()));
        return service.wayBack(source.name());
    }

    /** Another node must not have data: its agent could become the primary while the adopted server still accepts writes. */
    private void requirements(ClusterNode node, ServerNeeds needs) {
        Path ca = files.directory().resolve("raft-ca.crt");
        String script = ServerNeeds.unlessConfigured(ca, Files.exists(ca) ? ClusterDirectory.read(ca) : "", ServerNeeds.requireEmpty(Path.of("/var/lib/matriarch/raft")))
                + (node.isWitness() || node.equals(source) ? "" : needs.check() + ServerNeeds.requireEmpty(server.dataDirectory()));
        if (hosts.query(node, script).isEmpty()) {
            procedure.step("Check the requirements on " + node.name(), () -> hosts.run(node, script));
        }
    }

    private Map<String, Object> dynamicConfiguration(AdoptedServer facts) {
        LoginRules rules = new LoginRules(SetupFiles::addresses);
        List<Credentials> roles = Stream.of(AdoptedServer.SUPERUSER, AdoptedServer.REPLICATOR).map(name -> new Credentials(name, Optional.empty(), Map.of())).toList();
        List<String> memberLines = nodes.stream()
                .flatMap(node -> NodeFiles.hbaLines(rules, node, new Authentication(roles.get(0), roles.get(1), Optional.empty())).stream()).toList();
        return facts.dynamicConfiguration(plan.nodes().size(), memberLines, rules.ofClients(plan.clients()));
    }

    private void write(AdoptedServer facts, Map<String, Object> dynamic) {
        ClusterPlan withPrograms = new ClusterPlan(plan.scope(), plan.nodes(), plan.witnesses(), plan.clients(),
                Optional.of(new ClusterPlan.Programs(facts.binDir(), facts.setting("server_version"))));
        files.writeAdopted(withPrograms, server.dataDirectory(),
                (node, text) -> facts.configure(text, server.dataDirectory().toString(), node.hosts().get(0), node.equals(source.node()), dynamic));
        deployment().directory().writeHaproxy(nodes);
    }

    /** A waiting peer forms the group without touching PostgreSQL, as in a migration. */
    private void startPeers(ServerNeeds needs, boolean check) {
        for (ClusterNode node : nodes) {
            hosts.send(files.directory(), node, List.of());
            String peer = node.isWitness() ? node.unit() : "matriarch-waiting";
            String checking = node.equals(source) ? "runuser -u postgres -- matriarch agent --validate-config --ignore-listen-port " + node.file() + " >&2\n"
                    : check ? "matriarch -c " + node.file() + " setup --check >&2\n" : "";
            hosts.run(node, (node.isWitness() || node.equals(source) ? "" : needs.prepare(server.dataDirectory()))
                    + "if ! systemctl -q is-active " + node.unit() + " " + peer + "; then\n" + (checking + "systemctl start " + peer).indent(2) + "fi");
        }
    }

    private void register(String systemIdentifier, Map<String, Object> dynamic) {
        waiting.until("See matriarch raft status", () -> {
            cluster.view();
            return Optional.empty();
        });
        ClusterView view = cluster.view();
        if (!view.isUnlocked() || view.initialize().filter(other -> !other.equals(systemIdentifier)).isPresent()) {
            throw new CtlError("the store already contains a running or different cluster " + plan.scope() + "; see matriarch list");
        }
        try (StoreDcs store = new StoreDcs(cluster.session().store().replicated(), cluster.session().keys())) {
            if (!(store.writeConfig(dynamic, Optional.empty(), STORE_TIMEOUT) instanceof WriteResult.Applied)
                    || (view.initialize().isEmpty() && !(store.writeInitialize(systemIdentifier, true, STORE_TIMEOUT) instanceof WriteResult.Applied))) {
                throw new CtlError("the store has not confirmed the registration");
            }
        }
    }

    private Optional<Pending> primaryPending() {
        ClusterView view = cluster.view();
        if (view.leader().flatMap(lock -> view.member(lock.holder()))
                .filter(member -> member.record().role() == PostgresRole.PRIMARY && member.record().state().equals("running")).isPresent()) {
            return Optional.empty();
        }
        return Waiting.pending(source.name() + ": " + view.member(source.member()).map(member -> member.record().state()).orElse("not started"));
    }
}
