package io.matriarch.beside;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.RestDoor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a user sees of a cluster, told in names that do not depend on who leads at first. */
final class Picture {

    private final LocalCluster cluster;
    /** From a, b and c to the members; a led when the sequence began. */
    private final Map<String, LocalAgent> members = new TreeMap<>();
    private final Map<String, Long> postmasters = new HashMap<>();
    private final long timeline;
    private final int history;

    /** What is told from now on are changes of what is now; empty while nobody leads. */
    static Optional<Picture> of(LocalCluster cluster) {
        return tell(cluster).flatMap(state -> leader(cluster, state).map(leader -> new Picture(cluster, leader, state)));
    }

    private Picture(LocalCluster cluster, LocalAgent leader, Map<String, Object> state) {
        this.cluster = cluster;
        members.put("a", leader);
        cluster.agents().stream().filter(agent -> agent != leader).forEach(agent -> members.put(members.size() == 1 ? "b" : "c", agent));
        members.forEach((letter, agent) -> postmasters.put(letter, agent.postmaster().orElse(0)));
        timeline = timelineOfLeader(state);
        history = history();
    }

    LocalAgent member(String letter) {
        return Optional.ofNullable(members.get(letter)).orElseThrow(() -> new IllegalArgumentException("no member $" + letter));
    }

    /** Puts the names of the members into what a user types. */
    String typed(String step) {
        String typed = step;
        for (Map.Entry<String, LocalAgent> member : members.entrySet()) {
            typed = typed.replace("$" + member.getKey(), member.getValue().name());
        }
        return typed;
    }

    private static Optional<Map<String, Object>> tell(LocalCluster cluster) {
        return cluster.agents().stream().filter(LocalAgent::isAlive).map(agent -> agent.rest().object("/cluster")).flatMap(Optional::stream).findFirst();
    }

    private int history() {
        return cluster.agents().stream().filter(LocalAgent::isAlive).map(agent -> agent.rest().get("/history")).flatMap(Optional::stream)
                .map(RestDoor.Reply::text).findFirst().map(text -> text.split("\\[", -1).length - 2).orElse(-1);
    }

    private static List<Map<?, ?>> rows(Map<String, Object> state) {
        List<Map<?, ?>> rows = new ArrayList<>();
        if (state.get("members") instanceof List<?> list) {
            list.forEach(row -> rows.add((Map<?, ?>) row));
        }
        return rows;
    }

    private static Optional<Map<?, ?>> rowOfLeader(Map<String, Object> state) {
        return rows(state).stream().filter(row -> String.valueOf(row.get("role")).endsWith("leader")).findFirst();
    }

    /** The primary, or who leads a standby cluster. */
    private static Optional<LocalAgent> leader(LocalCluster cluster, Map<String, Object> state) {
        return rowOfLeader(state).map(row -> cluster.agent(String.valueOf(row.get("name"))));
    }

    private static long timelineOfLeader(Map<String, Object> state) {
        return rowOfLeader(state).map(row -> row.get("timeline")).filter(Number.class::isInstance).map(number -> ((Number) number).longValue())
                .orElse(0L);
    }

    /** On which timeline it began, and how many former ones were told then. */
    String beginning() {
        return "timeline " + timeline + ", history " + history;
    }

    /** A line for the cluster where there is something to tell, and a line for each member. */
    List<String> lines(boolean blindToReplicas) {
        Optional<Map<String, Object>> known = tell(cluster);
        if (known.isEmpty()) {
            return members.entrySet().stream().map(member -> member.getKey() + ": unknown, " + member.getValue().sql()
                    .ask("select pg_is_in_recovery()").map(recovers -> recovers.contains("t") ? "takes no writes" : "takes writes")
                    .orElse("no PostgreSQL")).toList();
        }
        Map<String, Object> state = known.get();
        List<String> lines = lines(state, Map.of("a", "a", "b", "b", "c", "c"));
        List<String> mirrored = lines(state, Map.of("a", "a", "b", "c", "c", "b"));
        return blindToReplicas && String.join("\n", mirrored).compareTo(String.join("\n", lines)) < 0 ? mirrored : lines;
    }

