package io.matriarch.beside;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** As {@link BesideIT}, with two clusters: sites that change their roles, and a restore into a new cluster. On request alone. */
@Tag(Part.CLUSTERS)
class TwoClustersIT {

    private static final String PROMOTED_FIRST = "the standby site is promoted, then the former primary site becomes its standby";
    private static final String DEMOTED_FIRST = "the primary site becomes the standby of the other one, which is then promoted";
    private static final String RESTORE = "a restore into a new cluster with recovery_conf";
    private static final String RESTORE_KEEPING = "a restore into a new cluster with keep_existing_recovery_conf";

    static final List<String> SEQUENCES = List.of(PROMOTED_FIRST, DEMOTED_FIRST, RESTORE, RESTORE_KEEPING);

    private static final Outcomes OUTCOMES = new Outcomes(Path.of("target", "two-clusters.txt"));

    @TempDir
    Path firstDir;
    @TempDir
    Path secondDir;
    @TempDir
    Path stores;

    private final Deque<Site> sites = new ArrayDeque<>();

    /** A cluster with what is done to it. */
    private record Played(String name, Site site, Picture picture, Steps steps) {

        void run(String... all) throws Exception {
            for (String step : all) {
                steps.run(step);
            }
        }

        int port() {
            return picture.member("a").site().postgresPort();
        }

        List<String> lines() {
            List<String> lines = new ArrayList<>(steps.refused());
            lines.add("began with " + picture.beginning());
            lines.addAll(picture.lines(false));
            for (String letter : List.of("a", "b").subList(0, site.cluster().agents().size())) {
                lines.add("rows of " + letter + ": " + picture.member(letter).sql().ask("select n from written order by n")
                        .map(rows -> String.join(" ", rows)).orElse("unknown"));
            }
            return lines.stream().map(line -> name + " " + line).toList();
        }
    }

    @AfterEach
    void end() {
        sites.forEach(Site::close);
    }

    /** The second cluster may have got the roles of the first, so its superuser, whom the test is, needs no password. */
    private Played found(String name, int size, Path dir, Consumer<YamlSettings> change) throws Exception {
        Site site = new Site(Outcomes.product(), size, dir, Files.createDirectory(stores.resolve(name)));
        sites.push(site);
        for (LocalAgent agent : site.cluster().agents()) {
            if (site.product() == Product.MATRIARCH) {
                YamlSettings.edit(agent, LongLease::add);
            }
            YamlSettings.edit(agent, change.andThen(TwoClustersIT::trustSuperuser));
        }
        site.start();
        Picture picture = site.picture();
        return new Played(name, site, picture, new Steps(site, picture, false));
    }

    private static void trustSuperuser(YamlSettings settings) {
        List<String> rules = new ArrayList<>(
                List.of("host all postgres 127.0.0.1/32 trust", "host replication postgres 127.0.0.1/32 trust"));
        rules.addAll(settings.items("postgresql.pg_hba"));
        settings.change("postgresql.pg_hba", rules);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {PROMOTED_FIRST, DEMOTED_FIRST})
    void sitesChangeTheirRoles(String name) throws Exception {
        assumeTrue(Outcomes.isWanted(name, false), "done with -Dmatriarch.beside=all");
        YamlSettings slots = YamlSettings.parse("other_site: {type: physical}");
        Played first = found("first", 2, firstDir, settings -> settings.add("bootstrap.dcs.slots", slots));
        first.run("psql $a create table written (n int)", "psql $a insert into written values (1)");
        Played second = found("second", 2, secondDir, settings -> ClusterSettings
                .copyLogins(settings, first.picture().member("a")).add("bootstrap.dcs.slots", slots)
                .add("bootstrap.dcs.standby_cluster",
                        Map.of("host", "127.0.0.1", "port", first.port(), "primary_slot_name", "other_site")));

        if (name.equals(PROMOTED_FIRST)) {
            promote(second);
        }
        first.run("psql $a insert into written values (2)"); // lost if the other site writes already
        demote(first, second);
        if (name.equals(DEMOTED_FIRST)) {
            promote(second);
        }
        second.run("psql $a insert into written values (3)");
        first.run("await ^[ab]: standby_leader running, streams");
        if (Outcomes.product() == Product.MATRIARCH) { // Patroni may leave it behind
            first.run("await ^[ab]: replica running, streams");
        }
        judge(name, first, second);
    }

