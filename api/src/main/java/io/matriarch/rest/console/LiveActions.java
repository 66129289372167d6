package io.matriarch.rest.console;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.loop.MemberCalls;
import io.matriarch.rest.Console.Answer;
import io.matriarch.rest.JsonText;
import io.matriarch.rest.Plan;
import io.matriarch.rest.PlanGround;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans what the page asks for and has it carried out: by the member that has to do it, with the login of the user, who sees it come to its end.
 * Each action has a thread for as long as it takes. Threads: any.
 */
final class LiveActions {

    private static final Logger LOG = LoggerFactory.getLogger(LiveActions.class);
    private static final int ID_BYTES = 12;
    private static final Duration ANSWER = Duration.ofMinutes(15);
    private static final Duration FACTS = Duration.ofMillis(4200);
    private static final Duration AFTERWARDS = Duration.ofMinutes(2);
    /** A member that is to be copied anew stops first, which its next answer shows. */
    private static final Duration TO_LEAVE = Duration.ofSeconds(15);
    private static final Duration COPY = Duration.ofDays(3);

    private final MemberName me;
    private final Supplier<Snapshot> snapshot;
    private final MemberCalls calls;
    private final SecureRandom chance = new SecureRandom();
    private final ActionProgress errands = new ActionProgress();

    /** @param snapshot of this moment, or a second ago */
    LiveActions(MemberName me, Supplier<Snapshot> snapshot, MemberCalls calls) {
        this.me = me;
        this.snapshot = snapshot;
        this.calls = calls;
    }

    /** The body of {@code GET /console/plan}. */
    Answer plan(Map<String, String> query) {
        try {
            Action action = Action.parse(query);
            Snapshot now = snapshot.get();
            Plan plan = plan(action, now);
            return answer(200, StateDocument.map("lines", plan.lines(action.command(now.seen().cluster())), "refused", plan.isRefused(),
                    "confirm", action.confirmation(now.seen().view()).map(MemberName::value).orElse(null)));
        } catch (IllegalArgumentException e) {
            return refused(400, e.getMessage());
        }
    }

    private Plan plan(Action action, Snapshot now) {
        Map<MemberName, String> answers = new TreeMap<>();
        now.answers().forEach((name, answer) -> answers.put(name, answer.text()));
        PlanGround ground = PlanGround.of(now.seen().cluster(), now.seen().view(), answers, now.seen().now());
        return action.plan(ground, now.seen().events(), action.kind() == Action.Kind.REINITIALIZE ? facts(now) : Map.of());
    }

    /** Of the one that a copy is taken of, perhaps: they say how large it is. */
    private Map<MemberName, String> facts(Snapshot now) {
        Map<MemberName, String> facts = new TreeMap<>();
        Optional<String> url = now.seen().leader().flatMap(now.seen().view()::member).flatMap(member -> member.record().apiUrl());
        try {
            if (url.isPresent()) {
                facts.put(now.seen().leader().get(), calls.read(url.get(), "/doctor", FACTS).get(FACTS.toMillis(), TimeUnit.MILLISECONDS));
            }
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            LOG.debug("the size of the data is not known", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return facts;
    }

    /** The body of {@code GET /console/action}. */
    Answer progress(Optional<String> id) {
        return id.flatMap(errands::find).map(progress -> answer(200, progress.document()))
                .orElseGet(() -> refused(404, me + " knows no such action: it was given to another agent, or this one was restarted since"));
    }

    /** Begins, unless the name that was typed is not the one that it is about by now. */
    Answer begin(Map<String, Object> fields, String authorization) {
        Action action;
        try {
            action = Action.parse(fields);
        } catch (IllegalArgumentException e) {
            return refused(400, e.getMessage());
        }
        Snapshot now = snapshot.get();
        if (!now.seen().current()) {
            return refused(503, me + " cannot reach a majority of the agents: nothing can be changed from here");
        }
        Optional<MemberName> typed = Optional.ofNullable(fields.get("confirm")).map(String::valueOf).filter(name -> !name.isEmpty() && name.indexOf('/') < 0)
                .map(MemberName::new);
        Optional<MemberName> asked = action.confirmation(now.seen().view());
        if (asked.isPresent() && !asked.equals(typed)) {
            return refused(409, "confirm: type " + asked.get() + ", the member that this is about");
        }
        Plan plan = plan(action, now);
        if (plan.isRefused()) {
            return refused(409, plan.refusal().orElseThrow());
        }
        String id = HexFormat.of().formatHex(bytes());
        Optional<ActionProgress.Progress> progress = errands.begin(id);
        if (progress.isEmpty()) {
            return refused(503, "too many actions are under way");
        }
        Thread thread = new Thread(() -> run(action, now, authorization, progress.get()), "console-action");
        thread.setDaemon(true);
        thread.start();
        return answer(202, Map.of("id", id));
    }

    private byte[] bytes() {
        byte[] bytes = new byte[ID_BYTES];
        chance.nextBytes(bytes);
        return bytes;
    }

    private void run(Action action, Snapshot before, String authorization, ActionProgress.Progress progress) {
        try {
            ClusterView view = before.seen().view();
            Action.Call call = action.call(view);
            MemberName to = call.to().orElse(me);
            String url = view.member(to).map(Member::record).flatMap(Member.MemberRecord::apiUrl).orElseThrow(() -> new IOException(to + " publishes no address"));
            progress.say(action.kind().word() + " was sent to " + to + ".");
            MemberCalls.Answer answer = calls.send(url, call.method(), call.path(), Map.of("Authorization", authorization), JsonText.write(call.body()), ANSWER);
            if (answer.status() < 200 || answer.status() >= 300) {
                progress.end(false, to + " refused it: " + answer.status() + ", " + answer.body().lines().findFirst().orElse(""));
                return;
            }
            if (action.kind().isOfServers()) {
                progress.say(answer.body());
            }
            follow(action, before, progress);
        } catch (IOException e) {
            progress.end(false, "No answer came: " + e.getMessage() + ". Look at the events whether it was done.");
        } catch (RuntimeException e) {
            LOG.warn("an action of the console failed", e);
            progress.end(false, "Failed, see the log of " + me + ".");
        }
    }

    private void follow(Action action, Snapshot before, ActionProgress.Progress progress) {
        long patience = (action.kind() == Action.Kind.REINITIALIZE ? COPY : AFTERWARDS).toNanos();
        long begun = System.nanoTime();
        boolean left = action.kind() != Action.Kind.REINITIALIZE; // a copy has only begun when that is answered
        try {
            while (System.nanoTime() - begun < patience) {
                Snapshot now = snapshot.get();
                Optional<String> end = ActionProgress.end(action, before, now);
                left |= end.isEmpty() || System.nanoTime() - begun > TO_LEAVE.toNanos();
                if (left && end.isPresent()) {
                    progress.end(true, end.get());
                    return;
                }
                progress.goesOn(ActionProgress.present(action, now));
                TimeUnit.SECONDS.sleep(1);
            }
            progress.end(false, "It has not come to its end in time: look at the events.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            progress.end(false, "The agent ends.");
        }
    }

    static Answer refused(int status, String why) {
        return answer(status, Map.of("error", why));
    }

    private static Answer answer(int status, Map<String, Object> document) {
        return new Answer(status, JsonText.write(document));
    }
}
