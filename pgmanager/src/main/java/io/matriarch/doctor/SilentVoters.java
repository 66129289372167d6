package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import io.matriarch.doctor.AgentFacts.Certificate;
import java.time.Instant;
import java.util.Optional;

/** The faults of a host that look like a fault of the network to the other Raft peers. */
@Internal
public final class SilentVoters {

    /** The peer stops soon below it. */
    private static final long FOR_RAFT = 64 * Words.MIB;

    private SilentVoters() {
    }

    /** Checks whether a finding is about a full disk of the Raft log, or an expired certificate. */
    public static boolean mayBeCausedBy(Finding finding) {
        return finding.check() == Check.RAFT_SPACE || ExpiredCertificates.isReportedBy(finding);
    }

    /** Reports a disk of the Raft log that is nearly full. Without a member, it is on the command's host. */
    public static Optional<Finding> disk(Optional<MemberName> member, String path, long free) {
        if (free >= FOR_RAFT) {
            return Optional.empty();
        }
        return Optional.of(new Finding(Check.RAFT_SPACE, Severity.CRITICAL, member, "The disk of the Raft log"
                + where(member) + " has " + Words.bytes(free) + " of free space, and the Raft peer stops when the disk"
                + " is full.",
                new Remedy("Free space on that disk", Optional.of("df -h " + Words.shell(path)), member)));
    }

    /** Reports a certificate that has expired. Without a member, it is on the command's host. */
    public static Optional<Finding> expired(Optional<MemberName> member, Certificate certificate, Instant now) {
        if (!Instant.ofEpochSecond(certificate.ends()).isBefore(now)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(Check.CERT_END, Severity.CRITICAL, member, "The certificate of "
                + certificate.of() + where(member) + " has expired.", ExpiredCertificates.remedy(certificate.file())));
    }

    private static String where(Optional<MemberName> member) {
        return member.isEmpty() ? " on this host" : "";
    }
}
