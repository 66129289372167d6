package io.matriarch.users;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** What a database in use is doing: transactions, reports, slow consumers and a backlog of WAL. */
final class WorkloadChoices {

    static final String BATCH_JOB = "batch job";
    static final String REPORTS = "reports on replicas";

    private static final String SUBTRANSACTIONS = """
            do $$ begin for k in 1..100 loop begin insert into users_work values (k); exception when others then null; end; end loop; end $$""";
    private static final String LOGICAL_CONSUMER = "late logical consumer";
    private static final String PHYSICAL_CONSUMER = "stalled physical consumer";
    private static final int SESSION_TIMEOUT_SECONDS = 60;

    private WorkloadChoices() {
    }

    /** They depend on all other choices, and must be drawn last. */
    static List<Choice> all() {
        return List.of(
                workload("open transaction", 30, plan -> true, cluster -> session(cluster.primary(), "begin", "insert into users_work values (0)")),
                workload(BATCH_JOB, 30, plan -> true, WorkloadChoices::batchJob),
                Choice.late("pending prepared transaction", 20, (plan, chance) -> {
                    plan.parameter("max_prepared_transactions", Typed.plain("10"));
                    plan.workloads.add(new Workload("pending prepared transaction", WorkloadChoices::preparedTransaction));
                }),
                Choice.late(REPORTS, 30, (plan, chance) -> {
                    if (!waitsForReplay(plan)) {
                        plan.parameter("max_standby_streaming_delay", Typed.plain("-1"));
                        plan.workloads.add(new Workload(REPORTS, WorkloadChoices::reports));
                    }
                }),
                Choice.late(LOGICAL_CONSUMER, 25, WorkloadChoices::logicalConsumer),
                workload(PHYSICAL_CONSUMER, 20, plan -> true, cluster -> LaggingConsumer.physical(cluster)::close),
                workload("WAL backlog", 25, WorkloadChoices::usesSlots, WorkloadChoices::walBacklog),
                workload("unlogged table", 25, plan -> true, WorkloadChoices::unloggedTable),
                Choice.late("delayed replica", 10, WorkloadChoices::delayedReplica),
                Choice.late("tablespace", 70, WorkloadChoices::tablespace));
    }

    private static Choice workload(String name, int percent, Predicate<ClusterPlan> possible, Function<PlayedCluster, Runnable> begin) {
        return Choice.late(name, percent, (plan, chance) -> {
            if (possible.test(plan)) {
                plan.workloads.add(new Workload(name, begin));
            }
        });
    }

    static boolean hasLaggingConsumer(ClusterPlan plan) {
        return plan.drawn.contains(LOGICAL_CONSUMER) || plan.drawn.contains(PHYSICAL_CONSUMER);
    }

    private static boolean waitsForReplay(ClusterPlan plan) {
        return plan.synchronous && plan.parameters.containsKey("synchronous_commit");
    }

    private static boolean usesSlots(ClusterPlan plan) {
        return !Boolean.FALSE.equals(plan.members.get(0).get("bootstrap", "dcs", "postgresql", "use_slots"));
    }

    static void execute(PlayedMember member, String... statements) {
        member.sql().execute(statements).ifPresent(error -> {
            throw new Complaint("workload", member.name() + " rejects " + List.of(statements) + ": " + error);
        });
    }

