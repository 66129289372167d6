package io.matriarch.doctor;

/** Whether the volumes, the tablespaces and the WAL of each member are where they belong. */
final class LayoutChecks {

    private LayoutChecks() {
    }

    static void look(ClusterFacts cluster, Findings found) {
        cluster.each(MemberFacts::disks, (name, disks) -> {
            String member = Words.shell(cluster.cluster()) + " " + Words.shell(name);
            disks.absent().ifPresent(absent -> found.add(Check.DATA_UNUSABLE, Severity.CRITICAL, name,
                    "The member is " + absent.fault() + ".", absent.remedy().on(name)));
            if (!disks.emptyLinks().isEmpty()) {
                found.add(Check.DATA_UNUSABLE, Severity.CRITICAL, name, "The files of the tablespace behind "
                        + String.join(", ", disks.emptyLinks()) + " are missing, so PostgreSQL cannot be started.",
                        Remedy.run("Mount its volume; if the files are lost", "matriarch reinit " + member).on(name));
            }
            if (disks.walLink().isEmpty()) {
                return;
            }
            DiskFacts.WalLink link = disks.walLink().get();
            if (link.note().isPresent()) {
                found.add(Check.WAL_LINK, Severity.WARNING, name, "pg_wal is on the data volume, because a clone could"
                        + " not use " + link.target() + ".", Remedy.run("To accept that, delete " + link.note().get()
                        + ". Otherwise make " + link.target() + " empty and writable, and while the member is a"
                        + " replica run", "matriarch restart " + member).on(name));
            } else {
                found.add(Check.WAL_LINK, Severity.HINT, name, "A clone cannot keep pg_wal in " + link.target()
                        + ", which is a mount point or has a parent directory that the agent cannot write to.",
                        Remedy.of("Stop the agent, move the WAL to a subdirectory, and link pg_wal to it").on(name));
            }
        });
    }
}
