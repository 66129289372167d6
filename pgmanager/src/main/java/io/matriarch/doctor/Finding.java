package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import java.util.Optional;

/**
 * Something that is wrong, or will be.
 *
 * @param member  where; empty when it is about the cluster
 * @param meaning one sentence with the figures
 * @param fix     what to run, or to change
 */
public record Finding(Check check, Severity severity, Optional<MemberName> member, String meaning, Remedy fix) {

    /** Creates a finding whose remedy has no command. */
    public Finding(Check check, Severity severity, Optional<MemberName> member, String meaning, String remedy) {
        this(check, severity, member, meaning, Remedy.of(remedy));
    }

    /** Returns the fix as one line. */
    public String remedy() {
        return fix.text();
    }
}
