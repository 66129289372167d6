package io.matriarch.users;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes the cluster back to a moment, and expects every row that was acknowledged before it, and no later one. */
final class FinalRestore {

    private static final String ROWS = "select count(*) || ' ' || md5(string_agg(number::text, ',' order by number))"
            + " from users_rows";
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private FinalRestore() {
    }

    static Optional<String> run(PlayedCluster cluster, Chance chance) {
        command(cluster, "backup", "test");
        cluster.writer().rest();
        cluster.lookAt("lost rows");
        String expected = value(cluster.primary(), ROWS);
        String target = value(cluster.primary(), chance.pick("select clock_timestamp()::text",
                "select pg_current_wal_insert_lsn()", "select 'the end' from pg_create_restore_point('the end')"));
        cluster.writer().goOn();
        cluster.awaitRows(20, "after the target");
        cluster.writer().rest();

        List<String> found = new ArrayList<>();
        if (canReplaceData(cluster)) {
            command(cluster, "restore", "--to", target, "--force");
            command(cluster, "restore", "finish", "--force");
            cluster.awaitWhole();
            cluster.present().forEach(member -> found.add(value(member, ROWS)));
            cluster.lookAt("tablespace");
            command(cluster, "backup", "now");
        } else {
            found.add(rowsOfCopy(cluster, target));
        }
        List<Complaint> complaints = cluster.complaints();
        if (!complaints.isEmpty()) {
            throw complaints.get(0);
        }
        System.out.println("seed " + cluster.plan().seed + " is restored to " + target + " with " + found);
        return found.stream().allMatch(expected::equals) ? Optional.empty()
                : Optional.of("at " + target + " the rows were " + expected + ", but the restore has " + found);
    }

    /** With tablespaces or a linked {@code pg_wal}, the manual asks for a replica that can give up its data. */
    private static boolean canReplaceData(PlayedCluster cluster) {
        ClusterPlan plan = cluster.plan();
        boolean linked = plan.drawn.contains("WAL on its own disk")
                || !value(cluster.primary(), "select count(*) from pg_tablespace").equals("2");
        long needed = plan.strict ? 2 : 1;
        return !linked || cluster.replicas().stream().filter(PlayedMember::mayLead).count() >= needed;
    }

    private static String rowsOfCopy(PlayedCluster cluster, String target) {
        PlayedMember member = cluster.primary();
        String output = command(cluster, "restore", "--to", target, "--beside", "--member", member.name());
        String psql = output.substring(output.indexOf("psql -h ")).lines().findFirst().orElseThrow();
        return run(cluster, member,
                List.of("sh", "-c", "\"$0\"/" + psql + " -XAtc \"$1\"", cluster.plan().binDir.toString(), ROWS));
    }

    private static String value(PlayedMember member, String query) {
        return Await.found(() -> member.sql().value(query), Await.PATIENCE)
                .orElseThrow(() -> new Complaint("restore", member.name() + " does not answer: " + query));
    }

    /** Runs the command line on the primary's machine, and returns its output. */
    static String command(PlayedCluster cluster, String... words) {
        PlayedMember member = cluster.primary();
        List<String> command = new ArrayList<>(
                List.of(PlayedMember.home() + "/bin/matriarch", "-c", member.plan().configFile().toString()));
        command.addAll(List.of(words));
        return run(cluster, member, command);
    }

    private static String run(PlayedCluster cluster, PlayedMember member, List<String> words) {
        List<String> command = new ArrayList<>(member.plan().prefix);
        command.addAll(cluster.plan().prefix);
        command.addAll(words);
        Path log = cluster.plan().dir.resolve("command.log");
        try {
            Process process = new ProcessBuilder(command).directory(cluster.plan().dir.toFile())
                    .redirectErrorStream(true).redirectOutput(log.toFile()).start();
            boolean succeeded = Await.until(() -> !process.isAlive(), PATIENCE) && process.exitValue() == 0;
            process.destroyForcibly();
            if (!succeeded) {
                throw new Complaint("backups", words + " says: " + member.read(log) + cluster.troubles());
            }
            return member.read(log).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
