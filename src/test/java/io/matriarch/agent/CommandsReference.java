package io.matriarch.agent;

import io.matriarch.architecture.MarkdownPage;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates commands.md from the help texts. It reads the parser's model, so no terminal has an influence. */
public final class CommandsReference {

    private final MarkdownPage page = new MarkdownPage("Commands");

    private CommandsReference() {
    }

    public static String text() {
        return new CommandsReference().render(Main.commandLine("").getCommandSpec());
    }

    private String render(CommandSpec root) {
        page.block("""
                This page lists every command with its options. Each command also accepts `-h` and `--help`.
                `CLUSTER_NAME` is the `scope` in the configuration.
                For JSON output and exit codes, see [Use the commands in scripts](scripts.md).""");
        command(root);
        page.block("## matriarch etcd");
        page.block("Run a server with [etcd's API](etcd.md). Each flag is shown with its default.");
        fence(EtcdCommand.usage());
        return page.text();
    }

    private void command(CommandSpec command) {
        UsageMessageSpec usage = command.usageMessage();
        page.block("## " + command.qualifiedName());
        prose(usage.description());
        fence(synopsis(command));
        arguments(command);
        if (!usage.exitCodeList().isEmpty()) {
            page.table("Exit code", "Meaning");
            usage.exitCodeList().forEach((code, meaning) -> page.row(code, cell(meaning)));
        }
        if (usage.footer().length > 0) {
            fence(expand(usage.footer()).strip());
        }
        List<CommandSpec> children = command.subcommands().values().stream().distinct().map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden()).sorted(Comparator.comparing(CommandSpec::name))
                .toList();
        if (!children.isEmpty()) {
            page.table("Command", "Purpose");
        }
        for (CommandSpec child : children) {
            String firstSentence = cell(child.usageMessage().description()).replaceFirst("\\. .*", ".");
            page.row("[`" + child.name() + "`](#" + child.qualifiedName("-") + ")", firstSentence);
        }
        if (command.parent() == null) {
            page.row("[`etcd`](#matriarch-etcd)", "Run a server with etcd's API.");
        }
        children.forEach(this::command);
    }

    private static String synopsis(CommandSpec command) {
        StringBuilder line = new StringBuilder(command.qualifiedName() + " [OPTIONS]");
        for (OptionSpec option : command.options()) {
            if (option.required() && option.group() == null) {
                line.append(' ').append(option.longestName()).append(value(option));
            }
        }
        for (ArgSpec argument : command.positionalParameters()) {
            String label = argument.paramLabel() + (argument.type() == List.class ? "..." : "");
            line.append(' ').append(argument.arity().min() == 0 ? "[" + label + "]" : label);
        }
        return line + (command.subcommands().isEmpty() ? "" : " [COMMAND]");
    }

    private void arguments(CommandSpec command) {
        List<OptionSpec> options = command.options().stream().filter(option -> !option.hidden() && !option.usageHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName)).toList();
        List<? extends ArgSpec> described = command.positionalParameters().stream()
                .filter(argument -> argument.description().length > 0).toList();
        if (!options.isEmpty() || !described.isEmpty()) {
            page.table("Argument or option", "Meaning");
        }
        for (ArgSpec argument : described) {
            page.row(term(argument.paramLabel()), cell(argument.description()));
        }
        for (OptionSpec option : options) {
            page.row(term(String.join(", ", option.names()) + value(option)), cell(option.description()));
        }
    }

    /** GitHub and MkDocs disagree on a bar within code in a table, so such a term is plain text. */
    private static String term(String term) {
        return term.contains("|") ? MarkdownPage.escape(term) : MarkdownPage.code(term);
    }

    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        return option.arity().min() == 0 ? " [" + option.paramLabel() + "]" : " " + option.paramLabel();
    }

    /** A paragraph with indented or aligned lines keeps its layout. */
    private void prose(String... lines) {
        for (String paragraph : expand(lines).split("\n\n", -1)) {
            if (paragraph.contains("  ")) {
                fence(paragraph);
            } else {
                page.block(MarkdownPage.escape(paragraph.replace('\n', ' ')));
            }
        }
    }

    private void fence(String text) {
        page.block("```text\n" + text.stripTrailing() + "\n```");
    }

    private static String cell(String... lines) {
        return MarkdownPage.escape(expand(lines).replaceAll("\\s+", " ").strip());
    }

    private static String expand(String... lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%");
    }
}