    private List<String> lines(Map<String, Object> state, Map<String, String> letters) {
        List<String> lines = new ArrayList<>();
        long now = timelineOfLeader(state);
        String moved = now == 0 ? "no leader" : now == timeline ? "" : "timeline +" + (now - timeline);
        int longer = history() - history;
        add(lines, moved, longer == 0 ? "" : "history +" + longer, state.containsKey("pause") ? "paused" : "",
                state.containsKey("scheduled_switchover") ? "switchover scheduled" : "", otherSlots(state));
        Map<String, String> told = new TreeMap<>();
        members.forEach((letter, agent) -> told.put(letters.get(letter), member(letter, agent, state, now, letters)));
        told.forEach((letter, text) -> lines.add(letter + ": " + text));
        return lines;
    }

    /** The slots of the leader that are no member's. */
    private String otherSlots(Map<String, Object> state) {
        return leader(cluster, state).flatMap(leader -> leader.sql().ask("select slot_name from pg_replication_slots order by 1")).orElse(List.of())
                .stream().filter(slot -> cluster.agents().stream().noneMatch(agent -> agent.name().equals(slot))).map(slot -> "slot " + slot)
                .collect(Collectors.joining(", "));
    }

    private static void add(List<String> lines, String... parts) {
        List<String> said = List.of(parts).stream().filter(part -> !part.isEmpty()).toList();
        if (!said.isEmpty()) {
            lines.add("cluster: " + String.join(", ", said));
        }
    }

    private String member(String letter, LocalAgent agent, Map<String, Object> state, long timelineNow, Map<String, String> letters) {
        List<String> said = new ArrayList<>();
        Optional<Map<?, ?>> row = rows(state).stream().filter(r -> agent.name().equals(r.get("name"))).findFirst();
        // Patroni says streaming since 3.1; who streams from whom is told by the server
        said.add(row.map(r -> r.get("role") + " " + String.valueOf(r.get("state")).replace("streaming", "running")).orElse("not listed"));
        row.ifPresent(r -> {
            if (r.get("timeline") instanceof Number number && timelineNow != 0 && number.longValue() != timelineNow) {
                said.add("on another timeline");
            }
            for (String flag : List.of("pending_restart", "scheduled_restart")) {
                if (r.containsKey(flag)) {
                    said.add(flag);
                }
            }
            if (r.get("tags") instanceof Map<?, ?> tags && !tags.isEmpty()) {
                String text = new TreeMap<>(tags).toString();
                for (Map.Entry<String, LocalAgent> member : members.entrySet()) {
                    text = text.replace(member.getValue().name(), letters.get(member.getKey()));
                }
                said.add("tags " + text);
            }
        });
        agent.sql().ask("select sender_port from pg_stat_wal_receiver where status = 'streaming'").filter(ports -> !ports.isEmpty())
                .ifPresent(ports -> said.add("streams from " + members.entrySet().stream()
                        .filter(m -> ports.get(0).equals(String.valueOf(m.getValue().site().postgresPort())))
                        .map(m -> letters.get(m.getKey())).findFirst().orElse("elsewhere")));
        long postmaster = agent.postmaster().orElse(0);
        if (postmaster == 0) {
            said.add("no PostgreSQL");
        } else if (postmaster != postmasters.get(letter)) {
            said.add("another postmaster");
        }
        if (agent.rest().get("/liveness").isEmpty()) {
            said.add("no agent");
        }
        List<String> callbacks = callbacks(agent);
        return String.join(", ", said) + (callbacks.isEmpty() ? "" : "; " + String.join(", ", callbacks));
    }

    static List<String> callbacks(LocalAgent agent) {
        try {
            return Files.exists(Product.callbacks(agent)) ? Files.readAllLines(Product.callbacks(agent)).stream()
                    .map(line -> line.replace("master", "primary")).toList() : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
