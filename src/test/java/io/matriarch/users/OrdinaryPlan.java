package io.matriarch.users;

import io.matriarch.tools.drill.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The cluster that the README describes, with small files, before anything is drawn. */
public final class OrdinaryPlan {

    private OrdinaryPlan() {
    }

    public static ClusterPlan of(long seed, Path dir, Path binDir, int size) {
        ClusterPlan plan = new ClusterPlan(seed, dir, binDir);
        List<Integer> ports = FreePorts.find(3 * size);
        for (int i = 0; i < size; i++) {
            plan.members.add(new MemberPlan(i, dir.resolve("n" + (i + 1)), ports.subList(3 * i, 3 * i + 3)));
        }
        return plan;
    }

    /** Writes what follows from names, hosts, ports, paths and logins into the files. */
    public static void write(ClusterPlan plan) {
        for (MemberPlan member : plan.members) {
            member.set(plan.scope, "scope");
            member.set(member.name, "name");
            member.set(at(member, member.restPort), "restapi", "listen");
            member.set(at(member, member.restPort), "restapi", "connect_address");
            login(member, plan.rest, "restapi", "authentication");
            member.set(member.seenDir.resolve("raft").toString(), "raft", "data_dir");
            member.set(at(member, member.raftPort), "raft", "self_addr");
            member.set(plan.members.stream().filter(m -> m != member).map(m -> (Object) at(m, m.raftPort)).toList(),
                    "raft", "partner_addrs");
            member.set(Typed.plain("off"), "etcd_adapter");
            bootstrap(plan, member);
            postgresql(plan, member);
        }
        plan.parameter("max_connections", Typed.plain("100"));
        plan.parameter("wal_keep_size", Typed.plain("16MB"));
        plan.parameter("fsync", Typed.plain("off")); // processes are killed here, not the machine
    }

    private static void bootstrap(ClusterPlan plan, MemberPlan member) {
        Map<String, Object> dcs = new LinkedHashMap<>(Map.of("ttl", 30, "loop_wait", 10, "retry_timeout", 10));
        dcs.put("postgresql", new LinkedHashMap<>(Map.of("use_pg_rewind", true)));
        member.set(dcs, "bootstrap", "dcs");
        member.set(new ArrayList<Object>(List.of(Map.of("encoding", "UTF8"), "data-checksums", Map.of("wal-segsize", 1),
                Map.of("auth-local", "peer"), Map.of("auth-host", "scram-sha-256"))), "bootstrap", "initdb");
        member.set(new ArrayList<Object>(List.of(
                "host replication " + hba(plan.replication.user()) + " 127.0.0.0/8 scram-sha-256",
                "host replication " + hba(plan.replication.user()) + " ::1/128 scram-sha-256",
                "host all all 127.0.0.0/8 scram-sha-256", "host all all ::1/128 scram-sha-256")), "bootstrap", "pg_hba");
    }

    private static void postgresql(ClusterPlan plan, MemberPlan member) {
        member.set(at(member, member.postgresPort), "postgresql", "listen");
        member.set(at(member, member.postgresPort), "postgresql", "connect_address");
        member.set(member.seenDir.resolve(member.data).toString(), "postgresql", "data_dir");
        member.set(member.seenDir.resolve("bin").toString(), "postgresql", "bin_dir");
        login(member, plan.superuser, "postgresql", "authentication", "superuser");
        login(member, plan.replication, "postgresql", "authentication", "replication");
        member.set(member.seenDir.toString(), "postgresql", "parameters", "unix_socket_directories");
        member.set(Typed.plain("16MB"), "postgresql", "parameters", "shared_buffers");
        member.set(Typed.plain("mmap"), "postgresql", "parameters", "dynamic_shared_memory_type"); // a killed server leaves nothing in /dev/shm
    }

    private static void login(MemberPlan member, Login login, String... path) {
        Map<String, Object> section = new LinkedHashMap<>();
        section.put("username", login.user());
        section.put("password", login.password());
        member.set(section, path);
    }

    static String at(MemberPlan member, int port) {
        return (member.host.contains(":") ? "[" + member.host + "]" : member.host) + ":" + port;
    }

    private static String hba(String user) {
        return user.matches("[a-z_][a-z0-9_]*") ? user : '"' + user + '"';
    }
}
