package io.matriarch.users;

import java.util.List;

/** Where members are: addresses, directories, containers. */
final class PlaceChoices {

    private PlaceChoices() {
    }

    static List<Choice> all() {
        return List.of(
                Choice.early("addresses", 25, PlaceChoices::addresses),
                Choice.early("data directory", 25, (plan, chance) -> {
                    String data = chance.pick("PostgreSQL 15/main", "pg.data", "base/pgroot/data", "datos-ü", "15/main", "a'b");
                    plan.members.forEach(member -> member.data = data);
                }),
                Choice.early("containers", 12, PlaceChoices::containers),
                Choice.late("WAL on its own disk", 10, (plan, chance) -> plan.members.forEach(member -> {
                    String wal = member.seenDir.resolve("wal disk/wal").toString();
                    member.add(java.util.Map.of("waldir", wal), "bootstrap", "initdb");
                    member.set(List.of(java.util.Map.of("waldir", wal)), "postgresql", "basebackup");
                })));
    }

    private static void addresses(ClusterPlan plan, Chance chance) {
        String host = chance.pick("localhost", "::1", "each its own");
        int unique = plan.members.get(0).postgresPort; // nobody else on this machine has it
        for (MemberPlan member : plan.members) {
            member.host = host;
            if (host.equals("each its own")) {
                member.host = "127.%d.%d.%d".formatted(unique / 250, 1 + unique % 250, 11 + member.index);
                member.postgresPort = 5432;
                member.restPort = 8008;
                member.raftPort = 2380;
            }
        }
    }

    /** All of them have the same paths, and one table of processes. */
    static void containers(ClusterPlan plan, Chance chance) {
        if (System.getProperty("user.name").equals("root")) {
            plan.members.forEach(member -> {
                member.seenDir = plan.dir.resolve("srv");
                member.prefix.addAll(List.of("unshare", "--mount", "sh", "-c", "mount --bind \"$0\" \"$1\" && cd \"$1\" && shift && exec \"$@\"",
                        member.dir.toString(), member.seenDir.toString()));
            });
        }
    }
}
