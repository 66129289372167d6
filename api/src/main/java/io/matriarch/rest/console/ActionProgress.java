package io.matriarch.rest.console;

import io.matriarch.cluster.MemberName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The progress of actions, for the pages that have given them. Threads: any. */
final class ActionProgress {

    private static final int KEPT = 50;

    private final Map<String, Progress> all = new LinkedHashMap<>();

    /** How far one action is: what has happened, and what goes on now. */
    static final class Progress {
        private final List<String> lines = new ArrayList<>();
        private Optional<String> present = Optional.empty();
        private String state = "running";

        synchronized void say(String line) {
            present = Optional.empty();
            lines.add(line);
        }

        /** Replaces what went on until now. */
        synchronized void goesOn(String line) {
            present = Optional.of(line);
        }

        synchronized void end(boolean done, String line) {
            say(line);
            state = done ? "done" : "failed";
        }

        synchronized boolean isRunning() {
            return state.equals("running");
        }

        synchronized Map<String, Object> document() {
            List<String> told = new ArrayList<>(lines);
            present.ifPresent(told::add);
            return StateDocument.map("lines", told, "state", state);
        }
    }

    /** Empty while too many are under way. */
    synchronized Optional<Progress> begin(String id) {
        if (all.size() >= KEPT) {
            Optional<String> old = all.entrySet().stream().filter(one -> !one.getValue().isRunning()).map(Map.Entry::getKey).findFirst();
            if (old.isEmpty()) {
                return Optional.empty();
            }
            all.remove(old.get());
        }
        Progress progress = new Progress();
        all.put(id, progress);
        return Optional.of(progress);
    }

    synchronized Optional<Progress> find(String id) {
        return Optional.ofNullable(all.get(id));
    }

    /** Whether an action has come to its end, as far as the cluster shows it. */
    static Optional<String> end(Action action, Snapshot before, Snapshot now) {
        return switch (action.kind()) {
            case SWITCHOVER -> now.seen().leader().filter(name -> now.seen().works() && !before.seen().leader().equals(Optional.of(name)))
                    .map(name -> name + " is the primary.");
            case REINITIALIZE, RESTART -> action.member().filter(name -> isBack(now, name)).map(name -> name + " runs again.");
            case PAUSE, RESUME, CONFIG -> Optional.of("All members take it within " + now.seen().view().config().document().getOrDefault("loop_wait", 10) + " s.");
        };
    }

    private static boolean isBack(Snapshot now, MemberName name) {
        Optional<MemberAnswer> answer = Optional.ofNullable(now.answers().get(name));
        boolean leads = now.seen().view().isLockedBy(name);
        return answer.filter(said -> said.text("state").filter("running"::equals).isPresent() && said.position().isPresent()
                && (leads || said.text("replication_state").isPresent())).isPresent();
    }

    /** What a member does meanwhile. */
    static String present(Action action, Snapshot now) {
        Optional<MemberAnswer> answer = action.member().map(now.answers()::get);
        String state = answer.flatMap(said -> said.text("state")).orElse("does not answer");
        return action.member().map(MemberName::value).orElse("the cluster") + ": " + state + answer.flatMap(MemberAnswer::work)
                .filter(work -> work.get("done") instanceof Number).map(work -> ", " + Math.round(((Number) work.get("done")).doubleValue() * 100) + " % done").orElse("");
    }
}
