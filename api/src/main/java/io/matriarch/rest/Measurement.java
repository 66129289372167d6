package io.matriarch.rest;

import io.matriarch.config.Internal;
import java.util.Map;
import java.util.TreeMap;

/**
 * One figure of this product's own, for {@code /metrics}.
 *
 * @param labels besides the cluster and the member
 */
public record Measurement(Metric metric, Map<String, String> labels, double value) {

    public Measurement {
        labels = java.util.Collections.unmodifiableMap(new TreeMap<>(labels));
    }

    /** A figure of which there is one. */
    public static Measurement of(Metric metric, double value) {
        return new Measurement(metric, Map.of(), value);
    }

    /** What can be measured. In metrics.md, the comment of a constant follows its help text. */
    public enum Metric {
        LEASE_REMAINING("matriarch_lease_remaining_seconds", "gauge",
                "Remaining time of this member's leader lease, 0 without the lock."),
        LEADER_LEASE("matriarch_leader_lease_seconds", "gauge",
                "How long the leader lock lasts without a renewal while this member holds it."),
        /** Add the time of the promotion, usually below a second. */
        @Internal
        FAILOVER_DELAY("matriarch_failover_delay_seconds", "gauge",
                "The time until a failover begins if this member's machine is lost now, 0 without the lock."),
        @Internal
        FAILOVER_DELAY_MAX("matriarch_failover_delay_max_seconds", "gauge",
                "The time until a failover begins if only this member's agent fails now, 0 without the lock."),
        /** Covers the last six hours, or eight days if stalls recur. */
        WORST_STALL("matriarch_worst_stall_seconds", "gauge",
                "The longest recent stall of this machine that delayed a renewal of the leader lock, 0 if there was no long stall."),
        TICK_AGE("matriarch_tick_age_seconds", "gauge", "Time since the last run of the HA loop."),
        TICKS("matriarch_ticks_total", "counter", "Runs of the HA loop."),
        TICK_SECONDS("matriarch_tick_seconds_total", "counter", "Total time spent in the HA loop."),
        /** See the [rules](events.md#rules). {@code FENCE_*} means that PostgreSQL was killed. Labels: {@code rule}. */
        DECISIONS("matriarch_decisions_total", "counter", "Decisions of the loop by the rule that decided."),
        /** Increases with Raft elections. */
        RAFT_TERM("matriarch_raft_term", "gauge", "Raft term of the peer of this member."),
        /** Roles include {@code leader}, {@code follower} and {@code candidate}. Labels: {@code role}. */
        RAFT_ROLE("matriarch_raft_role", "gauge", "Value is 1 for the role that the peer of this member has."),
        /** Increases with every write to the store. */
        RAFT_COMMIT_INDEX("matriarch_raft_commit_index", "gauge", "Highest entry of the Raft log that the peer knows as committed."),
        RAFT_APPLY_LAG("matriarch_raft_apply_lag", "gauge", "Committed entries of the Raft log that the peer has not applied yet."),
        /** Absent if unknown. */
        RAFT_CONTACT_AGE("matriarch_raft_contact_age_seconds", "gauge", "Time since the last contact between the peer and the Raft leader."),
        /**
         * Read on each request from the files of {@code restapi}, {@code ctl}, {@code raft} and {@code etcd_adapter}.
         * Labels: {@code of}.
         */
        CERTIFICATE_END("matriarch_certificate_end_seconds", "gauge",
                "Epoch seconds at which the certificate of a port or client expires."),
        /** Only with a router, whose ports are {@code primary} and {@code replicas}. Labels: {@code port}. */
        ROUTER_SERVERS("matriarch_router_servers", "gauge", "Servers to which a port of the router sends new connections, 0 while they wait."),
        /** Only with a router. Labels: {@code port}. */
        ROUTER_CONNECTIONS("matriarch_router_connections", "gauge", "Clients that are connected to a port of the router."),
        /** Only with a router. Labels: {@code port}. */
        ROUTER_WAITING("matriarch_router_waiting", "gauge", "Clients of a port of the router that wait for a server."),
        /**
         * The reason is {@code allow}, {@code max_connections}, {@code max_waiting} or {@code hold}. Labels:
         * {@code reason}.
         */
        ROUTER_REFUSED("matriarch_router_refused_total", "counter", "Clients that got no server, by the setting of the router that rejected them."),
        /**
         * Covers the [checks](checks.md) of this member and, on the primary, of the cluster. Labels: {@code id},
         * {@code severity}.
         */
        FINDING("matriarch_finding", "gauge", "Value is 1 for each kind of finding in the doctor's last check, as matriarch doctor explains it."),
        /** See [explain](diagnosis.md#explain). Labels: {@code value}. */
        CLUSTER_WRITES("matriarch_cluster_writes", "gauge", "Value is 1 for whether the cluster accepts writes as this member assesses it: yes, no or unknown."),
        /** Also absent if there is no primary. */
        CLUSTER_SUCCESSORS("matriarch_cluster_successors", "gauge", "Members that could take over if the node of the primary were lost; absent if unknown."),
        /** Labels: {@code kind}, {@code member}. */
        CLUSTER_FAULT("matriarch_cluster_fault", "gauge", "Value is 1 for each present fault in the assessment of this member."),
        /**
         * A scrape waits 0.25 s for a new assessment. Otherwise it gets the previous one, if that is less than 90 s
         * old.
         */
        ASSESSMENT_AGE("matriarch_assessment_age_seconds", "gauge", "How long ago this member assessed the cluster."),
        /** Only with managed backups. */
        BACKUPS("matriarch_backups", "gauge", "Completed backups in the history of the cluster's timeline; absent if unknown."),
        /** Only with managed backups, and absent if unknown. */
        BACKUP_LAST("matriarch_backup_last_timestamp_seconds", "gauge", "Epoch seconds at which the newest backup was completed."),
        RESTORE_FROM("matriarch_restore_from_timestamp_seconds", "gauge", "Epoch seconds of the earliest time that a restore can reach."),
        RESTORE_TO("matriarch_restore_to_timestamp_seconds", "gauge",
                "Epoch seconds of the latest time that a restore can reach. It does not advance while the database is idle."),
        RESTORE_GAP("matriarch_restore_gap", "gauge", "Value is 1 if a gap in the archive keeps a restore from reaching the latest archived WAL."),
        RESTORE_PROOF("matriarch_restore_proof_timestamp_seconds", "gauge", "Epoch seconds at which a restore test last passed."),
        RESTORE_PROOF_DURATION("matriarch_restore_proof_duration_seconds", "gauge", "How long that restore test took."),
        /** Absent at other times. Labels: {@code stage}, {@code from}, {@code to}. */
        UPGRADE_OPEN("matriarch_upgrade_open", "gauge", "Value is 1 for the stage of a major upgrade that is open."),
        /**
         * A lower bound if WAL is missing. Several members can count the same [lost commits](failures.md#lost-commits).
         */
        LOST_TRANSACTIONS("matriarch_lost_transactions", "gauge",
                "Transactions committed on a former primary that this member gave up in the last 7 days."),
        /**
         * See [clusters with the same scope](monitoring.md#clusters-with-the-same-scope). A label is empty while it is
         * unknown. Labels: {@code cluster_id}, {@code system_id}.
         */
        @Internal
        CLUSTER_INFO("matriarch_cluster_info", "gauge",
                "Value is 1 for the identity of this member's cluster and the system identifier of its data.");

        private final String text;
        private final String type;
        private final String help;

        Metric(String text, String type, String help) {
            this.text = text;
            this.type = type;
            this.help = help;
        }

        /** As published. */
        public String text() {
            return text;
        }

        String type() {
            return type;
        }

        String help() {
            return help;
        }
    }
}
