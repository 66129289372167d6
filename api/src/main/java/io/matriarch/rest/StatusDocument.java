package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Sites;
import io.matriarch.ha.ApplicationNames;
import io.matriarch.ha.Closed;
import io.matriarch.ha.Decision;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.ScheduledRestart;
import io.matriarch.ha.SlotReport;
import io.matriarch.ha.StallReport;
import io.matriarch.ha.Tick;
import io.matriarch.ha.VolumeState;
import io.matriarch.identity.MemberIdentity;
import io.matriarch.loop.NodeStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The body of {@code GET /patroni} and of every health check: what this member says of itself. Pure. */
public final class StatusDocument {

    private static final double MILLIS = 1000.0;

    private final String version;
    private final String scope;
    private final String name;
    private final Optional<String> program;
    private final BooleanSupplier removalPending;
    private final Supplier<Optional<String>> group;

    /** @param program version of this program; empty when that is not told */
    public StatusDocument(String version, String scope, String name, Optional<String> program) {
        this(version, scope, name, program, () -> false, Optional::empty);
    }

    StatusDocument(String version, String scope, String name, Optional<String> program, BooleanSupplier removalPending,
            Supplier<Optional<String>> group) {
        this.group = group;
        this.removalPending = removalPending;
        this.program = program;
        this.version = version;
        this.scope = scope;
        this.name = name;
    }

    /** The document as a JSON value, fields in the order clients know. */
    public Map<String, Object> of(Optional<NodeStatus> status, Optional<ScheduledRestart> restart, Tick now) {
        Map<String, Object> doc = new LinkedHashMap<>();
        if (status.isPresent()) {
            NodeFacts facts = NodeFacts.of(status.get(), now);
            addPostgres(doc, status.get().postgres(), facts, status.get().cluster());
            addCluster(doc, status.get(), facts, now);
            status.get().decision().flatMap(Decision::problem).ifPresent(problem -> doc.put("problem", problem));
        } else {
            doc.put("state", NodeFacts.UNKNOWN);
            doc.put("role", PostgresRole.UNINITIALIZED.wire());
            doc.put("cluster_unlocked", true);
            doc.put("dcs_last_seen", 0);
        }
        Map<String, Object> agent = new LinkedHashMap<>();
        agent.put("version", version);
        agent.put("scope", scope);
        agent.put("name", name);
        doc.put("patroni", agent);
        program.ifPresent(own -> doc.put("matriarch", own(own, status, now)));
        restart.ifPresent(r -> doc.put("scheduled_restart", r.document()));
        if (status.flatMap(s -> s.postgres().guard().trouble()).isPresent()) {
            doc.put("watchdog_failed", true);
        }
        return doc;
    }

    Optional<String> group() {
        return group.get();
    }

    /** What this program says beyond Patroni's fields. */
    private Map<String, Object> own(String version, Optional<NodeStatus> status, Tick now) {
        Map<String, Object> own = new LinkedHashMap<>();
        own.put("version", version);
        group().ifPresent(identity -> own.put(MemberIdentity.GROUP_FIELD, identity));
        if (removalPending.getAsBoolean()) {
            own.put("removal_pending", true);
        }
        status.map(NodeStatus::lease).ifPresent(lease -> {
            own.put("leader_lease", lease.lease().toMillis() / MILLIS);
            lease.because().ifPresent(stall -> own.put("leader_lease_reason", stall.text()));
            if (lease.isStarved()) {
                own.put("cpu_starved", true);
            }
        });
        LockHold.Expiry expiry = status.map(known -> known.lock().expiry()).orElse(LockHold.Expiry.UNKNOWN);
        if (!expiry.equals(LockHold.Expiry.UNKNOWN)) {
            own.put("failover_delay", expiry.ifSilent().toMillis() / MILLIS);
            own.put("failover_delay_max", expiry.atMost().toMillis() / MILLIS);
        }
        StallReport stalls = status.map(known -> known.postgres().vitals().report()).orElse(StallReport.UNKNOWN);
        if (stalls.volume() != VolumeState.UNKNOWN) {
            own.put("data_volume", stalls.volume().wire());
        }
        if (stalls.stalledRecently()) {
            own.put("stalled_recently", true);
        }
        if (status.filter(known -> known.lock().lock().isPresent() && !known.isLeaderAt(now)).isPresent()) {
            own.put("lock_expired", true);
        }
        if (status.isPresent() && status.get().postgres().guard().suspended()) {
            own.put("suspended", true);
        }
        if (status.map(NodeStatus::postgres).filter(postgres -> postgres.mayWrite() && !postgres.alive()).isPresent()) {
            own.put("orphaned_backends", true);
        }
        status.map(NodeStatus::postgres).filter(PostgresStatus::isRunningReplica)
                .ifPresent(replica -> own.put("logical_slots", replica.handover().slotCopies()));
        SlotReport slots = status.map(known -> SlotReport.of(known.postgres(), known.settings())).orElse(SlotReport.UNKNOWN);
        if (!slots.required().isEmpty()) {
            own.put("required_slots", slots.required());
        }
        slots.unset().ifPresent(names -> own.put("slot_sync_unset", names));
        return own;
    }

