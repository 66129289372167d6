package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.doctor.Severity;
import io.matriarch.rest.Diagnosis;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code doctor}: what is wrong in a cluster, or will be, and what to type. */
@Command(name = "doctor", description = "Look for what is wrong in a cluster, or will be, and say what to type. Changes nothing.",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:nothing above a hint", "1:a warning", "2:a critical finding"},
        footer = "%nExample: ${COMMAND-FULL-NAME}")
final class DoctorCommand implements Callable<Integer> {

    /** For the status of members; one that takes longer is no successor now. */
    private static final Duration STATUS = Duration.ofSeconds(2);
    /** Their own looks end before it. */
    static final Duration FACTS = Duration.ofMillis(4200);

    private final MatriarchCommand root;

    @Parameters(index = "0", arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> cluster = Optional.empty();

    @Option(names = {"--format", "-f"}, paramLabel = "FORMAT", converter = OutputFormat.Converter.class, defaultValue = "pretty",
            description = "Output format: pretty, tsv, json, yaml or yml.")
    private OutputFormat format;

    @Mixin
    HelpOption help;

    DoctorCommand(MatriarchCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        try (CtlSession session = CtlSession.open(root, cluster)) {
            Diagnosis diagnosis = examined(session);
            session.terminal().print(new DiagnosisText(session.cluster(), diagnosis).render(format));
            return diagnosis.findings().stream().map(finding -> finding.severity()).min(Severity::compareTo)
                    .map(worst -> worst == Severity.CRITICAL ? 2 : worst == Severity.WARNING ? 1 : 0).orElse(0);
        }
    }

    private Diagnosis examined(CtlSession session) {
        ClusterView view;
        try {
            view = session.store().readLast();
        } catch (CtlError e) {
            return Diagnosis.withoutStore(e.getMessage());
        }
        MemberApi api = session.api();
        MemberAnswers facts = new MemberAnswers(view, api, "doctor");
        MemberAnswers status = new MemberAnswers(view, api, "patroni");
        return Diagnosis.of(session.cluster(), view, status.within(STATUS), facts.within(FACTS), root.context().clock().instant());
    }
}
