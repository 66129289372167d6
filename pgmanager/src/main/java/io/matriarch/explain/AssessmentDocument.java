package io.matriarch.explain;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import io.matriarch.ha.Succession;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The JSON value that {@code matriarch explain --format json} prints. A field whose value is unknown or does not apply is null. */
@Internal
public final class AssessmentDocument {

    private static final double MILLIS = 1000.0;

    private AssessmentDocument() {
    }

    public static Map<String, Object> of(Assessment state) {
        Messages messages = new Messages(state, Instant::toString);
        return object("cluster", state.cluster(), "time", state.at().toString(), "situation", id(state.situation()), "writes", statement(state.writes()),
                "summary", messages.headline(true), "leader", name(state.leader()), "since", state.since().map(Instant::toString).orElse(null),
                "paused", state.pause().isPresent(),
                "faults", state.faults().stream().map(fault -> object("kind", id(fault.kind()), "member", name(fault.member()),
                        "check", fault.finding().map(finding -> finding.check().id()).orElse(null), "text", messages.fault(fault))).toList(),
                "advice", state.advice().stream().map(step -> object("kind", id(step.kind()), "member", name(step.member()), "text", messages.advice(step),
                        "command", step.command().orElse(null), "host", step.host().orElse(null))).toList(),
                "members", state.members().stream().map(member -> object("name", member.name().value(), "answers", member.answers(), "up", statement(member.up()),
                        "state", member.status().filter(status -> member.answers()).map(MemberStatus::state).orElse(null),
                        "lag_bytes", member.lag().orElse(null), "synchronous", member.synchronous())).toList(),
                "outlook", state.situation().hasPrimary() || state.situation() == Assessment.Situation.NO_LEADER ? outlook(state.outlook()) : null,
                "last_change", state.lastChange().map(AssessmentDocument::change).orElse(null));
    }

    private static Map<String, Object> outlook(Assessment.Outlook outlook) {
        return object("majority", outlook.majority().word(), "successors", outlook.successors().stream().map(MemberName::value).toList(),
                "seconds", outlook.cost().map(Messages::seconds).orElse(null), "lossless", outlook.cost().map(Succession.Cost::lossless).orElse(null),
                "obstacles", outlook.obstacles().entrySet().stream().map(entry -> object("member", entry.getKey().value(),
                        "kind", id(entry.getValue().kind()), "text", entry.getValue().text())).toList());
    }

    private static Map<String, Object> change(LeaderChange change) {
        return object("from", name(change.from()), "to", change.to().value(), "began", change.began().toString(), "ended", change.ended().toString(),
                "seconds", change.length().toMillis() / MILLIS, "lower_bound", change.lowerBound(), "cause", id(change.cause()), "text", Messages.cause(change),
                "commits_lost", change.loss().lost().word(), "wal_lost_bytes", change.loss().bytes());
    }

    private static Map<String, Object> statement(Assessment.Statement statement) {
        return object("value", statement.value().word(), "source", name(statement.source()), "time", statement.at().toString());
    }

    private static String name(Optional<MemberName> member) {
        return member.map(MemberName::value).orElse(null);
    }

    /** Returns the name of a constant as documents and metrics have it. */
    public static String id(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Map<String, Object> object(Object... pairs) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            object.put((String) pairs[i], pairs[i + 1]);
        }
        return object;
    }
}
