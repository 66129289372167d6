package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.architecture.Sources.SourceFile;
import io.matriarch.config.EventNames;
import io.matriarch.ha.Rule;
import io.matriarch.ha.SlotStep;
import java.util.List;
import java.util.Locale;

/** Generates events.md from the comments of {@link EventNames} and {@link Rule}. */
final class EventsReference {

    private EventsReference() {
    }

    static String text(List<SourceFile> sources) {
        MarkdownPage page = new MarkdownPage("Events");
        page.block("""
                Each member keeps a journal, which [`matriarch events`](diagnosis.md#events) prints. This page lists
                every name that can appear there. Names in upper case come from the agent, and names in lower case
                are actions of operators. The *facts* of an event are its details in `--format json`.""");
        List<DocumentedConstant> events = DocumentedConstant.in(sources, "config/EventNames");
        assertEquals(EventNames.class.getFields().length, events.size(), "each event name needs a doc comment");
        sections(page, "## ", "Event", events);
        page.block("## Why a slot is dropped");
        page.block("A paused cluster keeps slots that are `unlisted` or `redefined`.");
        page.table("`reason`", "The slot is dropped because");
        for (SlotStep.Reason reason : SlotStep.Reason.values()) {
            page.row(MarkdownPage.code(reason.name().toLowerCase(Locale.ROOT)), reason.text());
        }
        page.block("""
                ## Rules

                Each decision of an agent is named after the *rule* that made it. The metric
                `matriarch_decisions_total` counts all decisions. With `log.loggers: {patroni.ha: DEBUG}`, the agent's
                log shows the rule too. *The lock* is the [leader lock](concepts.md#terms).

                A decision becomes an event if it changes something, or explains why a member is not the primary.
                A repeated decision is recorded once in ten minutes, and again after each outage of the primary.

                The agent always records that it kills or stops a server that may accept writes. That event has the
                fact `demotion`, with the value `fence` for a kill or `stop` for a shutdown.""");
        sections(page, "### ", "Rule", DocumentedConstant.ofEach(sources, "ha/Rule", Rule.values()));
        return page.text();
    }

    private static void sections(MarkdownPage page, String level, String kind, List<DocumentedConstant> constants) {
        String section = "";
        for (DocumentedConstant constant : constants) {
            if (!constant.section().equals(section)) {
                section = constant.section();
                page.block(level + section);
                page.table(kind, "Meaning");
            }
            page.row(MarkdownPage.code(constant.name()), constant.text());
        }
    }
}
