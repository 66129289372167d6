package io.matriarch.tools.deploy.nodes;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.RoleVariants;
import io.matriarch.tools.cli.ConfigEdits;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.HostNames;
import io.matriarch.tools.deploy.hosts.Hosts;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import io.matriarch.tools.setup.LoginRules;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Edits the {@code pg_hba} rules where they are: in the dynamic configuration, local files or {@code pg_hba.conf}. */
final class NodeAdmission {

    private static final LoginRules LOGIN_RULES = new LoginRules(HostNames::addresses);
    private static final String MAIN = "postgresql.pg_hba";
    private static final List<String> KEYS =
            Stream.concat(Stream.of(MAIN), RoleVariants.ROLES.stream().map(role -> MAIN + "_" + role)).toList();

    private final Deployment deployment;
    private final ClusterNode primary;
    private final AgentConfig model;
    private final MemberAccess access;

    NodeAdmission(Deployment deployment, List<ClusterNode> members) {
        this.deployment = deployment;
        primary = deployment.primary();
        model = deployment.directory().config(primary);
        access = new MemberAccess(members.stream().filter(node -> !node.isWitness()).toList(), LOGIN_RULES);
    }

    /** Returns the change that admits nodes. They inherit the primary's rules, which must then admit the primary. */
    UnaryOperator<List<String>> admitting(List<ClusterNode> nodes) {
        return lines -> {
            boolean isOfSetup = isOfSetup(lines);
            List<String> all = isOfSetup || access.replicates(lines, primary) ? lines : access.with(lines, primary);
            for (ClusterNode node : nodes) {
                all = isOfSetup ? NodeFiles.admit(all, usualLines(node), usualLines(primary)) : access.with(all, node);
            }
            return all;
        };
    }

    UnaryOperator<List<String>> dismissing(ClusterNode node) {
        return lines -> isOfSetup(lines) ? lines.stream().filter(line -> !usualLines(node).contains(line)).toList()
                : access.without(lines, node);
    }

    private boolean isOfSetup(List<String> lines) {
        return access.members().stream().anyMatch(member -> lines.containsAll(usualLines(member)));
    }

    /** Returns the lines that {@code setup} writes for a node. */
    List<String> usualLines(ClusterNode node) {
        return NodeFiles.hbaLines(LOGIN_RULES, node, model.postgresql().authentication());
    }

    /** Returns what the operator must do so that the members let a node in. */
    List<String> notes(ClusterNode node) {
        List<String> notes = new ArrayList<>();
        YamlEdit local = deployment.liveFile(primary);
        List<String> rules = (local.lines(MAIN).isEmpty() ? dynamic() : local).lines(MAIN);
        if (usesOwnFile(primary, local)) {
            rules = ownFile(primary).map(NodeAdmission::lines).orElse(List.of());
        }
        if (!access.replicates(admitting(List.of(node)).apply(rules), node)) {
            notes.add("No pg_hba rule was found that lets the members replicate by their addresses. Make sure that"
                    + " every member admits " + node.host() + " as it admits the others.");
        }
        if (!model.restapi().allowlist().isEmpty() && !model.restapi().allowlistIncludeMembers()) {
            notes.add("Make sure that restapi.allowlist covers " + node.host() + " on every member.");
        }
        return notes;
    }

    static YamlEdit inFile(YamlEdit file, UnaryOperator<List<String>> change) {
        YamlEdit edited = file;
        for (Map.Entry<String, List<String>> rules : changes(file, change).entrySet()) {
            edited = edited.set(rules.getKey(), rules.getValue());
        }
        return edited;
    }

    static Map<String, Object> inDynamic(Map<String, Object> config, UnaryOperator<List<String>> change) {
        Map<String, Object> section = new HashMap<>();
        changes(new YamlEdit(YamlText.block(config)), change)
                .forEach((key, lines) -> section.put(key.substring(key.indexOf('.') + 1), lines));
        return section.isEmpty() ? config : ConfigEdits.merge(config, Map.of("postgresql", section));
    }

    private static Map<String, List<String>> changes(YamlEdit file, UnaryOperator<List<String>> change) {
        Map<String, List<String>> changes = new TreeMap<>();
        KEYS.forEach(key -> changes.put(key, change.apply(file.lines(key))));
        changes.entrySet().removeIf(rules -> rules.getValue().equals(file.lines(rules.getKey())));
        return changes;
    }