    /** Runs the statements in a session that stays open until the returned action is run. */
    private static Runnable session(PlayedMember member, String... statements) {
        Connection connection = null;
        try {
            connection = member.sql().connect(SESSION_TIMEOUT_SECONDS);
            try (Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
            Connection open = connection;
            return () -> Server.drop(open);
        } catch (SQLException e) {
            Server.drop(connection);
            throw new Complaint("workload", member.name() + " rejects " + List.of(statements) + ": " + e.getMessage());
        }
    }

    /** A standby that starts from a checkpoint written during such a transaction accepts no connections until the transaction has ended. */
    private static Runnable batchJob(PlayedCluster cluster) {
        Runnable end = session(cluster.primary(), "begin", SUBTRANSACTIONS);
        execute(cluster.primary(), "checkpoint");
        cluster.awaitReplay();
        cluster.replicas().forEach(replica -> execute(replica, "checkpoint"));
        return () -> {
            end.run();
            execute(cluster.primary(), "checkpoint");
        };
    }

    /** Every member has the prepared transaction before the event, so whoever leads afterwards must be able to commit it. */
    private static Runnable preparedTransaction(PlayedCluster cluster) {
        execute(cluster.primary(), "begin", "insert into users_work values (-1)", "prepare transaction 'users'");
        cluster.awaitReplay();
        return () -> execute(cluster.primary(), "commit prepared 'users'");
    }

    /** Each replica runs a report that blocks the replay of a {@code TRUNCATE}, and of everything after it. */
    private static Runnable reports(PlayedCluster cluster) {
        List<Runnable> reports = new ArrayList<>();
        cluster.replicas().forEach(replica -> reports.add(session(replica, "begin", "select count(*) from users_reported")));
        execute(cluster.primary(), "truncate users_reported");
        return () -> reports.forEach(Runnable::run);
    }

    private static void logicalConsumer(ClusterPlan plan, Chance chance) {
        plan.members.forEach(member -> member.remove("bootstrap", "dcs", "postgresql", "use_slots"));
        plan.parameter("wal_level", Typed.plain("logical"));
        plan.setShared(new LinkedHashMap<>(Map.of("type", "logical", "database", "postgres", "plugin", "test_decoding")), "slots", LaggingConsumer.SLOT);
        plan.slots.add(LaggingConsumer.SLOT);
        plan.checks.add(Check.always("slot missing", cluster -> SlotChoices.missing(cluster, LaggingConsumer.SLOT)));
        plan.workloads.add(new Workload(LOGICAL_CONSUMER, cluster -> LaggingConsumer.logical(cluster)::close));
    }

    /** Writes about 30 MB of WAL, which the next checkpoint or crash recovery has to deal with. */
    private static Runnable walBacklog(PlayedCluster cluster) {
        execute(cluster.primary(), "create table if not exists users_backlog (text text)",
                "insert into users_backlog select repeat(md5(n::text), 30) from generate_series(1, 30000) n");
        cluster.awaitReplay();
        return () -> execute(cluster.primary(), "truncate users_backlog");
    }

    /** The table may be empty after an event, but it must be usable. */
    private static Runnable unloggedTable(PlayedCluster cluster) {
        String insert = "insert into users_unlogged select generate_series(1, 1000)";
        execute(cluster.primary(), "create unlogged table if not exists users_unlogged (number int)", insert);
        return () -> execute(cluster.primary(), insert);
    }

    private static void delayedReplica(ClusterPlan plan, Chance chance) {
        boolean tagged = plan.drawn.contains("tags") || plan.drawn.contains("tags that change") || plan.drawn.contains("watchdog");
        if (plan.members.size() > 2 && !tagged) {
            MemberPlan delayed = chance.pick(plan.members);
            delayed.set("1s", "postgresql", "recovery_conf", "recovery_min_apply_delay");
            delayed.set(true, "tags", "nofailover");
            delayed.set(true, "tags", "nosync");
        }
    }

    /** A tablespace has the same path on every member, which only members in containers can provide on one machine. */
    private static void tablespace(ClusterPlan plan, Chance chance) {
        if (plan.members.stream().anyMatch(member -> member.seenDir.equals(member.dir))) {
            return;
        }
        plan.firstDeeds.add(Deed.of("creation of a tablespace", 0, (cluster, again) -> {
            for (MemberPlan member : plan.members) {
                List<String> command = new ArrayList<>(plan.prefix);
                command.addAll(List.of("mkdir", "-m", "700", member.dir.resolve("fast disk").toString()));
                Processes.run(command);
            }
            execute(cluster.primary(), "create tablespace fast location '" + plan.members.get(0).seenDir.resolve("fast disk") + "'",
                    "create table users_fast tablespace fast as select generate_series(1, 1000)");
            plan.checks.add(Check.always("tablespace", WorkloadChoices::tablespaceRows));
        }));
    }

    private static Optional<String> tablespaceRows(PlayedCluster cluster) {
        return cluster.present().stream().filter(member -> !Await.until(() -> member.sql().value("select count(*) from users_fast").equals(Optional.of("1000")),
                Await.PATIENCE)).findFirst().map(member -> member.name() + " lacks the rows in the tablespace; " + member.trouble());
    }
}
