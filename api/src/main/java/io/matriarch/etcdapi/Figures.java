package io.matriarch.etcdapi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The page {@code /metrics}: what dashboards and alarms made for etcd ask for, under etcd's names. */
final class Figures {

    private static final Logger LOG = LoggerFactory.getLogger(Figures.class);
    private static final Path SELF = Path.of("/proc/self");
    private static final long KILO = 1_024;

    private final EtcdPorts ports;
    private final Tally tally;
    private final Supplier<Map<String, Instant>> certificates;

    /** @param certificates when which of the certificates of this process end */
    Figures(EtcdPorts ports, Tally tally, Supplier<Map<String, Instant>> certificates) {
        this.ports = ports;
        this.tally = tally;
        this.certificates = certificates;
    }

    String page() {
        Exposition page = new Exposition();
        group(page);
        ports.local().read(store -> page
                .gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of all retained versions.", store.heldBytes())
                .gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes in use. Always equal to the total size.", store.heldBytes())
                .gauge("etcd_debugging_mvcc_current_revision", "The current revision.", store.revision())
                .gauge("etcd_debugging_mvcc_compact_revision", "The compacted revision.", store.compactedRevision()));
        page.family("etcd_server_version", "gauge", "The running version.")
                .value("{server_version=\"" + MaintenanceCalls.VERSION + "\"}", 1);
        page.family("matriarch_certificate_end_seconds", "gauge", "Expiry time of the certificate, in seconds since the Unix epoch.");
        certificates.get().forEach((name, end) -> page.value("{certificate=\"" + name + "\"}", end.getEpochSecond()));
        page.family("etcd_disk_wal_fsync_duration_seconds", "histogram", "Latency of flushing Raft log entries to disk.")
                .durations("", ports.local().logSyncs());
        page.family("etcd_network_peer_round_trip_time_seconds", "histogram", "Round-trip time to the other peers while this peer was the Raft leader.");
        ports.local().roundTrips().forEach((peer, times) -> page.durations("To=\"" + peer + "\"", times));
        tally.show(page);
        process(page);
        return page.toString();
    }

    private void group(Exposition page) {
        StoreGroup.Facts facts = ports.group().facts();
        page.gauge("etcd_server_has_leader", "Whether or not a leader exists.", facts.leaderId() != 0 ? 1 : 0)
                .gauge("etcd_server_is_leader", "Whether or not this member is a leader.", facts.leaderId() == facts.memberId() ? 1 : 0)
                .gauge("etcd_server_is_learner", "Whether or not this member is a learner.", facts.members().stream()
                        .anyMatch(member -> member.id() == facts.memberId() && member.learner()) ? 1 : 0)
                .family("etcd_server_leader_changes_seen_total", "counter", "The Raft term: every change of the leader raises it.")
                .value("", facts.term())
                .gauge("etcd_server_proposals_committed_total", "The highest index known as committed.", facts.commitIndex())
                .gauge("etcd_server_proposals_applied_total", "The highest index applied.", facts.appliedIndex())
                .gauge("etcd_server_proposals_pending", "Committed entries that are not applied yet.",
                        Math.max(0, facts.commitIndex() - facts.appliedIndex()))
                .family("etcd_server_proposals_failed_total", "counter", "Requests that the Raft group did not answer in time.")
                .value("", tally.unanswered());
    }

    private static void process(Exposition page) {
        ProcessHandle.Info self = ProcessHandle.current().info();
        self.startInstant().ifPresent(start -> page.gauge("process_start_time_seconds",
                "Start time of the process, in seconds since the Unix epoch.", start.getEpochSecond()));
        page.family("process_cpu_seconds_total", "counter", "Total CPU time of the process, in seconds.")
                .value("", self.totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1_000.0);
        try (Stream<String> lines = Files.lines(SELF.resolve("status")); Stream<Path> open = Files.list(SELF.resolve("fd"))) {
            lines.map(line -> line.split("\\s+")).forEach(words -> {
                if (words[0].equals("VmRSS:")) {
                    page.gauge("process_resident_memory_bytes", "Resident memory size in bytes.", Long.parseLong(words[1]) * KILO);
                } else if (words[0].equals("VmSize:")) {
                    page.gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", Long.parseLong(words[1]) * KILO);
                }
            });
            page.gauge("process_open_fds", "Open files and connections.", open.count());
        } catch (IOException e) {
            LOG.debug("cannot read process statistics from {}", SELF, e);
        }
    }
}
