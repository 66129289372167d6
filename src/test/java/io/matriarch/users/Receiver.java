package io.matriarch.users;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@code pg_receivewal} on another machine, which takes the WAL from whoever is primary. */
record Receiver(Path dir, String name, List<String> options) {

    private static final int SEGMENTS_OF_ONE_MEGABYTE = 4096;

    static Receiver of(ClusterPlan plan, String dir, String name, String... options) {
        Receiver receiver = new Receiver(plan.dir.resolve(dir), name, List.of(options));
        plan.preparations.add(() -> Processes.run(List.of("mkdir", "-m", "777", receiver.dir.toString())));
        plan.firstDeeds.add(Deed.of("a receiver called " + name, 0, (cluster, chance) -> receiver.start(cluster)));
        return receiver;
    }

    private void start(PlayedCluster cluster) {
        ClusterPlan plan = cluster.plan();
        String hosts = plan.members.stream().map(m -> m.host).collect(Collectors.joining(","));
        String ports = plan.members.stream().map(m -> Integer.toString(m.postgresPort)).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(plan.binDir.resolve("pg_receivewal").toString(), "-D", dir.toString(),
                "-d", "options='-c default_transaction_read_only=off' target_session_attrs=read-write host=" + hosts + " port=" + ports + " user='" + plan.replication.user() + "'"));
        command.addAll(options);
        cluster.besides(dir.getFileName().toString(), command, Map.of("PGAPPNAME", name, "PGPASSWORD", plan.replication.password()));
        // PostgreSQL shows a question mark for each byte that is not ASCII
        String shown = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.US_ASCII).replace('\ufffd', '?');
        if (!Await.until(() -> cluster.primary().sql().value("select count(*) > 0 from pg_stat_replication r join pg_stat_activity a"
                + " using (pid) where r.application_name = left('" + shown.replace("'", "''") + "', 63) and a.query like 'START_REPLICATION%'")
                .filter("t"::equals).isPresent(), Await.PATIENCE)) {
            cluster.complain("receiver", name + " does not stream; it says: " + cluster.last(dir.getFileName() + ".log"));
        }
    }

    /** The first segment that it never got though it has later ones. */
    Optional<String> gap() {
        return gap(dir, name);
    }

    static Optional<String> gap(Path dir, String name) {
        TreeSet<Long> segments = new TreeSet<>();
        try (Stream<Path> files = Files.list(dir)) {
            files.map(file -> file.getFileName().toString()).filter(file -> file.matches("[0-9A-F]{24}.*")).forEach(file -> segments.add(
                    Long.parseLong(file.substring(8, 16), 16) * SEGMENTS_OF_ONE_MEGABYTE + Long.parseLong(file.substring(16, 24), 16)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return segments.stream().filter(segment -> segment < segments.last() && !segments.contains(segment + 1)).findFirst()
                .map(segment -> name + " has no segment after number " + segment + ", but has " + segments.last());
    }
}
