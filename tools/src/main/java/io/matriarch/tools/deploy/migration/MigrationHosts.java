package io.matriarch.tools.deploy.migration;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigDocument;
import io.matriarch.config.ConfigException;
import io.matriarch.config.Credentials;
import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.RaftConfig;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.MountOrder;
import io.matriarch.tools.deploy.hosts.HostNames;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.deploy.migration.HostSurvey.Fact;
import io.matriarch.tools.deploy.migration.MigrationScript.Shell;
import io.matriarch.tools.migrate.Check;
import io.matriarch.tools.migrate.MemberFiles;
import io.matriarch.tools.migrate.Orders;
import io.matriarch.tools.migrate.PatroniUnit;
import io.matriarch.tools.migrate.UnitComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The hosts of {@code migrate --send}. Each host records how far it has come, so a migration can be resumed or rolled
 * back from any member, and without the cluster directory. One thread.
 */
@Internal
public final class MigrationHosts implements Orders {

    private final MigrationScript script;
    private final SendOptions options;
    private final Consumer<String> warn;
    private final HostSurvey here;
    private final Map<String, HostSurvey> reached = new LinkedHashMap<>();
    private final Set<String> unreachable = new TreeSet<>();

    /** Examines this host. Without {@code unit}, Patroni's unit is the one that runs with {@code from}. */
    public MigrationHosts(Terminal terminal, SendOptions options, Path from, Optional<String> unit) {
        this(Shell.of(new ShellHosts(terminal, true, options.login)), terminal::warning, options, from, unit);
    }

    MigrationHosts(Shell shell, Consumer<String> warn, SendOptions options, Path from, Optional<String> unit) {
        Path source = from.toAbsolutePath().normalize();
        String name = unit.orElseGet(
                () -> new MigrationScript(shell, "", source).call(MigrationScript.THIS_HOST, "find_unit").strip());
        if (!name.matches("\\w[\\w@.:\\\\-]*")) {
            throw new UsageError("Invalid value for option '--unit': '" + name + "' is not the name of a unit");
        }
        this.script = new MigrationScript(shell, name.replaceFirst("\\.service$", ""), source);
        this.options = options;
        this.warn = warn;
        this.here = script.survey(MigrationScript.THIS_HOST);
        if (here.has(Fact.PREPARED) && !here.preparedUnit().equals(script.unit())) {
            throw new CtlError("matriarch.service on this host replaces the unit " + here.preparedUnit() + ", not "
                    + script.unit() + ". A second cluster on the same hosts cannot be migrated with --send");
        }
        try {
            if (!Files.isSameFile(source, Path.of(here.source()))) {
                throw new CtlError("the unit " + script.unit() + " uses " + here.source() + ", not " + source
                        + ". Correct --from, or give --unit");
            }
        } catch (IOException e) {
            throw new CtlError("cannot compare --from with " + here.source() + ", which Patroni uses: " + e);
        }
    }

    /** Compares Patroni's unit with the agent's on this host, for a migration without {@code --send}. */
    public static List<Check> compareUnitsHere(PatroniUnit unit, AgentConfig member) {
        UnitComparison units = new UnitComparison(unit, member.postgresql());
        return units.compare(member.name(), ShellHosts.local(units.script(), ""), false).checks();
    }

    public PatroniUnit unit() {
        return new PatroniUnit(script.unit());
    }

    /** Returns the path of the cluster directory. */
    public Path directory() {
        return options.directory();
    }

    /** Returns Patroni's configuration on this host, with its variables. */
    public ConfigDocument patroni() throws ConfigException {
        return here.patroni();
    }

    /** Returns whether the hosts are prepared and their group has formed. */
    public boolean hasBegun() {
        return here.has(Fact.BEGUN);
    }

    /** Returns whether only the last step of a rollback is left. */
    public boolean awaitsRelease() {
        return !here.hostsToRelease().isEmpty();
    }

    /** Returns whether a group may hold the state of a migration, also of one without {@code --send}. */
    public boolean hasGroup() {
        boolean isInUse = here.has(Fact.AGENT) || here.has(Fact.WAITING_PEER) || here.has(Fact.RAFT_DATA);
        return !awaitsRelease() && (here.has(Fact.PREPARED) ? hasBegun() || here.has(Fact.AGENT) : isInUse);
    }

    /** Examines the members, whose hosts are given by name, and changes nothing. */
    public MigrationPreparation examine(Map<String, String> members) throws ConfigException {
        String own = patroni().member().name();
        if (!members.containsKey(own)) {
            throw new CtlError("this host's member " + own + " is not registered; run the command on a member");
        }
        // This host first: then it knows about every host that was changed.
        Map<String, String> ordered = new LinkedHashMap<>(Map.of(own, members.get(own)));
        ordered.putAll(members);
        return new MigrationPreparation(script, options, patroni().patroni(), ordered);
    }

