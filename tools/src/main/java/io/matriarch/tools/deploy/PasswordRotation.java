package io.matriarch.tools.deploy;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.SiteChange;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.Credentials;
import io.matriarch.config.Secret;
import io.matriarch.doctor.ApplyDelay;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.setup.Passwords;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Plans the replacement of the agents' passwords. After every single action, each agent has a password that each server and each other agent
 * accepts, so the command may be interrupted anywhere. The directory gets the new passwords first and loses the old ones last.
 */
final class PasswordRotation {

    /** Passwords from these sources take precedence over the file, so the agent would keep using the old ones. */
    private static final String REQUIRE_FILE_ONLY = """
            if grep -qsE '^[^#]*\\bpassword *:' /etc/matriarch/conf.d/*.y*ml || grep -qszE '^(PATRONI|MATRIARCH)_(SUPERUSER|REPLICATION|REWIND|RESTAPI|CTL)_PASSWORD=' \\
                "/proc/$(systemctl show --property MainPID --value matriarch)/environ"; then
              echo 'a password is set in conf.d or in the environment of the agent; move it to /etc/matriarch/matriarch.yml' >&2; exit 1
            fi
            """;

    private final Deployment deployment;
    private final ClusterDirectory directory;
    private final List<ClusterNode> nodes;

    PasswordRotation(Deployment deployment) {
        this.deployment = deployment;
        directory = deployment.directory();
        nodes = deployment.members(deployment.cluster().group()).stream().filter(node -> !node.isWitness()).toList();
    }

    /** @param generated the new passwords, unless an interrupted rotation has chosen others */
    Procedure plan(Passwords generated) {
        Procedure procedure = new Procedure();
        requireHealthy(procedure);
        List<YamlEdit> files = nodes.stream().map(node -> new YamlEdit(ClusterDirectory.read(directory.file(node)))).toList();
        Optional<Passwords> underWay = files.stream().flatMap(file -> PasswordEdits.underWay(file).stream()).findFirst();
        underWay.ifPresent(found -> procedure.note("This continues an interrupted rotation."));
        Passwords fresh = underWay.orElse(generated);
        PasswordEdits edits = new PasswordEdits(fresh);
        if (!files.stream().allMatch(edits::isSwitched)) {
            procedure.step("Give the agents on " + Deployment.names(nodes) + " the new passwords in addition to the old ones",
                    () -> distribute(edits::offer, fresh.rest()));
            procedure.step("Change the roles' passwords on the primary, and wait until every member has replayed the change", () -> changeRoles(fresh));
        }
        procedure.step("Make the agents use the new passwords", () -> distribute(edits::switchOver, fresh.rest()));
        procedure.step("Remove the old passwords", () -> finish(edits));
        AgentConfig config = directory.config(nodes.get(0));
        procedure.followUp("Update the clients that log in as " + config.postgresql().authentication().superuser().username() + " or "
                + config.postgresql().authentication().replication().username() + " with a password, such as backup tools and other standbys.");
        if (deployment.cluster().view().config().document().get(SiteChange.OTHER_SITE) != null) {
            procedure.note("The standby site keeps the old passwords in its files, and stops streaming at its next connection until it has the new ones.");
            procedure.followUp("Give the standby site the new passwords now. Run here, with the directory of that site and a --node for each of its nodes:"
                    + " matriarch setup --standby-of " + directory.path() + " --dir DIRECTORY --force --send --node ... Then run on each of them:"
                    + " systemctl reload matriarch");
        }
        procedure.followUp("Update the clients of the REST API: console logins, and ctl.authentication on other hosts.");
        procedure.followUp("The new passwords are in " + nodes.get(0).file() + ". Earlier backups contain the roles' old passwords.");
        return procedure;
    }

