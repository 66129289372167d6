package io.matriarch.tools.report;

import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import io.matriarch.platform.Pod;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlContext;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.deploy.hosts.HostShell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code report}: writes one archive for a bug report. */
@Internal
@Command(name = "report", description = "Write an archive for a bug report, with secrets masked.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --ssh 10.0.0.12,10.0.0.13")
public final class ReportCommand implements Runnable {

    private static final DateTimeFormatter FILE_NAME =
            DateTimeFormatter.ofPattern("'matriarch-report-'uuuuMMdd-HHmmss'.zip'", Locale.ROOT);
    private static final Duration WITHOUT_STORE = Duration.ofSeconds(10);

    /** Creates the command line that runs another command. */
    @FunctionalInterface
    public interface Commands {
        CommandLine create(CtlContext context, String... arguments);
    }

    private final Invocation root;
    private final Commands commands;

    @Spec
    private CommandSpec spec;

    @Option(names = {"-o", "--output"}, paramLabel = "FILE",
            description = "The ZIP file to create. Default: matriarch-report-DATE-TIME.zip")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--postgres-logs", description = "Add the end of the PostgreSQL log, which can hold user data.")
    private boolean postgresLogs;

    @Option(names = "--ssh", paramLabel = "HOST", split = ",",
            description = "Also collect the configurations and logs of these nodes, over SSH.")
    private List<String> hosts = new ArrayList<>();

    @Mixin
    private final HostShell ssh = new HostShell();

    public ReportCommand(Invocation root, Commands commands) {
        this.root = root;
        this.commands = commands;
    }

    @Override
    public void run() {
        Terminal terminal = root.context().terminal();
        Map<String, UnaryOperator<String>> shells = new LinkedHashMap<>();
        shells.put("local", HostShell::local);
        hosts.forEach(host -> shells.put(host, ssh.on(host, terminal)));
        Path file = output.orElse(Path.of(FILE_NAME.format(LocalDateTime.now(root.context().clock()))));
        Report report = new Report(postgresLogs);
        Map<String, String> contents;
        try {
            // A bad path fails at once, and an interrupted collection leaves no empty archive.
            create(file).close();
            Files.delete(file);
            collect(report, shells);
            contents = report.contents();
            write(file, contents);
        } catch (FileAlreadyExistsException e) {
            throw new CtlError(file + " already exists. Name another file with --output");
        } catch (IOException e) {
            throw new CtlError("cannot write " + file + " (" + e + "). Name another file with --output");
        }
        report.missing().forEach((part, reason) -> terminal.line("Not collected: " + part + ": " + reason));
        terminal.line("Wrote " + file + " with " + contents.size() + " files. Read them before you share it.");
        terminal.result().put("archive", file.toAbsolutePath()).put("files", contents.keySet())
                .put("missing", report.missing());
    }

    private static void write(Path file, Map<String, String> contents) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(create(file))) {
            for (Map.Entry<String, String> entry : contents.entrySet()) {
                zip.putNextEntry(new ZipEntry("matriarch-report/" + entry.getKey()));
                zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static OutputStream create(Path file) throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
    }

    private void collect(Report report, Map<String, UnaryOperator<String>> shells) {
        CommandTimeout timeout = root.context().timeout();
        Duration withoutStore = timeout.orElse(WITHOUT_STORE);
        Duration limit = timeout.set(timeout.limit().toSeconds() + "s"); // also where a command would wait less
        timeout.hideProgress();
        root.context().terminal().line("Collecting. This can take a few minutes if members do not respond.");
        report.masking().learn(root.context().environment());
        report.addText("version.txt", String.join(" ", spec.root().version()) + "\nJava " + Runtime.version()
                + "\nCollected at " + root.context().clock().instant() + "\n");
        List<String> rootOptions = new ArrayList<>();
        for (OptionSpec option : spec.root().commandLine().getParseResult().matchedOptions()) {
            rootOptions.add(option.longestName());
            if (option.arity().max() > 0) {
                rootOptions.add(option.stringValues().get(option.stringValues().size() - 1));
            }
        }
        new ClusterParts(root, commands, rootOptions).collect(report, withoutStore);
        Path config = root.file().orElse(Instance.PLAIN.agentFile()).toAbsolutePath().normalize();
        shells.forEach((node, shell) -> new NodeParts(report, node, shell, limit).collect(config));
        if (hosts.isEmpty()) {
            report.miss("other nodes' files", Pod.local().isPresent() ? "run this command in each pod"
                    : "add --ssh HOST,HOST, or run this command there");
        }
    }
}