    private void reach(Collection<String> hosts) {
        for (String host : hosts) {
            if (reached.containsKey(host) || unreachable.contains(host)) {
                continue;
            }
            try {
                reached.put(host, script.survey(host));
            } catch (CtlError e) {
                unreachable.add(host);
                warn.accept("WARNING: continuing without " + e.getMessage());
            }
        }
    }

    /** Starts the waiting peers that a reboot or an interruption has left stopped. */
    public void wakePeers() throws ConfigException {
        RaftConfig raft = here.agent().patroni().client().raft()
                .orElseThrow(() -> new CtlError("/etc/matriarch/matriarch.yml has no raft section"));
        reach(Stream.concat(raft.partnerAddrs().stream(), raft.selfAddr().stream()).map(HostPort::host).toList());
        reached.forEach((host, survey) -> {
            if (survey.has(Fact.PREPARED) && !survey.has(Fact.BEGUN)) {
                script.call(host, "record begun");
            }
            boolean hasPeer = survey.has(Fact.AGENT) || survey.has(Fact.WAITING_PEER) || survey.has(Fact.WITNESS);
            if (!hasPeer && survey.has(Fact.RAFT_DATA)) {
                script.call(host, "start_peer");
            }
        });
    }

    /** Refuses outdated files while Patroni runs everywhere. Later, finishing the migration is more urgent. */
    public void requireCurrentFiles() {
        boolean isUntouched = reached.values().stream()
                .allMatch(survey -> survey.has(Fact.PATRONI_RUNS) || survey.has(Fact.WITNESS));
        reached.forEach((host, survey) -> {
            if (survey.has(Fact.SOURCE_CHANGED) && survey.has(Fact.PATRONI_RUNS)) {
                String change = "Patroni's configuration on " + host + " has changed since the agent's was written";
                if (isUntouched) {
                    throw new CtlError(change + ". Run 'migrate rollback --send', then start again");
                }
                warn.accept("WARNING: " + change + ". Make the same change in /etc/matriarch/matriarch.yml");
            }
        });
    }

    @Override
    public void stop(MemberName member, String host, Agent agent) {
        script.call(host, agent == Agent.PATRONI ? "stop_patroni" : "stop_agent");
    }

    @Override
    public void start(MemberName member, String host, Agent agent) {
        script.call(host, agent == Agent.PATRONI ? "start_patroni" : "start_agent");
    }

    /** Returns whether systemd refuses to start Patroni. Where the agent runs, it first makes systemd read the mask. */
    public boolean proveMask(String host) {
        return script.call(host, "prove_mask").strip().equals("masked");
    }

    /** Makes every mask take effect after a migration from etcd v3, which needs no proof. */
    public void completeMasks(Collection<String> memberHosts) {
        for (String host : memberHosts) {
            if (!unreachable.contains(host) && !proveMask(host)) {
                warn.accept("WARNING: on " + host + ", the agent is stopped or " + script.unit() + " is not masked.");
            }
        }
    }

    /** Checks that Patroni can replace the agent on every host, including those that were added later. */
    public List<Check> rollbackChecks(Collection<String> memberHosts, Predicate<String> servesRestApi) {
        reach(memberHosts);
        List<Check> checks = new ArrayList<>();
        for (String host : unreachable) {
            if (servesRestApi.test(host)) {
                checks.add(new Check(Check.Verdict.BAD, "host " + host, "its member runs, but SSH to it fails."
                        + " Check --ssh-user and the keys, or roll back without --send"));
            }
        }
        reached.forEach((host, survey) -> {
            if (survey.has(Fact.AGENT)) {
                checks.add(rollbackCheck("host " + host, survey));
            }
        });
        return checks;
    }

    /** Returns the files of the members that {@link #rollbackChecks} has reached. */
    public List<MemberFiles> memberFiles() throws ConfigException {
        List<MemberFiles> all = new ArrayList<>();
        for (Map.Entry<String, HostSurvey> host : reached.entrySet()) {
            HostSurvey survey = host.getValue();
            if (!survey.isPatroniMember()) {
                continue;
            }
            List<Path> needed = MemberFiles.neededPaths(survey.patroni());
            List<Path> missing = needed.isEmpty() ? needed : script.call(host.getKey(),
                    "missing " + MigrationScript.words(needed)).lines().map(Path::of).toList();
            // The variables were recorded before the migration, and may have been changed since.
            boolean isComplete = survey.variables().keySet().stream()
                    .noneMatch(name -> name.matches("PATRONI_(RESTAPI|CTL).*"));
            all.add(new MemberFiles(survey.source(), survey.patroni(), survey.agent(), isComplete, missing,
                    !survey.has(Fact.PATRONI_REMOVED)));
        }
        return all;
    }