    private static void promote(Played cluster) throws Exception {
        cluster.run(Outcomes.product() == Product.PATRONI ? "patronictl edit-config demo --force -q -s standby_cluster=null"
                : "matriarch promote-cluster demo --force");
        cluster.site().await("it takes writes", () -> cluster.site().cluster().primary().isPresent());
    }

    private static void demote(Played cluster, Played source) throws Exception {
        cluster.run(Outcomes.product() == Product.PATRONI ? "patronictl edit-config demo --force -q -s standby_cluster.host=127.0.0.1"
                + " -s standby_cluster.port=" + source.port() + " -s standby_cluster.primary_slot_name=other_site"
                : "matriarch demote-cluster demo --force --host 127.0.0.1 --port " + source.port() + " --primary-slot-name other_site");
        cluster.site().await("it takes no writes", () -> cluster.site().cluster().primary().isEmpty());
    }

    /** Rows 1 and 2 are older than the point in time to restore; the backup itself has row 1 alone. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({RESTORE + ", false", RESTORE_KEEPING + ", true"})
    void aBackupBecomesANewCluster(String name, boolean keeps) throws Exception {
        assumeTrue(Outcomes.isWanted(name, false), "done with -Dmatriarch.beside=all");
        Played first = found("first", 1, firstDir, settings -> { });
        first.run("psql $a create table written (n int)", "psql $a insert into written values (1)");
        Path backup = firstDir.resolve("backup");
        List<String> command = new ArrayList<>(first.site().account().prefix());
        command.addAll(List.of(first.site().binDir().resolve("pg_basebackup").toString(), "-h", "127.0.0.1", "-p", String.valueOf(first.port()), "-U",
                "postgres", "-D", backup.toString(), "-F", "tar", "-X", "fetch", "-c", "fast"));
        Steps.command(Map.of(), command);
        first.run("psql $a insert into written values (2)", "psql $a select pg_create_restore_point('wanted')",
                "psql $a insert into written values (3)", "psql $a select pg_switch_wal()");

        Map<String, String> recovery = Map.of("recovery_target_name", "wanted", "recovery_target_action", "promote", "restore_command",
                "cp " + first.picture().member("a").site().dataDir().resolve("pg_wal") + "/%f %p");
        String unpack = "for word; do case $word in --datadir=*) data=${word#--datadir=};; esac; done\nset -e\nmkdir -p -m 700 $data\ntar -x -f "
                + backup.resolve("base.tar") + " -C $data\n" + (keeps ? "touch $data/recovery.signal\ncat >> $data/postgresql.auto.conf <<END\n"
                + recovery.entrySet().stream().map(e -> e.getKey() + " = '" + e.getValue() + "'\n").collect(Collectors.joining()) + "END\n" : "");
        Path script = Product.script(firstDir.resolve("unpack.sh"), unpack, first.site().account());
        Map<String, Object> method = keeps ? Map.of("command", script, "keep_existing_recovery_conf", true)
                : Map.of("command", script, "recovery_conf", recovery);
        Played second = found("second", 2, secondDir,
                settings -> settings.add("bootstrap.method", "unpack").add("bootstrap.unpack", method));
        second.run("psql $a insert into written values (4)");
        judge(name, second);
    }

    private void judge(String name, Played... all) throws IOException {
        OUTCOMES.judge(name, quiet -> Site.steady(() -> List.of(all).stream().flatMap(cluster -> cluster.lines().stream()).toList(), quiet));
    }
}
