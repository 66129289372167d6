package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.rest.Plan;
import io.matriarch.rest.PlanGround;
import io.matriarch.rest.StandbyPlan;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.MemberApi;
import io.matriarch.tools.cli.Pause;
import io.matriarch.tools.gate.LongCommand;
import io.matriarch.tools.gate.OperationGate;
import java.io.IOException;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** Makes a cluster follow another one, or stand on its own: the dialogue, the request, the wait. One thread. */
final class StandbyChange {

    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");
    private static final long POLL_MILLIS = 1000;

    private final CtlSession session;
    private final Invocation root;
    private final Optional<Map<String, Object>> source;

    /** @param source what to follow; empty to stand on its own */
    StandbyChange(CtlSession session, Invocation root, Optional<Map<String, Object>> source) {
        this.session = session;
        this.root = root;
        this.source = source;
    }

    /** @throws CtlError when it cannot be, or the operator said no */
    void run(boolean force) {
        try (OperationGate gate = gate()) {
            gate.enter();
            change(force, gate);
        }
    }

    private OperationGate gate() {
        return new OperationGate(session, source.isPresent() ? LongCommand.DEMOTE_CLUSTER : LongCommand.PROMOTE_CLUSTER);
    }

    private void change(boolean force, OperationGate gate) {
        ClusterView view = session.store().read();
        String verb = source.isPresent() ? "demote" : "promote";
        Member leader = leader(view);
        session.terminal().line("Current cluster topology");
        session.printMembers(view);
        if (!force && !session.terminal().confirm("Are you sure you want to " + verb + " " + session.cluster() + " cluster?")) {
            throw new CtlError("Aborted cluster " + noun());
        }
        gate.enter();
        request(leader, verb);
        await(leader, verb);
        session.printMembers(session.store().read());
    }

    /** What {@link #run} would come to. */
    Plan plan(PlanGround ground) {
        gate().check();
        leader(ground.view());
        return StandbyPlan.of(ground, source);
    }

    /** @throws CtlError when nobody leads, or the cluster is what it is to become */
    private Member leader(ClusterView view) {
        Member leader = view.leader().flatMap(l -> view.member(l.holder()))
                .orElseThrow(() -> new CtlError("Cluster has no leader, " + noun() + " is not possible"));
        if (source.isPresent() == leader.record().role().wire().equals("standby_leader")) {
            throw new CtlError("Cluster is already in the required state");
        }
        return leader;
    }

    private String noun() {
        return source.isPresent() ? "demotion" : "promotion";
    }

    private void request(Member leader, String verb) {
        String failed = "Failed to " + verb + " " + session.cluster() + " cluster: ";
        try {
            String url = leader.record().apiUrl().orElseThrow(() -> new IOException("its leader publishes no REST API"));
            MemberApi.Reply reply = session.api().send("PATCH", url, "config",
                    Collections.singletonMap("standby_cluster", source.orElse(null)));
            if (reply.status() != 200) {
                throw new CtlError(failed + "/config PATCH status code=" + reply.status() + ", (" + reply.text() + ")");
            }
        } catch (IOException e) {
            throw new CtlError(failed + e.getMessage());
        }
    }

    private void await(Member before, String verb) {
        String wanted = source.isPresent() ? "standby_leader" : "primary";
        while (true) {
            ClusterView view = session.store().read();
            Optional<Member> leader = view.leader().flatMap(l -> view.member(l.holder()));
            String state = view.member(before.name()).map(m -> m.record().state()).orElse("");
            boolean led = leader.filter(m -> m.record().role().wire().equals(wanted) && m.record().state().equals("running")).isPresent();
            if (led && (source.isEmpty() || state.equals("running"))) {
                session.terminal().line(stamp() + " cluster is successfully " + verb + "d");
                return;
            }
            boolean moved = source.isPresent() && leader.filter(m -> !m.name().equals(before.name())).isPresent();
            session.terminal().line(stamp() + " cluster is unlocked: " + (view.isUnlocked() ? "True" : "False") + ", leader role: "
                    + leader.map(m -> m.record().role().wire()).orElse("None") + ", leader state: "
                    + leader.map(m -> m.record().state()).orElse("None")
                    + (moved && !state.isEmpty() ? ", previous leader state: '" + state + "'" : ""));
            Pause.millis(POLL_MILLIS);
        }
    }

    private String stamp() {
        return LocalDateTime.now(root.context().clock()).format(SECONDS);
    }
}
