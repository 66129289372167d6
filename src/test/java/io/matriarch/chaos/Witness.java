package io.matriarch.chaos;

import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TlsException;
import io.matriarch.users.ClusterPlan;
import io.matriarch.users.PlayedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A Raft voter without PostgreSQL. It ends with the other processes of its namespace. */
final class Witness {
    private Witness() {
    }

    /** The plan's certificates must exist. */
    static void start(ClusterPlan plan, Namespace namespace, String host) throws IOException, TlsException {
        Path dir = Files.createDirectory(plan.dir.resolve("witness"));
        Path authority = plan.dir.resolve("tls/raft-ca.crt");
        CertificateAuthority.open(authority, plan.dir.resolve("tls/raft-ca.key"))
                .issue(dir.resolve("raft"), "witness", List.of(host), CertificateAuthority.Use.MEMBER, 1);
        Path file = Files.writeString(dir.resolve("witness.yml"), """
                raft:
                  data_dir: %1$s/log
                  self_addr: %2$s:%3$d
                  partner_addrs: %4$s
                  certfile: %1$s/raft.crt
                  keyfile: %1$s/raft.key
                  cafile: %5$s
                etcd_adapter: off
                """.formatted(dir, host, ChaosPlan.RAFT_PORT,
                plan.members.stream().map(member -> member.host + ":" + ChaosPlan.RAFT_PORT).toList(), authority));
        new ProcessBuilder(namespace.command(PlayedMember.home() + "/bin/matriarch", "witness", file.toString()))
                .redirectErrorStream(true).redirectOutput(plan.dir.resolve("witness.log").toFile()).start();
    }
}