    private void requireHealthy(Procedure procedure) {
        ClusterView view = deployment.cluster().view();
        if (view.config().document().get("standby_cluster") != null) {
            throw new CtlError("this is a standby cluster, whose roles are replicated from another site and cannot be changed here");
        }
        for (ClusterNode node : nodes) {
            Optional<String> state = view.member(node.member()).map(member -> member.record().state());
            if (!state.equals(Optional.of("running"))) {
                throw new CtlError(node.name() + state.map(said -> " reports the state '" + said + "'").orElse(" is not in the member list")
                        + ", and would miss the new passwords. Repeat the command when it is running. See: matriarch explain"
                        + (state.isPresent() ? " " + node.name() : ""));
            }
        }
        for (var name : view.members().keySet()) {
            if (nodes.stream().noneMatch(node -> node.member().equals(name))) {
                throw new CtlError("the member " + name + " is not a Raft peer with files in " + directory.path() + ", and would be locked out. If it was"
                        + " just removed, wait until matriarch list no longer shows it");
            }
        }
        view.members().values().forEach(member -> ApplyDelay.of(member).ifPresent(delay -> procedure.note(delay.text()
                + ", and accepts the new passwords only after that time. If the command stops waiting, repeat it then."
                + " Both passwords stay in the agents' files meanwhile.")));
        deployment.requireLogin(deployment.primary());
        for (ClusterNode node : nodes) {
            if (deployment.hosts().query(node, REQUIRE_FILE_ONLY).isEmpty()) {
                procedure.note("On " + node.name() + ", no password may be set in conf.d or in the agent's environment.");
            }
        }
    }

    /** Waits for each agent to accept a reload request with the new password. An agent that cannot hold two passwords never does. */
    private void distribute(UnaryOperator<YamlEdit> change, Secret restPassword) {
        nodes.forEach(node -> deployment.editCopy(node, change));
        for (ClusterNode node : nodes) {
            install(node, change, "set all password, next_password and previous_password keys as in " + directory.file(node));
            deployment.waiting().until("The agent must be of this version or newer. " + Deployment.logAdvice(node), () ->
                    accepts(node, restPassword) ? Optional.empty() : Waiting.pending(node.name() + " does not accept the new password"));
        }
    }

    private void install(ClusterNode node, UnaryOperator<YamlEdit> change, String instruction) {
        deployment.hosts().edit(node, change, instruction);
        deployment.hosts().run(node, node.reloadCommand());
    }

    private boolean accepts(ClusterNode node, Secret password) {
        AgentConfig config = directory.config(node);
        return deployment.cluster().reload(config.restapi().connectAddress(), config.restapi().authentication().orElseThrow().withOnly(password));
    }

    /** The change is repeated after a failover, which may have lost it. */
    private void changeRoles(Passwords fresh) {
        String[] changedOn = {""};
        deployment.waiting().until("See matriarch list", () -> {
            ClusterNode primary = deployment.primary();
            if (!changedOn[0].equals(primary.name())) {
                deployment.sql(primary, "postgres", RoleSql.setPasswords(directory.config(primary).postgresql().authentication(), fresh));
                changedOn[0] = primary.name();
            }
            for (ClusterNode node : nodes) {
                AgentConfig config = directory.config(node);
                Credentials login = config.postgresql().authentication().superuser().withOnly(fresh.superuser());
                try {
                    deployment.cluster().sql(config.postgresql().connectAddress(), login, "postgres", "SELECT 1");
                } catch (CtlError e) {
                    return Waiting.pending(e.getMessage() + deployment.cluster().view().member(node.member()).map(ApplyDelay::suffix).orElse(""));
                }
            }
            return Optional.empty();
        });
    }

    private void finish(PasswordEdits edits) {
        for (ClusterNode node : nodes) {
            install(node, edits::finish, "delete all previous_password keys");
            Optional<Secret> old = directory.config(node).restapi().authentication().flatMap(Credentials::alternate);
            deployment.waiting().until(Deployment.logAdvice(node), () -> old.filter(password -> accepts(node, password))
                    .flatMap(password -> Waiting.pending(node.name() + " still accepts the old password")));
        }
        nodes.forEach(node -> deployment.editCopy(node, edits::finish));
    }
}
