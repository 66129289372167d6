package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Takes findings in the order in which checks come to them. */
final class Findings {

    private final List<Finding> all = new ArrayList<>();

    void add(Check check, Severity severity, String meaning, String remedy) {
        all.add(new Finding(check, severity, Optional.empty(), meaning, remedy));
    }

    void add(Check check, Severity severity, MemberName member, String meaning, String remedy) {
        all.add(new Finding(check, severity, Optional.of(member), meaning, remedy));
    }

    void add(Check check, Severity severity, String meaning, Remedy remedy) {
        all.add(new Finding(check, severity, Optional.empty(), meaning, remedy));
    }

    void add(Check check, Severity severity, MemberName member, String meaning, Remedy remedy) {
        all.add(new Finding(check, severity, Optional.of(member), meaning, remedy));
    }

    /** The worst first. */
    List<Finding> sorted() {
        return all.stream().sorted(Comparator.comparing(Finding::severity).thenComparing(Finding::check)).toList();
    }
}
