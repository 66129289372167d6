package io.matriarch.users;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/** WAL that goes to an archive and comes from it, and what a restore once left in the file. */
final class ArchiveChoices {

    private static final String[] COMMANDS = {
        "test ! -f %1$s/%%f && cp %%p %1$s/%%f",
        "set -e\ntest ! -f %1$s/%%f\ncp %%p %1$s/%%f\n",
        "# to the backup server\nif [ -f \"%1$s/%%f\" ]; then\n  exit 0\nfi\ncp \"%%p\" \"%1$s/%%f.part\" &&\n  mv \"%1$s/%%f.part\" \"%1$s/%%f\"\n",
        "cp \"%%p\" '%1$s/%%f'",
        "d=%1$s; [ $(date +%%%%s) -gt 0 ] && cp %%p \"$d/%%f\"",
        "/bin/sh %1$s/../archive.sh %%p %%f"};

    private ArchiveChoices() {
    }

    static List<Choice> all() {
        return List.of(
                Choice.late("archive", 35, ArchiveChoices::archive),
                Choice.late("left-overs of a restore", 7, (plan, chance) -> {
                    switch (chance.below(4)) {
                        case 0 -> plan.setAll("2026-03-01 04:00:00 UTC", "postgresql", "recovery_conf", "recovery_target_time");
                        case 1 -> plan.setAll("immediate", "postgresql", "recovery_conf", "recovery_target");
                        case 2 -> plan.setAll(chance.pick("1", "current"), "postgresql", "recovery_conf", "recovery_target_timeline");
                        default -> plan.setAll("latest", "postgresql", "recovery_conf", "recovery_target_timeline");
                    }
                    if (chance.percent(60)) {
                        plan.setAll("promote", "postgresql", "recovery_conf", "recovery_target_action");
                    }
                }));
    }

    private static void archive(ClusterPlan plan, Chance chance) {
        if (plan.repository.isPresent()) {
            plan.drawn.remove("archive");
            return;
        }
        Path archive = plan.dir.resolve("archive");
        plan.preparations.add(() -> {
            try {
                Files.createDirectories(archive);
                Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rwxrwxrwx"));
                Files.writeString(plan.dir.resolve("archive.sh"), "cp \"$1\" \"" + archive + "/$2\"\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        String command = chance.pick(COMMANDS).formatted(archive);
        plan.setShared(Typed.plain(chance.pick("on", "true", "'on'")), "postgresql", "parameters", "archive_mode");
        Object typed = command.endsWith("\n") ? Typed.lines(command) : command;
        if (chance.percent(50)) {
            plan.setShared(typed, "postgresql", "parameters", "archive_command");
        } else {
            plan.setAll(typed, "postgresql", "parameters", "archive_command");
        }
        if (chance.percent(60)) {
            plan.setAll("cp " + archive + "/%f %p", "postgresql", chance.pick("recovery_conf", "parameters"), "restore_command");
        }
        plan.checks.add(Check.atEnd("archive", cluster -> arrives(cluster, archive).or(() -> gap(archive))));
        if (Chance.of(plan.seed, "failing archive").percent(50)) {
            plan.drawn.add("failing archive");
            plan.workloads.add(new Workload("failing archive", cluster -> {
                Processes.run(List.of("chmod", "0", archive.toString()));
                cluster.primary().sql().execute("select pg_switch_wal()");
                return () -> Processes.run(List.of("chmod", "777", archive.toString()));
            }));
        }
    }

    /** Every segment number between the first and the last is archived on some timeline. */
    private static Optional<String> gap(Path archive) {
        Await.until(() -> Receiver.gap(archive, "the archive").isEmpty(), Await.PATIENCE);
        return Receiver.gap(archive, "the archive");
    }

    /** Every segment that the primary still has and has done with is there, whole. */
    private static Optional<String> arrives(PlayedCluster cluster, Path archive) {
        cluster.awaitWrites();
        PlayedMember primary = cluster.primary();
        String last = primary.sql().value("select pg_walfile_name(pg_switch_wal())").orElseThrow(() -> new Complaint("archive", "no answer"));
        Path wal = primary.plan().dataDir().resolve("pg_wal");
        // a plain cp shows its file before that is whole
        if (!Await.until(() -> Files.exists(archive.resolve(last)) && !differs(wal.resolve(last), archive.resolve(last)), Await.PATIENCE)) {
            return Optional.of(last + " does not come; PostgreSQL says " + primary.sql().value("select concat('archived ', archived_count,"
                    + " ', last ', last_archived_wal, ', failed ', failed_count) from pg_stat_archiver").orElse("nothing") + ", its command is "
                    + primary.sql().value("show archive_command").orElse("unknown"));
        }
        List<String> wrong = primary.sql().ask("select name from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$' and name <= '" + last
                + "' and substr(name, 1, 8) = '" + last.substring(0, 8) + "' order by name").orElse(List.of()).stream()
                .filter(name -> differs(wal.resolve(name), archive.resolve(name))).toList();
        return wrong.isEmpty() ? Optional.empty() : Optional.of("the archive lacks, or has otherwise than the primary: " + wrong);
    }

    private static boolean differs(Path original, Path copy) {
        try {
            return Files.exists(original) && !(Files.exists(copy) && Files.mismatch(original, copy) == -1) && Files.exists(original);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
