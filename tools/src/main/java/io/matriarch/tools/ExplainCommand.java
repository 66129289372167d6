package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.rest.Diagnosis;
import io.matriarch.rest.Evidence;
import io.matriarch.rest.Explanation;
import io.matriarch.rest.ExplanationOfPast;
import io.matriarch.rest.ExplanationWithoutStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code explain}: whether a cluster works, why, who would lead next, and what to do. */
@Command(name = "explain", description = "Say whether a cluster works, why, who would lead next, and what to do. Works without a majority, too.",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:all is well", "1:it works, and something is to be done", "2:there is no primary"},
        footer = "%nExample: ${COMMAND-FULL-NAME} failover")
final class ExplainCommand implements Callable<Integer> {

    /** A member that takes longer is no successor now. */
    private static final Duration STATUS = Duration.ofSeconds(2);
    /** The holder of a lock that is renewed is alive: on a busy machine, to call it silent would be a false alarm. */
    private static final Duration STATUS_OF_THE_PRIMARY = Duration.ofSeconds(6);
    private static final Logger LOG = LoggerFactory.getLogger(ExplainCommand.class);
    private static final String FAILOVER = "failover";

    private final MatriarchCommand root;

    @Parameters(arity = "0..2", paramLabel = "WHAT", description = {"failover [N]: the last change of the leader, or the one N - 1 before it.",
        "NODE: what that member does, and what keeps it from leading.", "CLUSTER_NAME: another cluster than the 'scope' of the configuration."})
    private List<String> about = List.of();

    @Mixin
    HelpOption help;

    ExplainCommand(MatriarchCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        Optional<String> first = about.stream().findFirst();
        int number = about.size() < 2 ? 1 : number(about.get(1));
        boolean failover = first.filter(FAILOVER::equals).isPresent();
        boolean named = !failover && root.config().scope().isEmpty();
        try (CtlSession session = CtlSession.open(root, named ? first : Optional.empty())) {
            ClusterAccess.Known known;
            try {
                known = session.store().readKnown();
            } catch (CtlError silent) {
                return ofOwnAgent(session, silent);
            }
            Optional<MemberName> member = first.filter(name -> !name.isEmpty() && name.indexOf('/') < 0).map(MemberName::new)
                    .filter(name -> known.view().member(name).isPresent());
            if (failover || named || first.isEmpty() || member.isPresent()) {
                return explain(session, known, failover ? Optional.of(number) : Optional.empty(), failover ? Optional.empty() : member);
            }
        }
        try (CtlSession session = CtlSession.open(root, first)) {
            return explain(session, session.store().readKnown(), Optional.empty(), Optional.empty());
        }
    }

    /** The agent of this node remembers what it has read. */
    private int ofOwnAgent(CtlSession session, CtlError silent) {
        MemberApi api = session.api();
        for (String scheme : List.of("https", "http")) { // the login is not to be sent in clear text where TLS is spoken
            Optional<String> url = root.config().restapi().map(address -> scheme + "://" + address + "/patroni");
            try {
                if (url.isPresent()) {
                    Explanation known = ExplanationWithoutStore.of(session.cluster(), silent.getMessage(), api.send("GET", url.get(), "patroni", Map.of()).text(),
                            api.send("GET", url.get(), "events", Map.of()).text(), root.context().clock().getZone());
                    known.lines().forEach(session.terminal()::line);
                    return known.exitCode();
                }
            } catch (IOException e) {
                LOG.debug("{} does not answer", url, e);
            }
        }
        throw silent;
    }

    private int number(String text) {
        if (!about.get(0).equals(FAILOVER) || !text.matches("[1-9]\\d{0,5}")) {
            throw new UsageError("Only 'failover' has a second word, which is a number from 1 on: '" + text + "'.");
        }
        return Integer.parseInt(text);
    }

    private int explain(CtlSession session, ClusterAccess.Known known, Optional<Integer> failover, Optional<MemberName> member) {
        ClusterView view = known.view();
        MemberApi api = session.api();
        MemberAnswers status = new MemberAnswers(view, api, "patroni");
        List<JournalEvent> events = EventsOfMembers.read(session, view, api, Optional.empty());
        Map<MemberName, String> documents = new TreeMap<>(status.within(STATUS));
        view.leader().map(LeaderLock::holder).filter(holder -> known.current() && !documents.containsKey(holder))
                .ifPresent(holder -> status.of(holder, STATUS_OF_THE_PRIMARY).ifPresent(late -> documents.put(holder, late)));
        Instant now = root.context().clock().instant();
        Evidence seen = Evidence.of(session.cluster(), view, known.current(), documents, events, now, root.context().clock().getZone());
        if (failover.isPresent()) {
            ExplanationOfPast.failover(seen, failover.get()).forEach(session.terminal()::line);
            return 0;
        }
        if (!documents.isEmpty()) { // a full disk or a cut link shows in no status. Asked afterwards, since its looks would delay that
            Map<MemberName, String> facts = new MemberAnswers(view, api, "doctor").within(DoctorCommand.FACTS);
            seen = seen.with(Diagnosis.of(session.cluster(), view, documents, facts, now).findings());
        }
        Explanation told = member.isPresent() ? ExplanationOfPast.member(seen, member.get()) : Explanation.of(seen);
        told.lines().forEach(session.terminal()::line);
        session.store().remark().ifPresent(session.terminal()::line);
        return told.exitCode();
    }
}