    private Check rollbackCheck(String subject, HostSurvey survey) {
        String cure = ". Set up Patroni there without starting it, or remove the member with 'matriarch node remove'";
        if (!survey.hasPatroniUnit()) {
            return new Check(Check.Verdict.BAD, subject, "has no unit " + script.unit() + cure);
        }
        try {
            AgentConfig patroni = survey.patroni().member();
            AgentConfig agent = survey.agent().member();
            boolean isSameMember = patroni.name().equals(agent.name()) && patroni.scope().equals(agent.scope())
                    && patroni.postgresql().dataDir().equals(agent.postgresql().dataDir());
            if (!isSameMember) {
                return new Check(Check.Verdict.BAD, subject, "name, scope or postgresql.data_dir in " + survey.source()
                        + " differs from the agent's. Correct that file");
            }
            return passwordCheck(subject, survey, patroni.postgresql().authentication(),
                    agent.postgresql().authentication());
        } catch (ConfigException e) {
            return new Check(Check.Verdict.BAD, subject, e.getMessage() + cure);
        }
    }

    private Check passwordCheck(String subject, HostSurvey survey, PostgresqlConfig.Authentication old,
            PostgresqlConfig.Authentication now) {
        Map<String, Boolean> outdated = Map.of("superuser", isOutdated(old.superuser(), now.superuser()),
                "replication", isOutdated(old.replication(), now.replication()),
                "rewind", old.rewind().isPresent() && now.rewind().isPresent()
                        && isOutdated(old.rewind().get(), now.rewind().get()));
        List<String> variables = new ArrayList<>();
        for (String role : outdated.keySet().stream().filter(outdated::get).sorted().toList()) {
            String variable = "PATRONI_" + role.toUpperCase(Locale.ROOT) + "_PASSWORD";
            if (!survey.variables().containsKey(variable)) {
                return new Check(Check.Verdict.BAD, subject, "postgresql.authentication." + role + " in "
                        + survey.source() + " differs from the agent's, so Patroni could not log in. Copy the agent's"
                        + " passwords to it");
            }
            variables.add(variable);
        }
        if (variables.isEmpty()) {
            return new Check(Check.Verdict.OK, subject, "Patroni can start with " + survey.source());
        }
        return new Check(Check.Verdict.NOTICE, subject, "the passwords have changed since the migration. Unless you"
                + " have updated " + String.join(", ", variables) + " for " + script.unit() + ", press Ctrl-C now");
    }

    private static boolean isOutdated(Credentials old, Credentials now) {
        boolean bothHaveOne = old.password().isPresent() && now.password().isPresent();
        return bothHaveOne && !old.password().get().reveal().equals(now.password().get().reveal());
    }

    /** Undoes a preparation whose group was never used, and returns whether there was one. */
    public boolean discardPreparation() {
        if (!here.has(Fact.PREPARED)) {
            return false;
        }
        reach(here.preparedPeers().stream().map(HostPort::host).toList());
        reached.forEach((host, survey) -> {
            if (survey.has(Fact.BEGUN)) {
                throw new CtlError("the migration has begun on " + host + "; run this command there");
            }
        });
        List<String> prepared = reached.keySet().stream().filter(host -> reached.get(host).has(Fact.PREPARED)).toList();
        prepared.forEach(host -> script.call(host, "require_no_agent\nleave_group"));
        forget(prepared);
        return true;
    }

    /** Ends a rollback. This dissolves the group, so this host first records that nothing else is left to do. */
    public void release() {
        reach(here.hostsToRelease());
        boolean ownsGroup = reached.values().stream().anyMatch(survey -> survey.has(Fact.PREPARED));
        script.call(MigrationScript.THIS_HOST,
                "require_no_agent\nrecord release " + MigrationScript.words(reached.keySet()));
        reached.forEach((host, survey) -> script.call(host, "require_no_agent\n"
                + (survey.isPatroniMember() ? "restore_units\n" : "")
                + (ownsGroup ? "leave_group\n" : "")));
        forget(reached.keySet());
        for (String host : unreachable) {
            warn.accept("WARNING: " + host + " is left out. If it returns, stop and disable Matriarch's units there,"
                    + " move " + MountOrder.USUAL_RAFT + " and /var/lib/matriarch-migration aside, and unmask and"
                    + " start " + script.unit() + ".");
        }
    }

    /** This host is last, because its record names the others. */
    private void forget(Collection<String> hosts) {
        hosts.stream().filter(host -> !HostNames.isHere(host)).forEach(host -> script.call(host, "forget"));
        script.call(MigrationScript.THIS_HOST, "forget");
    }
}
