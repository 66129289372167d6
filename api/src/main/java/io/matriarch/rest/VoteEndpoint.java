package io.matriarch.rest;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.Dcs;
import io.matriarch.ha.OperatorIntent.CutRequest;
import io.matriarch.loop.AgentControl;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The vote of this member. No setting of the API may keep a cluster without a primary, so one who would not be let in is heard
 * as well, but only when the store shows that the holder of a new lock waits for this very vote: then nothing happens that
 * would not happen anyway.
 */
final class VoteEndpoint {

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    /** The cut of a starved member takes several slow rounds. It ends before the connection counts as idle. */
    private static final Duration LONGEST_CUT = Duration.ofSeconds(25);
    /** This is the only body that is parsed for a client without credentials. */
    private static final int BODY_LIMIT = 8 * 1024;

    private final AccessRules access;
    private final Dcs dcs;
    private final AgentControl control;

    VoteEndpoint(AccessRules access, Dcs dcs, AgentControl control) {
        this.access = access;
        this.dcs = dcs;
        this.control = control;
    }

    /** Cuts this member from every earlier holder of the lock and answers with what it has then. */
    Reply cut(Request request) throws Refusal {
        Optional<Refusal> stranger = access.refusal(request);
        Optional<CutRequest> question = question(request.body().optional(BODY_LIMIT));
        if (stranger.isPresent() && question.filter(this::isDue).isEmpty()) {
            throw stranger.get();
        }
        if (question.isEmpty()) {
            return Reply.text(400, "epoch and leader are needed");
        }
        AgentControl.CutReply reply = control.cut(question.get(), LONGEST_CUT);
        if (reply.vote().isEmpty()) {
            return Reply.text(409, reply.refusal());
        }
        Map<String, Object> vote = new LinkedHashMap<>();
        vote.put("epoch", reply.vote().get().epoch().value());
        vote.put("timeline", reply.vote().get().timeline().value());
        vote.put("lsn", reply.vote().get().position().value());
        return Reply.json(200, vote);
    }

    private static Optional<CutRequest> question(Map<String, Object> body) {
        return body.get("epoch") instanceof Number epoch && epoch.longValue() > 0
                && body.get("leader") instanceof String leader && !leader.isBlank() && leader.indexOf('/') < 0
                ? Optional.of(new CutRequest(new Revision(epoch.longValue()), new MemberName(leader))) : Optional.empty();
    }

    /** Whether the asker holds that lock and does not lead by the sync key yet. Without such a key nobody asks for votes. */
    private boolean isDue(CutRequest question) {
        return dcs.view(Duration.ZERO, PATIENCE)
                .filter(view -> view.leader().filter(l -> l.epoch().equals(question.epoch()) && l.holder().equals(question.asker())).isPresent())
                .filter(view -> view.sync().filter(key -> !key.leader().equals(Optional.of(question.asker()))).isPresent()).isPresent();
    }
}