    /**
     * Changes the rules in the files of database nodes.
     *
     * @param instruction the same change, for an operator to make
     * @param left        is told about each node that keeps its rules
     */
    void onNodes(List<ClusterNode> nodes, UnaryOperator<List<String>> change, String instruction,
                 Consumer<String> left) {
        for (ClusterNode node : nodes.stream().filter(member -> !member.isWitness()).toList()) {
            try {
                if (!onNode(node, change, instruction)) {
                    left.accept("On " + node.name() + ", " + instruction + " in conf.d or pg_hba.conf, and reload.");
                }
            } catch (CtlError e) {
                if (node.equals(primary)) {
                    throw e;
                }
                left.accept("If " + node.name() + " has rules in its own files, " + instruction + " there ("
                        + e.getMessage().lines().findFirst().orElse("") + ").");
            }
        }
    }

    /** Reloads even if nothing changes, since an earlier run may have been interrupted before its reload. */
    private boolean onNode(ClusterNode node, UnaryOperator<List<String>> change, String instruction) {
        YamlEdit local = deployment.liveFile(node);
        if (KEYS.stream().anyMatch(local::has)) {
            deployment.editCopy(node, file -> inFile(file, change));
            deployment.hosts().edit(node, file -> inFile(file, change), instruction);
            deployment.hosts().run(node, node.reloadCommand());
        }
        if (!usesOwnFile(node, local)) {
            List<String> inEffect = deployment.directory().config(node).postgresql().pgHba();
            return change.apply(inEffect).equals(inEffect);
        }
        Optional<HostFile> file = ownFile(node);
        if (file.isEmpty()) {
            return false;
        }
        String text = String.join("\n", change.apply(lines(file.get())));
        if (!text.equals(file.get().text())) {
            deployment.hosts().query(node, "f=$(readlink -f " + ShellWord.of(file.get().toString()) + ")\n"
                    + ShellHosts.replacing("\"$f\"", "\"$f\"", text), text);
        }
        deployment.sql(node, "postgres", "SELECT pg_reload_conf()");
        return true;
    }

    /** Gives a node the primary's {@code pg_hba.conf} if neither its agent nor the clone does. Returns whether so. */
    boolean shareOwnFile(ClusterNode node) {
        if (!usesOwnFile(primary, deployment.liveFile(primary))) {
            return false;
        }
        Optional<HostFile> file =
                ownFile(primary).filter(found -> !found.path().startsWith(model.postgresql().dataDir()));
        if (file.isEmpty()) {
            return false;
        }
        Hosts hosts = deployment.hosts();
        for (HostFile own : hosts.read(node, List.of(file.get().path().toString()))) {
            boolean isPreserved = !hosts.read(node, List.of(own.preserved().path().toString())).isEmpty();
            if (!isPreserved && !own.text().equals(file.get().text())) {
                hosts.copy(own.preserved(), node, node);
            }
        }
        hosts.copy(file.get(), primary, node);
        return true;
    }

    private boolean usesOwnFile(ClusterNode node, YamlEdit local) {
        PostgresqlConfig server = deployment.directory().config(node).postgresql();
        YamlEdit dynamic = dynamic();
        String key = "postgresql.parameters.hba_file";
        Path inUse = server.configDir().resolve(local.get(key).or(() -> dynamic.get(key)).orElse("pg_hba.conf"));
        boolean isGenerated = !server.pgHba().isEmpty()
                || KEYS.stream().anyMatch(rules -> !local.lines(rules).isEmpty() || !dynamic.lines(rules).isEmpty());
        return !isGenerated || !inUse.equals(server.configDir().resolve("pg_hba.conf"));
    }

    private YamlEdit dynamic() {
        return new YamlEdit(YamlText.block(deployment.cluster().view().config().document()));
    }

    private Optional<HostFile> ownFile(ClusterNode node) {
        String path = deployment.sql(node, "postgres", "SHOW hba_file");
        return deployment.hosts().read(node, List.of(path)).stream().findFirst();
    }

    /** A backslash continues a line. */
    private static List<String> lines(HostFile file) {
        return List.of(file.text().split("(?<!\\\\)\n", -1));
    }
}
