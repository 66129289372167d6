package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.architecture.Sources.SourceFile;
import io.matriarch.doctor.Check;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Generates checks.md from the comments of {@link Check}. */
final class ChecksReference {

    private static final String SEVERITY = "(?:Hint|Warning|Critical)(?:, (?:hint|warning|critical))*";
    private static final Pattern CONDITION = Pattern.compile("(" + SEVERITY + "): (.*?)(?= " + SEVERITY + ": |$)");

    private ChecksReference() {
    }

    static String text(List<SourceFile> sources) {
        MarkdownPage page = new MarkdownPage("Doctor checks");
        page.block("""
                [`matriarch doctor`](diagnosis.md#doctor) runs these checks, and prints a remedy with each finding.
                The ids are stable, so scripts and alerts can use them. A row without an id continues the check above.
                """);
        page.table("Id", "Severity", "Condition");
        List<DocumentedConstant> checks = DocumentedConstant.ofEach(sources, "doctor/Check", Check.values());
        checks.stream().sorted(Comparator.comparing(DocumentedConstant::name)).forEach(check -> rows(page, check));
        return page.text();
    }

    private static void rows(MarkdownPage page, DocumentedConstant check) {
        assertTrue(CONDITION.matcher(check.text()).lookingAt(), check.name() + ": begin the comment with a severity");
        String id = MarkdownPage.code(Check.valueOf(check.name()).id());
        CONDITION.matcher(check.text()).results().forEach(condition -> page.row(condition.start() == 0 ? id : "",
                condition.group(1).toLowerCase(Locale.ROOT), condition.group(2)));
    }
}
