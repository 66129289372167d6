package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterControl;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.GroupNodes;
import io.matriarch.tools.deploy.HostConfiguration;
import io.matriarch.tools.deploy.InstanceFile;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.Procedure;
import io.matriarch.tools.deploy.certificates.HostTls.Identity;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.Hosts;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Plans {@code setup --from-cluster}: creates or refreshes the directory of a running cluster. */
@Internal
public record DirectoryRecovery(Path path, Hosts hosts, ClusterControl cluster, Waiting waiting, TlsProbe probe) {

    /** The nodes and witnesses are the operator's names, as for {@link ClusterSurvey}. */
    public Procedure plan(Instance instance, List<Node> nodes, List<Node> witnesses) {
        ClusterDirectory.requireUsable(path);
        boolean hasAuthorities = ClusterCertificates.areIn(path);
        List<ClusterNode> known = hasAuthorities ? new ClusterDirectory(path).nodes() : List.of();
        GroupStatus group = cluster.group();
        if (!known.isEmpty() && known.stream().noneMatch(node -> GroupNodes.peer(group, node).isPresent())) {
            throw new CtlError(path + " contains the files of another cluster. Name a new directory with --dir");
        }
        ClusterSurvey.Result found = new ClusterSurvey(hosts, instance, known, nodes, witnesses)
                .of(group, cluster.view());
        found.read().forEach(DirectoryRecovery::requireInFiles);
        Procedure procedure = new Procedure();
        Set<Path> caFiles = new TreeSet<>();
        for (HostTls host : found.read()) {
            List<Path> extended = hasAuthorities
                    ? tls(found).extendedTrust(host).stream().map(HostFile::path).toList() : extendedByNewCas(host);
            extended.forEach(file -> ClusterTls.requireExtensible(host, file));
            caFiles.addAll(extended);
        }
        caFiles.forEach(file -> procedure.note("A CA is added to " + file + "."));
        boolean hasTls = found.read().stream().anyMatch(host -> !host.trustFiles().isEmpty());
        if (!hasAuthorities) {
            procedure.step("Create two CAs in " + path, () -> ClusterDirectory.openOrCreate(path));
        }
        if (!hasAuthorities && hasTls) {
            procedure.note("If you still have the directory of setup or tls init, name it with --dir to keep its CAs.");
        }
        procedure.step("Copy the configuration of " + Deployment.names(found.all()) + " to " + path, () -> {
            InstanceFile.write(path, instance);
            store(found, known);
            advise(tls(found), procedure);
        });
        if (hasTls) {
            procedure.step("Add the directory's CAs to the nodes' CA files where they are needed; nothing restarts",
                    () -> new TrustChange(new Deployment(new ClusterDirectory(path), hosts, cluster, waiting),
                            tls(found), probe).begin(found.all()));
        }
        for (ClusterNode node : found.down()) {
            procedure.followUp(node.name() + " is down, so its files were not read. Run this command again when it is"
                    + " back, or use matriarch node replace or remove.");
        }
        procedure.followUp("Keep a backup of " + path + " on another machine. Read access to it gives full control of"
                + " the cluster.");
        return procedure;
    }

    private static List<Path> extendedByNewCas(HostTls host) {
        Set<TlsUse> issued = EnumSet.of(TlsUse.RAFT);
        host.identities().stream().filter(Identity::isOfMatriarch).forEach(identity -> issued.addAll(identity.uses()));
        return host.trustFiles().entrySet().stream().filter(file -> file.getValue().stream().anyMatch(issued::contains))
                .map(Map.Entry::getKey).toList();
    }

    /** The directory has no copy of a unit's variables. */
    private static void requireInFiles(HostTls host) {
        HostConfiguration all = host.configuration();
        HostConfiguration files = new HostConfiguration(all.text(), all.additions(), Map.of());
        for (String key : List.of("scope", "name", "raft.self_addr", "restapi.connect_address",
                "postgresql.connect_address")) {
            if (!files.get(key).equals(all.get(key))) {
                throw new CtlError(host.node().name() + ": " + key + " is set by a variable of " + host.node().unit()
                        + ".service, but node and rotate read it from the file. Move it to " + host.node().file());
            }
        }
    }

    private ClusterTls tls(ClusterSurvey.Result found) {
        return new ClusterTls(new ClusterDirectory(path), found.read(), false);
    }

    private void store(ClusterSurvey.Result found, List<ClusterNode> known) {
        ClusterTls tls = tls(found);
        ClusterDirectory directory = tls.directory();
        for (ClusterNode old : known) {
            boolean isRenamed = found.all().stream().anyMatch(node -> node.raft().equals(old.raft())
                    && !directory.file(node).equals(directory.file(old)));
            if (isRenamed) {
                directory.delete(old);
            }
        }
        for (HostTls host : found.read()) {
            directory.store(host.node(), host.configuration());
            for (Authority authority : Authority.values()) {
                tls.renewed(host).stream().filter(identity -> identity.authority() == authority)
                        .filter(Identity::isOfMatriarch).findFirst()
                        .ifPresent(identity -> storeCertificate(directory, host.node(), identity));
            }
        }
        for (ClusterNode node : found.down()) {
            if (!Files.exists(directory.file(node))) {
                directory.store(node, standIn(node, found));
            }
        }
    }

    /** The certificates record the further names of a node. Its private keys are not stored. */
    private static void storeCertificate(ClusterDirectory directory, ClusterNode node, Identity identity) {
        Path file = directory.file(node, identity.authority().certificateName());
        X509Certificate inUse = identity.chain().get(0);
        if (!Files.exists(file) || !ClusterDirectory.certificate(file).equals(inUse)) {
            directory.deleteFile(node, identity.authority().keyName());
            ClusterDirectory.write(file, PemText.of(inUse));
        }
    }

    /** Returns a configuration for a machine that is down, with which it can be removed or replaced. */
    private static HostConfiguration standIn(ClusterNode node, ClusterSurvey.Result found) {
        HostTls model = found.read().stream().filter(host -> !host.node().isWitness()).findFirst().orElseThrow();
        List<String> partners = Deployment.partners(node, found.all().stream()
                .filter(other -> other.kind() != Kind.LISTENER).map(ClusterNode::raft).toList());
        if (node.isWitness()) {
            Map<String, Object> raft = new TreeMap<>(Map.of("self_addr", node.raft().toString()));
            raft.put("partner_addrs", partners);
            for (String key : List.of("data_dir", "certfile", "keyfile", "cafile")) {
                model.setting("raft." + key).ifPresent(value -> raft.put(key, value));
            }
            return new HostConfiguration(YamlText.block(Map.of("raft", raft)), List.of(), Map.of());
        }
        List<HostFile> additions = model.configuration().additions().stream().map(file -> HostFile.of(file.path(),
                file.mode(), file.owner(), NodeFiles.deriveAddition(file.text(), model.node(), node))).toList();
        String text = NodeFiles.derive(model.configuration().text(), node, partners);
        return new HostConfiguration(text, additions, Map.of());
    }

    private void advise(ClusterTls tls, Procedure procedure) {
        tls.exceptions().forEach(procedure::followUp);
        boolean affectsClients = !tls.movingTo(Authority.MEMBERS).isEmpty();
        if (affectsClients) {
            procedure.followUp(TrustChange.clientAdvice(tls.directory())
                    + " Give it to them before you add a node or rotate the certificates.");
        }
        if (affectsClients || !tls.movingTo(Authority.PEERS).isEmpty()) {
            procedure.followUp("The nodes trust the old and the new CAs. To finish, run: matriarch rotate"
                    + " certificates --dir " + ShellWord.of(path.toString()));
        }
    }
}
