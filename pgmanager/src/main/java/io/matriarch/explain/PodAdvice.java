package io.matriarch.explain;

import io.matriarch.cluster.MemberName;
import io.matriarch.doctor.Failure;
import io.matriarch.doctor.KnownCause;
import io.matriarch.doctor.Remedy;
import io.matriarch.doctor.Remedy.OfPod;
import io.matriarch.platform.Pod;
import io.matriarch.platform.Pod.Chore;
import java.util.Optional;

/** Replaces the steps that need a host's service manager, log or files. */
final class PodAdvice {

    private PodAdvice() {
    }

    static Advice fit(Advice step, Observations seen) {
        Optional<Pod> pod = seen.survey().pod();
        if (pod.isEmpty()) {
            return step;
        }
        Optional<MemberName> member = step.finding().flatMap(found -> found.fix().node()).or(step::member);
        Optional<OfPod> other = replacement(step, seen);
        if (other.isEmpty()) {
            return step;
        }
        Chore chore = other.get().chore();
        return new Advice(step.kind(), step.member(), pod.get().command(chore, member.map(MemberName::value)),
                Optional.empty(), step.finding(), Optional.of(chore.explain(other.get().step())));
    }

    private static Optional<OfPod> replacement(Advice step, Observations seen) {
        String name = step.member().map(MemberName::value).orElse("");
        String prefix = name.isEmpty() ? "" : name + ": ";
        return switch (step.kind()) {
            case START_AGENT -> Optional.of(new OfPod(Chore.LOOK_AT_POD, prefix + Remedy.SILENT_POD));
            case ADD_MEMBER ->
                    Optional.of(new OfPod(Chore.CHANGE_MEMBERS, "an automatic failover needs three members"));
            case REMOVE_NOFAILOVER ->
                    Optional.of(new OfPod(Chore.CHANGE_VALUES, "let " + name + " lead: remove its tag nofailover"));
            case REMEDY -> step.finding().flatMap(found -> found.fix().ofPod())
                    .map(fix -> new OfPod(fix.chore(), prefix + fix.step()));
            case READ_LOG -> correction(step.member().orElseThrow(), seen);
            default -> Optional.empty();
        };
    }

    private static Optional<OfPod> correction(MemberName name, Observations seen) {
        Optional<KnownCause> cause = seen.status(name).flatMap(MemberStatus::failure).flatMap(Failure::known);
        String correct = "correct that error on " + name + ": ";
        if (cause.isEmpty()) {
            return Optional.of(new OfPod(Chore.READ_LOG, "look for the cause in the agent's log on " + name));
        }
        Optional<OfPod> cure = cause.get().cureInPod();
        if (cure.isPresent()) {
            return Optional.of(new OfPod(cure.get().chore(), correct + cure.get().step()));
        }
        return cause.get().command(seen.cluster(), name).isPresent() ? Optional.empty()
                : Optional.of(new OfPod(Chore.READ_LOG, correct + cause.get().cure()));
    }
}
