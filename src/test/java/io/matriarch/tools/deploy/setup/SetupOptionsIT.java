package io.matriarch.tools.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.MountOrder;
import io.matriarch.tools.drill.HaproxyProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options of {@code setup} for an instance, the ports and the synchronous mode. */
class SetupOptionsIT {

    private static final String NODES = "setup --node a=127.0.0.11 --node b=127.0.0.12 --witness w=127.0.0.13";
    private static final String POOLED = NODES + " --pgbouncer --client 127.0.0.0/24";
    private static final String SHOP = " --instance shop --port-offset 10 --port postgres=5433";
    private static final String ANSWERS = "\na=127.0.0.11\nb=127.0.0.12\n\n\n\n";

    @TempDir
    private Path top;

    private String run(int code, String input, String directory, String command) {
        FakeWorld world = new FakeWorld();
        assertEquals(code, world.run(input, (command + " --dir " + top.resolve(directory)).split(" ")), world::err);
        return world.out() + world.err();
    }

    private String text(String file) {
        return ClusterDirectory.read(top.resolve(file));
    }

    private AgentConfig config(String directory) throws Exception {
        return ConfigLoader.load(Optional.of(top.resolve(directory + "/a/matriarch.yml")), Map.of()).config();
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), part + " is not in " + text);
        }
    }

    private String files(String directory) {
        return String.join("", List.of("a/matriarch.yml", "w/witness.yml", "haproxy.cfg", "pgbouncer.ini",
                MountOrder.NAME).stream().map(file -> text(directory + "/" + file)).toList());
    }

    @Test
    void anInstanceHasItsOwnUnitsPathsAndPorts() {
        assertContains(run(0, "", "shop", POOLED + SHOP), "--now matriarch@shop\n", "--now matriarch-witness@shop\n",
                "matriarch@shop.service.d", "s,^a,matriarch-shop,", "createdb --port 5433", " port=5433 ", ":8018/");
        String files = files("shop");
        assertEquals(List.of(), files.lines()
                .filter(line -> line.matches(".*(/matriarch/|\\b(2379|2380|5432|8008|500[01]|7000)\\b).*")).toList());

        run(0, "", "shop", POOLED + " --instance shop --force");
        assertContains(run(1, "", "shop", POOLED + " --force"), "belongs to the unit matriarch@shop");
        ClusterDirectory directory = new ClusterDirectory(top.resolve("shop"));
        directory.writeHaproxy(directory.nodes());
        assertEquals(files, files("shop"));
    }

    /** Under another scope, a restarted replica would find no leader. */
    @Test
    void rewrittenFilesKeepTheScope() throws Exception {
        run(0, "", "named", NODES + " --scope 007");
        run(0, "", "named", NODES + " --force");
        assertEquals("007", config("named").scope());
        run(0, "", "named", NODES + " --force --scope shop");
        assertEquals("shop", config("named").scope());
    }

    @Test
    void oneHaproxyServesBothClusters() throws Exception {
        run(0, "", "main", NODES);
        run(0, "", "shop", NODES + SHOP);
        assertContains(text("shop/haproxy.cfg"), "listen shop-primary\n    bind *:5010\n", "check port 8018\n");
        Path both = Files.writeString(top.resolve("both.cfg"), text("main/haproxy.cfg") + text("shop/haproxy.cfg"));
        if (HaproxyProcess.isInstalled()) {
            assertContains(TestCertificates.run("sh", "-c",
                    "PATH=$PATH:/usr/sbin; haproxy -dW -c -f \"$0\" 2>&1 && echo passed", both.toString()), "passed");
        }
    }

    @Test
    void theCheckNamesWhatAnEnabledClusterAlreadyUses() throws Exception {
        run(0, "", "main", POOLED);
        run(0, "", "shop", POOLED + SHOP);
        Files.writeString(Files.createDirectory(top.resolve("matriarch")).resolve("matriarch.yml"),
                text("main/a/matriarch.yml"));
        assertEquals(List.of(), sharedKeys("main"));
        Files.createSymbolicLink(Files.createDirectories(top.resolve("systemd/system/multi-user.target.wants"))
                .resolve("matriarch.service"), top);
        assertEquals(List.of(), sharedKeys("shop"));
        assertEquals(List.of("etcd_adapter.listen", "postgresql.listen", "raft.self_addr", "restapi.listen",
                "router.listen", "postgresql.data_dir", "raft.data_dir", "watchdog.device", "scope"),
                sharedKeys("main"));
    }

    private List<String> sharedKeys(String directory) throws Exception {
        return OtherClusters.conflicts(top.resolve("matriarch-shop/matriarch.yml"), config(directory), Assertions::fail)
                .stream().map(finding -> finding.substring(0, finding.indexOf(':'))).toList();
    }

    @Test
    void refusesWhatCannotWork() {
        Map.of("--instance shop", "needs --port-offset", "--instance a/b", "lowercase",
                "--port-offset 1", "multiple of 10", "--port rest=80", "from 1024", "--port 5433", "postgres=5433",
                "--port raft=2379", "both use port 2379", "--instance shop --adopt " + top, "not with an instance",
                "--port-offset 10 --adopt " + top, "only for a new", "--synchronous-mode yes", "not off, on or quorum",
                "--synchronous-mode on --adopt " + top, "edit-config")
                .forEach((options, error) -> assertContains(run(2, "", "new", NODES + " " + options), error));
        assertContains(run(2, "", "new", "-c /etc/matriarch-shop/matriarch.yml " + NODES), "Add --instance");
        assertFalse(Files.exists(top.resolve("new")));
    }

    private String mode(String directory) throws Exception {
        return String.valueOf(config(directory).bootstrap().dcs().get("synchronous_mode"));
    }

    @Test
    void theSynchronousModeIsAnOptionAndAQuestion() throws Exception {
        run(0, "", "given", NODES + " --synchronous-mode on");
        run(0, "", "given", NODES + " --force");
        assertEquals("on", mode("given"));
        assertContains(run(0, "", "given", NODES + " --force --synchronous-mode off"), "-s synchronous_mode=off");
        assertContains(run(0, ANSWERS + "maybe\nquorum\n", "asked", "setup"), "'maybe' is not off, on or quorum");
        assertEquals("quorum", mode("asked"));
    }

    @Test
    void pipedAnswersNeedNoneForTheMode() throws Exception {
        run(0, ANSWERS, "piped", "setup");
        assertEquals("false", mode("piped"));
        String output = run(0, ANSWERS + "sesame\n", "secret", "setup --backup /backup --backup-passphrase-file -");
        assertFalse(output.contains("sesame"), output);
        assertContains(text("secret/a/matriarch.yml"), "sesame");
    }
}
