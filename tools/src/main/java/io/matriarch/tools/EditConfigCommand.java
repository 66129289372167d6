package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.DynamicCheck;
import io.matriarch.dcs.ConfigRefusal;
import io.matriarch.dcs.WriteResult;
import io.matriarch.doctor.MemberFacts;
import io.matriarch.rest.ConfigChange;
import io.matriarch.rest.ConfigHazards;
import io.matriarch.rest.ConfigPlan;
import io.matriarch.rest.Plan;
import io.matriarch.tools.backup.BackupExpiry;
import io.matriarch.tools.cli.ConfigEdits;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.PlanOption;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.cli.YamlText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code edit-config}: changes the dynamic configuration, unless somebody else did meanwhile. */
@Command(name = "edit-config", description = "Edit the dynamic configuration of a cluster.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --set synchronous_mode=quorum")
final class EditConfigCommand extends ClusterCommand implements Callable<Integer> {

    private static final String STANDARD_INPUT = "-";
    private static final String REFUSAL = "Nothing was changed: ";

    @Option(names = {"-q", "--quiet"}, description = "Do not show changes.")
    private boolean quiet;

    @Option(names = {"-s", "--set"}, paramLabel = "KEY=VALUE", description = "Set a value; may be repeated.")
    private List<String> settings = List.of();

    @Option(names = {"-p", "--pg"}, paramLabel = "KEY=VALUE",
            description = "Set a server parameter: short for -s postgresql.parameters.KEY=VALUE.")
    private List<String> parameters = List.of();

    @Option(names = "--apply", paramLabel = "FILE", description = "Merge a YAML file, - for standard input.")
    private Optional<String> apply;

    @Option(names = "--replace", paramLabel = "FILE", description = "Replace the whole configuration with a YAML file, - for standard input.")
    private Optional<String> replace;

    @Option(names = "--force", description = "Do not prompt.")
    private boolean force;

    /** For the Helm chart, whose Job has nobody who reads a warning. */
    @Option(names = "--refuse-hazards", hidden = true)
    private boolean refusesHazards;

    @ArgGroup(exclusive = false)
    private PlanOption plan;

    EditConfigCommand(Invocation root) {
        super(root);
    }

    @Override
    public Integer call() {
        try (CtlSession session = openSession()) {
            if (plan != null) {
                return plan.show(root, session, ground -> {
                    Map<String, Object> after = changed(session.terminal(), present(session, ground.view().config()).document());
                    Map<MemberName, MemberFacts> facts = OverriddenChanges.ask(session, ground.view(), after);
                    Plan planned = OverriddenChanges.addTo(ConfigPlan.of(ground, after, REFUSAL, facts), session,
                            ground.view(), after, facts);
                    return BackupExpiry.remarked(planned, ground.view(), after, ground.now());
                }, p -> PlanOption.FORCE);
            }
            edit(session, session.store().read());
            return 0;
        }
    }

    private static DynamicConfig present(CtlSession session, DynamicConfig config) {
        if (!config.isPresent()) {
            throw new CtlError("The config key does not exist in the cluster " + session.cluster());
        }
        return config;
    }

    private void edit(CtlSession session, ClusterView view) {
        DynamicConfig config = present(session, view.config());
        Terminal terminal = session.terminal();
        Map<String, Object> changed = changed(terminal, config.document());
        String before = YamlText.block(config.document());
        String after = YamlText.block(changed);
        session.result().put("changed", false);
        if (before.equals(after)) {
            if (!quiet) {
                terminal.line("Not changed");
            }
            return;
        }
        if (!quiet) {
            UnifiedDiff.of(before, after).forEach(terminal::line);
        }
        List<String> broken = DynamicCheck.broken(config.document(), changed);
        if (!broken.isEmpty()) {
            throw new CtlError(REFUSAL + String.join("; ", broken));
        }
        List<String> known = remarks(config.document());
        remarks(changed).stream().filter(remark -> !known.contains(remark)).forEach(terminal::warning);
        BackupExpiry.ofChange(view, changed, root.context().clock().instant()).ifPresent(terminal::warning);
        Map<MemberName, MemberFacts> facts = OverriddenChanges.ask(session, view, changed);
        List<String> hazards = ConfigHazards.of(view, changed, facts);
        if (refusesHazards && !hazards.isEmpty()) {
            throw new UsageError(REFUSAL + String.join(" ", hazards));
        }
        hazards.forEach(terminal::warning);
        boolean inputUsed = apply.or(() -> replace).filter(STANDARD_INPUT::equals).isPresent()
                || replace.filter(STANDARD_INPUT::equals).isPresent();
        if (inputUsed && !force) {
            terminal.line("Use --force option to apply changes");
            session.result().fail(REFUSAL + "reading standard input needs --force");
        } else if (force || terminal.confirm("Apply these changes?")) {
            write(session, config, changed);
            OverriddenChanges.remarks(session, view, changed, facts).forEach(terminal::warning);
        } else {
            session.result().fail(REFUSAL + "the prompt was not confirmed");
        }
    }

    /** Patroni's own command says nothing of Patroni's keys. */
    private List<String> remarks(Map<String, Object> document) {
        Map<String, Object> backup = Collections.singletonMap(BackupSettings.KEY, document.get(BackupSettings.KEY));
        return DynamicCheck.remarks(root.isPatronictl() ? backup : document);
    }

    private static void write(CtlSession session, DynamicConfig config, Map<String, Object> changed) {
        WriteResult result = session.store().writeConfig(changed, config.modified());
        Optional<ConfigRefusal> refusal = ConfigRefusal.in(result);
        if (refusal.isPresent()) {
            throw new CtlError(REFUSAL + refusal.get().message());
        }
        if (result instanceof WriteResult.Rejected) {
            throw new CtlError("Config modification aborted due to concurrent changes");
        }
        if (result instanceof WriteResult.Unknown unknown) {
            session.result().put("changed", null);
            throw new CtlError("it is not known whether the change was stored (" + unknown.why()
                    + "); check with show-config");
        }
        session.terminal().line("Configuration changed");
        ConfigChange change = ConfigChange.of(config.document(), changed, true);
        session.result().put("changed", true).put("changes", change.changes());
        session.note(change.action(), change.text(true), Map.of("changes", change.changes()));
    }

    private Map<String, Object> changed(Terminal terminal, Map<String, Object> document) {
        if (replace.isEmpty() && apply.isEmpty() && settings.isEmpty() && parameters.isEmpty()) {
            if (plan != null) {
                throw new UsageError("--plan does not open an editor: specify the change with --set, --pg, --apply or --replace.");
            }
            Editor editor = new Editor(root.context().environment());
            return mapping(editor.edit(terminal, YamlText.block(document)), "the edited text");
        }
        Map<String, Object> out = replace.isPresent() ? Map.of() : document;
        for (Optional<String> file : List.of(replace, apply)) {
            if (file.isPresent()) {
                out = ConfigEdits.merge(out, mapping(terminal.content(file.get()), file.get()));
            }
        }
        for (String setting : settings) {
            out = ConfigEdits.set(out, setting);
        }
        for (String parameter : parameters) {
            out = ConfigEdits.set(out, "postgresql.parameters." + parameter.stripLeading());
        }
        return out;
    }

    private static Map<String, Object> mapping(String text, String source) {
        Object parsed = YamlText.parse(text);
        if (!(parsed instanceof Map<?, ?> map)) {
            throw new CtlError(source + " does not contain a mapping");
        }
        return ConfigEdits.map(map);
    }
}