    private static void addPostgres(Map<String, Object> doc, PostgresStatus pg, NodeFacts facts, Optional<ClusterView> cluster) {
        boolean answered = pg.connectable() && !facts.state().equals(NodeFacts.UNKNOWN);
        doc.put("state", facts.state());
        if (answered) {
            pg.startTime().ifPresent(t -> doc.put("postmaster_start_time", TimeText.shown(t)));
        }
        doc.put("role", facts.role());
        if (answered) {
            doc.put("server_version", pg.serverVersion());
            doc.put("xlog", pg.role() == PostgresRole.PRIMARY ? Map.of("location", pg.flushed().value()) : replay(pg));
            if (facts.syncStandby() || facts.quorumStandby()) {
                doc.put(facts.syncStandby() ? "sync_standby" : "quorum_standby", true);
            }
            doc.put("timeline", pg.timeline().isKnown() ? pg.timeline().value() : null);
            facts.replicationState().ifPresent(s -> doc.put("replication_state", s));
            if (!pg.replicas().isEmpty()) {
                doc.put("replication", pg.replicas().stream().map(row -> sender(row, cluster)).toList());
            }
        } else if (pg.closed() == Closed.CONSISTENT && !facts.state().equals(NodeFacts.UNKNOWN)) {
            doc.put("xlog", replay(pg));
            doc.put("timeline", pg.timeline().value());
        }
    }

    private static void addCluster(Map<String, Object> doc, NodeStatus status, NodeFacts facts, Tick now) {
        if (facts.paused()) {
            doc.put("pause", true);
        }
        if (facts.isUnlocked()) {
            doc.put("cluster_unlocked", true);
        }
        if (status.isFailsafeAt(now)) {
            doc.put("failsafe_mode_is_active", true);
        }
        doc.put("dcs_last_seen", Math.max(0, status.dcsLastSeen().getEpochSecond()));
        status.settings().options().site().ifPresent(site -> doc.put(Sites.FIELD, site));
        if (!status.tags().isEmpty()) {
            doc.put("tags", status.tags());
        }
        status.postgres().systemIdentifier().ifPresent(id -> doc.put("database_system_identifier", id));
        if (!status.postgres().pendingRestart().isEmpty()) {
            doc.put("pending_restart", true);
            doc.put("pending_restart_reason", pending(status.postgres().pendingRestart()));
        }
    }

    private static Map<String, Object> replay(PostgresStatus pg) {
        Map<String, Object> xlog = new LinkedHashMap<>();
        xlog.put("received_location", received(pg).value());
        xlog.put("replayed_location", pg.replayed().value());
        xlog.put("replayed_timestamp", pg.replayedTimestamp().map(TimeText::shown).orElse(null));
        xlog.put("paused", pg.replayPaused());
        if (pg.replaysOwnLog()) {
            xlog.put("replays_own_log", true);
        }
        return xlog;
    }

    /** What has come in; a replica that gets nothing has what it replays. */
    static Lsn received(PostgresStatus pg) {
        return pg.received().isKnown() ? pg.received() : pg.replayed();
    }

    private static Map<String, Object> sender(PostgresStatus.Replica r, Optional<ClusterView> cluster) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("usename", r.user());
        row.put("application_name", ApplicationNames.shown(cluster, r.applicationName()));
        row.put("client_addr", r.clientAddress().orElse(null));
        row.put("state", r.state());
        row.put("sync_state", r.syncState());
        row.put("sync_priority", r.syncPriority());
        return row;
    }

    private static Map<String, Object> pending(Map<String, List<String>> parameters) {
        Map<String, Object> reasons = new java.util.TreeMap<>();
        parameters.forEach((parameter, values) -> {
            Map<String, Object> change = new LinkedHashMap<>();
            change.put("old_value", values.isEmpty() ? null : values.get(0));
            change.put("new_value", values.size() < 2 ? null : values.get(1));
            reasons.put(parameter, change);
        });
        return reasons;
    }
}
