package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.OperatorRequests;
import io.matriarch.loop.AgentControl;
import io.matriarch.loop.NodeStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What an operator may have done to the PostgreSQL of this member. */
final class PostgresEndpoints {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresEndpoints.class);
    private static final long LONGEST_TTL = 3600;
    private static final Duration REINITIALIZE_PATIENCE = Duration.ofSeconds(30);

    private final ClusterReader cluster;
    private final AgentControl control;
    private final InstantSource wall;

    PostgresEndpoints(ClusterReader cluster, AgentControl control, InstantSource wall) {
        this.cluster = cluster;
        this.control = control;
        this.wall = wall;
    }

    Reply reload() {
        if (!control.tryReload()) {
            return Reply.text(503, "earlier reloads still wait for a file; repair it or its mount,"
                    + " and restart the agent if this persists");
        }
        return Reply.text(202, "reload scheduled");
    }

    /** Restarts now and answers when it is done, or makes an appointment. */
    Reply restart(Request request) throws Refusal {
        Map<String, Object> body = request.body().optional();
        NodeStatus status = status();
        boolean paused = status.cluster().map(ClusterView::isPaused).orElse(false);
        RestartOrder order = RestartOrder.parse(body, paused, wall.instant());
        if (order.at().isPresent()) {
            return control.scheduleRestart(order.scheduled(status.postgres().startTime()))
                    ? Reply.text(202, "Restart scheduled") : Reply.text(409, "Another restart is already scheduled");
        }
        Optional<String> unmet = order.conditions().unmet(status.postgres(), role(status));
        if (unmet.isPresent()) {
            LOG.info(unmet.get());
            return Reply.text(503, "restart conditions are not satisfied");
        }
        refuseWhileBusy(status);
        Duration start = order.timeout().orElse(status.settings().primaryStartTimeout());
        Duration startTimeout = start.isZero() ? status.settings().pgCtlTimeout() : start;
        AgentControl.Reply done = control.restart(startTimeout, DrainField.of(body).orElse(DrainTime.USUAL),
                startTimeout.plus(status.settings().pgCtlTimeout()));
        return done.ok() ? Reply.text(200, "restarted successfully")
                : Reply.text(503, done.message().isBlank() ? "restart failed" : done.message());
    }

    Reply deleteRestart() {
        return control.cancelScheduledRestart() ? Reply.text(200, "scheduled restart deleted")
                : Reply.text(404, "no restarts are scheduled");
    }

    /** A message between the groups of a sharded cluster, which is for nobody here. */
    Reply otherGroup(Request request) throws Refusal {
        request.body().required();
        return Reply.text(200, "OK");
    }

    /** Has the data directory of a replica made anew; answers when that has begun. */
    Reply reinitialize(Request request) throws Refusal {
        Map<String, Object> body = request.body().optional();
        boolean force = DynamicConfig.isOn(body.get("force"));
        NodeStatus status = status();
        MemberName me = status.settings().me();
        Optional<ClusterView> view = cluster.remembered();
        if (view.map(ClusterView::isUnlocked).orElse(true)) {
            return Reply.text(503, "Cluster has no leader, can not reinitialize");
        }
        if (view.get().isLockedBy(me)) {
            return Reply.text(503, "I am the leader, can not reinitialize");
        }
        Optional<LongTaskStatus> task = status.task();
        if (!force && task.isPresent() && OperatorRequests.refusesReinitialization(task.get(), status.taken())) {
            refuseWhileBusy(status);
        }
        AgentControl.Reply begun = control.reinitialize(force, DynamicConfig.isOn(body.get("from_leader")), REINITIALIZE_PATIENCE);
        return begun.ok() ? Reply.text(200, "reinitialize started") : Reply.text(503, begun.message());
    }

    /** Promises a member that leads without the store not to take the lock, and tells how far this one is. */
    Reply failsafe(Request request) throws Refusal {
        Map<String, Object> body = request.body().required();
        if (!(body.get("name") instanceof String name) || name.isBlank() || name.indexOf('/') >= 0) {
            return Reply.text(400, "name is needed");
        }
        long ttl = body.get("ttl") instanceof Number seconds ? Math.min(LONGEST_TTL, seconds.longValue()) : 0;
        Duration lasting = body.get("lease_ms") instanceof Number millis
                ? Duration.ofMillis(Math.max(0, Math.min(LONGEST_TTL * 1000, millis.longValue())))
                : Duration.ofSeconds(Math.max(0, ttl));
        return switch (control.failsafe(new MemberName(name), positions(body.get("slots")), lasting)) {
            case OFF -> Reply.errorPage(502, "Bad Gateway", "failsafe mode is disabled");
            case LEADING -> Reply.text(500, "Running as a leader");
            case PROMISED -> status().postgres().position().isKnown() ? Reply.text(200, "Accepted")
                    .withHeader("lsn", String.valueOf(status().postgres().position().value())) : Reply.text(200, "Accepted");
        };
    }

    /** Replaces a stalled replication connection at the primary's request. */
    Reply reconnect(Request request) throws Refusal {
        if (!(request.body().required().get("leader") instanceof String name) || name.isBlank() || name.contains("/")) {
            return Reply.text(400, "leader is needed");
        }
        return control.reconnect(new MemberName(name)) ? Reply.text(202, "reconnecting")
                : Reply.text(409, "no stalled connection to that leader can be replaced now");
    }

    private static Map<String, Lsn> positions(Object slots) {
        Map<String, Lsn> positions = new LinkedHashMap<>();
        if (slots instanceof Map<?, ?> given) {
            given.forEach((name, position) -> {
                if (position instanceof Number number) {
                    positions.put(String.valueOf(name), new Lsn(number.longValue()));
                }
            });
        }
        return positions;
    }

    private PostgresRole role(NodeStatus status) {
        boolean leads = cluster.remembered().filter(v -> v.isLockedBy(status.settings().me()) && ClusterMode.of(v).standby()).isPresent();
        return leads && status.postgres().role() == PostgresRole.REPLICA ? PostgresRole.STANDBY_LEADER : status.postgres().role();
    }

    private NodeStatus status() throws Refusal {
        Optional<NodeStatus> status = cluster.status();
        if (status.isEmpty()) {
            throw Refusal.text(503, "the agent is still starting");
        }
        return status.get();
    }

    private static void refuseWhileBusy(NodeStatus status) throws Refusal {
        if (status.task().isPresent() && status.task().get().isRunning()) {
            throw Refusal.text(503, status.task().get().operation().label() + " already in progress");
        }
    }
}
