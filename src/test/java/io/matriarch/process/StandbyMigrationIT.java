package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Patroni's standby cluster is migrated, loses its leader and is rolled back, while its source takes writes. */
@Needs(Program.PATRONI)
@Tag(Part.CLUSTERS)
class StandbyMigrationIT {

    @TempDir
    Path dir;
    @TempDir
    Path storeDir;
    @TempDir
    Path sourceDir;

    @ParameterizedTest
    @EnumSource(names = {"ETCD_2", "ETCD_3"})
    void noMemberIsPromotedOrRestarted(PatroniStore.Kind kind) throws Exception {
        List<String> patroni = List.of(Program.PATRONI.command());
        try (PatroniStore store = new PatroniStore(kind, storeDir);
             PatroniSite site = new PatroniSite(dir, store, Replication.ASYNC, patroni);
             LocalCluster remote = LongLease.cluster(
                     ClusterBuilder.in(sourceDir).size(1).replication(Replication.ASYNC))) {
            LocalAgent source = remote.agent(0);
            YamlSettings.edit(source, settings -> ClusterSettings.copyLogins(settings, site.cluster.agent(0)));
            source.start();
            site.await("the source is a primary", () -> answers(source, "/primary"));
            site.startAsStandbyOf(source);
            try (UnbrokenWriter writer = UnbrokenWriter.start(site.cluster, source)) {
                LocalAgent first = migrate(site, writer, "run");
                first.killNode();
                site.await("another member leads", () -> leader(site).isPresent());
                first.start();
                migrate(site, writer, "rollback");
            }
        }
    }

    /** Returns the standby leader, which the command must not change. */
    private static LocalAgent migrate(PatroniSite site, UnbrokenWriter writer, String verb) throws Exception {
        LocalAgent leader = awaitReplication(site, writer);
        List<OptionalLong> before = site.postmasters();
        site.migrate(verb, false);
        assertEquals(leader, awaitReplication(site, writer));
        assertEquals(before, site.postmasters());
        return leader;
    }

    private static LocalAgent awaitReplication(PatroniSite site, UnbrokenWriter writer) {
        String laterRow = "select 1 from unbroken where pg_is_in_recovery() and number = "
                + (writer.acknowledged() + 2);
        for (LocalAgent member : site.cluster.agents()) {
            site.await(member.name() + " replays new rows", () -> answers(member, "/health")
                    && member.sql().ask(laterRow).equals(Optional.of(List.of("1"))));
        }
        site.await("a standby leader with two replicas", () -> leader(site).flatMap(leader -> leader.sql().ask(
                "select count(*) from pg_stat_replication where state = 'streaming'"))
                .equals(Optional.of(List.of("2"))));
        return leader(site).orElseThrow();
    }

    private static Optional<LocalAgent> leader(PatroniSite site) {
        return site.cluster.agents().stream().filter(member -> answers(member, "/standby-leader")).findFirst();
    }

    private static boolean answers(LocalAgent member, String check) {
        return member.rest().get(check).filter(reply -> reply.status() == 200).isPresent();
    }
}
