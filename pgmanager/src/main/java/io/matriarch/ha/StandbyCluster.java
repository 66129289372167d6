package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.SiteChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code standby_cluster} of the config key: this cluster is a replica of a server that is not of it.
 *
 * @param host     name or address of the remote server, or several with commas; empty when WAL comes from an archive alone
 * @param port     of the remote server
 * @param slot     the slot to use there
 * @param recovery recovery settings for every member: {@code restore_command}, {@code archive_cleanup_command}
 * @param delay    {@code recovery_min_apply_delay} of the member that follows the remote server
 * @param methods  how the first member gets its data; empty for the usual ways
 */
public record StandbyCluster(Optional<String> host, int port, Optional<String> slot, Map<String, String> recovery,
                             Optional<String> delay, List<String> methods) {

    /** What the remote server is called in sentences. */
    static final MemberName REMOTE = new MemberName("remote member");
    private static final int USUAL_PORT = 5432;

    public StandbyCluster {
        recovery = Map.copyOf(recovery);
        methods = List.copyOf(methods);
    }

    /** The section of a document of the config key; empty when it names neither host nor port nor restore_command. */
    public static Optional<StandbyCluster> of(Map<String, Object> dynamic) {
        return ofSection(dynamic.get(SiteChange.SOURCE));
    }

    /** The section {@code other_site}, which has the same keys. */
    public static Optional<StandbyCluster> otherSite(Map<String, Object> dynamic) {
        return ofSection(dynamic.get(SiteChange.OTHER_SITE));
    }

    /** The value of either section. */
    public static Optional<StandbyCluster> ofSection(Object value) {
        if (!(value instanceof Map<?, ?> section)) {
            return Optional.empty();
        }
        Optional<String> host = text(section.get("host"));
        Optional<String> port = text(section.get("port"));
        Optional<String> restore = text(section.get("restore_command"));
        if (host.isEmpty() && port.isEmpty() && restore.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> recovery = new java.util.TreeMap<>();
        restore.ifPresent(command -> recovery.put("restore_command", command));
        text(section.get("archive_cleanup_command")).ifPresent(command -> recovery.put("archive_cleanup_command", command));
        int number = port.filter(p -> p.matches("[1-9]\\d{0,4}")).map(Integer::parseInt).filter(p -> p <= 65535).orElse(USUAL_PORT);
        return Optional.of(new StandbyCluster(host.or(() -> port.map(p -> "localhost")).map(h -> h.replace(" ", "")), number,
                text(section.get("primary_slot_name")).map(SlotName::of), recovery, text(section.get("recovery_min_apply_delay")),
                section.get("create_replica_methods") instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of()));
    }

    private static Optional<String> text(Object value) {
        return Optional.ofNullable(value).filter(v -> !Boolean.FALSE.equals(v)).map(v -> v instanceof Double d && d == Math.rint(d)
                ? Long.toString(d.longValue()) : v.toString()).filter(t -> !t.isBlank());
    }

    StandbyCluster withoutSlot() {
        return new StandbyCluster(host, port, Optional.empty(), recovery, delay, methods);
    }

    /** The server to stream from; empty when there is none and WAL comes from an archive. */
    public Optional<Upstream> upstream() {
        return host.map(h -> new Upstream(REMOTE, h, port, Optional.empty(), 0, true, slot));
    }
}
