package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.config.CtlConfig;
import io.matriarch.harness.Part;
import io.matriarch.tools.cli.HttpMemberApi;
import io.matriarch.tools.cli.MemberApi;
import io.matriarch.tools.cli.OutputFormat;
import io.matriarch.tools.cli.PortState;
import io.matriarch.tools.cli.YamlText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands for members: whom they take, what they ask, send and say. */
class MemberCommandsTest {

    private final FakeWorld world = new FakeWorld();

    /** The output behind the table of members. */
    private String afterTable() {
        String text = world.out();
        return text.substring(text.lastIndexOf("-+\n") + 3);
    }

    private List<String> requests() {
        return world.requests.stream().filter(r -> !r.equals("closed")).toList();
    }

    @Test
    void restartByDialogue() {
        assertEquals(0, world.run("\ny\n14.2\n", "restart", "batman", "b"));
        assertEquals("When should the restart take place (e.g. 2026-11-20T07:02)  [now]: Are you sure you want to restart members b? [y/N]: "
                + "Restart if the PostgreSQL version is less than provided (e.g. 9.5.2)  []: Success: restart on member b\n", afterTable());
        assertEquals(List.of("GET http://b:8008/patroni patroni {}",
                "POST http://b:8008/patroni restart {postgres_version=14.2}"), requests());
    }

    @Test
    void restartOfARoleAtATime() {
        world.reply = new MemberApi.Reply(202, "Restart scheduled");
        world.published.put("c", Map.of("scheduled_restart", Map.of("schedule", "2026-11-20T08:00:00+00:00")));
        assertEquals(0, world.run("", "restart", "batman", "-r", "replica", "--scheduled", "2026-11-21T04:00", "--timeout", "30s", "--force"));
        assertEquals("Success: restart scheduled on member b\nSuccess: restart scheduled on member c\n", afterTable());
        assertEquals(List.of("POST http://b:8008/patroni restart {schedule=2026-11-21T04:00:00+00:00, timeout=30s}",
                "DELETE http://c:8008/patroni restart {}",
                "POST http://c:8008/patroni restart {schedule=2026-11-21T04:00:00+00:00, timeout=30s}"), requests());
    }

    @Test
    void restartOfThoseThatWaitForOne() {
        world.published.put("c", Map.of("pending_restart", true));
        assertEquals(0, world.run("", "restart", "batman", "--pending", "--force"));
        assertEquals(List.of("GET http://c:8008/patroni patroni {}",
                "POST http://c:8008/patroni restart {restart_pending=true}"), requests());
    }

    @Test
    void oneOfThemIsEnough() {
        assertEquals(0, world.run("", "restart", "batman", "--any", "--force"));
        assertEquals(1, requests().stream().filter(request -> request.startsWith("POST")).count());
    }

    @Test
    void whatTheServerSaysOfARestart() {
        world.reply = new MemberApi.Reply(409, "Another restart is already scheduled");
        assertEquals(1, world.run("", "restart", "batman", "a", "--force"));
        assertEquals("Failed: another restart is already scheduled on member a\n", afterTable());
        world.reply = new MemberApi.Reply(503, "restart failed");
        world.replies.put("a/patroni", new MemberApi.Reply(200, "{\"state\": \"running\"}"));
        assertEquals(1, world.run("", "restart", "batman", "a", "--force"));
        assertEquals("Failed: restart for member a, status code=503, (restart failed)\n", afterTable());
    }

    @Test
    void restartsThatCannotBe() {
        assertEquals("Error: No 'replica' among provided members\n", refusal("restart", "batman", "a", "-r", "replica", "--force"));
        assertEquals("Error: Invalid PostgreSQL version: x\n", refusal("restart", "batman", "--pg-version", "x", "--force"));
        assertEquals("Error: Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: 9\n",
                refusal("restart", "batman", "--pg-version", "9", "--force"));
        world.config.put("pause", true);
        assertEquals("Error: Can't schedule restart in the paused state\n",
                refusal("restart", "batman", "--scheduled", "2026-11-21T04:00", "--force"));
        assertEquals(2, new FakeWorld().run("", "restart", "batman", "-r", "king"));
        assertEquals(2, new FakeWorld().run("", "restart"));
        assertEquals(2, new FakeWorld().run("", "restart", "batman", "--group", "1"));
    }

    @Test
    void anAnswerOfNo() {
        assertEquals(1, world.run("now\nn\n", "restart", "batman"));
        assertEquals("Error: Aborted restart\n", world.err());
        FakeWorld later = new FakeWorld();
        assertEquals(1, later.run("2026-11-21T04:00\nn\n", "restart", "batman"));
        assertEquals("Error: Aborted scheduled restart\n", later.err());
        assertTrue(later.out().endsWith("Are you sure you want to schedule restart of members a, b, c at 2026-11-21 04:00:00+00:00? [y/N]: "));
    }

    @Test
    void whoWaitsForARestartLaterIsSeenThen() {
        world.reply = new MemberApi.Reply(202, "Restart scheduled");
        assertEquals(0, world.run("y\n\n", "restart", "batman", "b", "--pending", "--scheduled", "2026-11-21T04:00"));
        assertEquals("The nodes needing a restart will be identified at the scheduled time, and might be different from the ones showing"
                + " pending restart right now. Is this fine? [y/N]: Restart if the PostgreSQL version is less than provided (e.g. 9.5.2)  []: "
                + "Success: restart scheduled on member b\n", afterTable());
        assertEquals(List.of("POST http://b:8008/patroni restart {restart_pending=true, schedule=2026-11-21T04:00:00+00:00}"), requests());
    }

    @Test
    void oneOfThemIsNamedBeforeItIsRestarted() {
        assertEquals(1, world.run("n\n", "restart", "batman", "--any", "--scheduled", "now"));
        assertTrue(afterTable().matches("Are you sure you want to restart members [abc]\\? \\[y/N]: "), afterTable());
    }

    @Test
    void anApiThatNobodyServesIsNamed() throws IOException {
        int free;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            free = socket.getLocalPort();
        }
        MemberApi api = new HttpMemberApi(new CtlConfig(Optional.empty(), false), false);
        IOException silence = assertThrows(IOException.class, () -> api.send("GET", "http://127.0.0.1:" + free + "/patroni", "patroni", Map.of()));
        assertEquals("no agent responds at http://127.0.0.1:" + free + "/patroni, which " + PortState.REFUSED.text(), silence.getMessage());
    }

    @Test
    void aMemberThatDoesNotAnswer() {
        world.apiDown = true;
        assertEquals(1, world.run("", "reload", "batman", "--force"));
        assertEquals("Error: member a cannot be asked: connection refused\n", world.err());
    }

    @Test
    void reload() {
        world.reply = new MemberApi.Reply(202, "reload scheduled");
        assertEquals(0, world.run("y\n", "reload", "batman", "-r", "leader"));
        assertEquals("Are you sure you want to reload members a? [y/N]: Reload request received for member a and will be processed"
                + " within 10 seconds\n", afterTable());
        world.reply = new MemberApi.Reply(401, "not authenticated");
        world.run("", "reload", "batman", "a", "--force");
        assertEquals("Failed: reload for member a, status code=401, (not authenticated)\n", afterTable());
    }

    @Test
    void reinitAsksForTheMemberAndForForce() {
        world.reply = new MemberApi.Reply(503, "promote already in progress");
        assertEquals(1, world.run("b\ny\ny\n", "reinit", "batman"));
        assertEquals("Which member do you want to reinitialize [b, c]? []: Are you sure you want to reinitialize members b? [y/N]: "
                + "Failed: reinitialize for member b, status code=503, (promote already in progress)\n"
                + "Do you want to cancel it and reinitialize anyway? [y/N]: "
                + "Failed: reinitialize for member b, status code=503, (promote already in progress)\n", afterTable());
        assertEquals(List.of("POST http://b:8008/patroni reinitialize {force=false, from_leader=false}",
                "POST http://b:8008/patroni reinitialize {force=true, from_leader=false}"), requests());
    }

    @Test
    void reinitThatCannotBe() {
        assertEquals("Error: No replica among provided members\n", refusal("reinit", "batman", "a", "--force"));
        FakeWorld other = new FakeWorld();
        assertEquals(1, other.run("a\n", "reinit", "batman"));
        assertEquals("Error: a is not a member of cluster\n", other.err());
        FakeWorld nobody = new FakeWorld();
        assertEquals(1, nobody.run("", "reinit", "batman", "--force"));
        assertEquals(List.of("closed"), nobody.requests);
    }

    @Test
    @Tag(Part.LONG)
    void aFailedCloneIsNotCalledCompleted() {
        world.reply = new MemberApi.Reply(200, "{\"state\": \"stopped\"}");
        world.run("", "reinit", "batman", "b", "--force", "--wait");
        assertTrue(afterTable().contains("PostgreSQL is not known to run there"), afterTable());
    }

    @Test
    @Tag(Part.LONG)
    void reinitWaitsUntilTheReplicaIsBack() {
        world.reply = new MemberApi.Reply(200, "{\"state\": \"running\"}");
        assertEquals(0, world.run("", "reinit", "batman", "b", "--force", "--from-leader", "--wait"));
        assertEquals("Success: reinitialize for member b\nWaiting for reinitialize to complete on: b\n"
                + "Reinitialize is completed on: b\n", afterTable());
    }

    @Test
    void flushOfRestarts() {
        world.published.put("c", Map.of("scheduled_restart", Map.of("schedule", "2026-11-20T08:00:00+00:00")));
        assertEquals(0, world.run("y\n", "flush", "batman", "b", "c", "restart"));
        assertEquals("Are you sure you want to flush members b, c? [y/N]: No scheduled restart for member b\n"
                + "Success: flush scheduled restart for member c\n", afterTable());
        assertEquals(2, world.run("", "flush", "batman", "sooner"));
    }

    @Test
    void flushOfASwitchover() {
        assertEquals(0, world.run("", "flush", "batman", "switchover"));
        assertEquals("No pending scheduled switchover\n", world.out());
        world.failover = Optional.of(new FailoverRequest(Optional.of(new MemberName("a")), Optional.empty(),
                Optional.of("2026-11-20T08:00:00+00:00"), new Revision(6)));
        world.reply = new MemberApi.Reply(200, "scheduled switchover deleted");
        world.run("", "flush", "batman", "switchover");
        assertEquals("Success: scheduled switchover deleted", world.lastLine());
        world.reply = new MemberApi.Reply(404, "no switchover is scheduled");
        world.run("", "flush", "batman", "switchover");
        assertEquals("Failed: no switchover is scheduled", world.lastLine());
        world.apiDown = true;
        assertEquals(0, world.run("", "flush", "batman", "switchover"));
        assertEquals("2026-11-20 06:02:26.12345 Could not find any accessible member of cluster batman", world.lastLine());
        assertEquals(List.of("clear failover if " + new Revision(6)), world.writes);
    }

    @Test
    void dsn() {
        assertEquals(0, world.run("", "dsn"));
        assertEquals("host=10.0.0.1 port=5432\n", world.out());
        world.run("", "dsn", "batman", "-m", "c");
        assertEquals("host=10.0.0.3 port=5432", world.lastLine());
        world.run("", "dsn", "-r", "replica");
        assertEquals("host=10.0.0.2 port=5432", world.lastLine());
        assertEquals("Error: Can not find a suitable member\n", refusal("dsn", "-m", "x"));
        FakeWorld both = new FakeWorld();
        assertEquals(1, both.run("", "dsn", "-m", "a", "-r", "any"));
        assertEquals("Error: --role and --member are mutually exclusive options\n", both.err());
    }

    @Test
    void aStringThroughTheRoutersOutlastsTheLongestHold() {
        assertTrue(refusal("dsn", "--router").contains("no member publishes router.listen"));
        world.published.put("a", Map.of("router", Map.of("primary", "10.0.0.1:5000", "hold", 12.5)));
        world.published.put("c", Map.of("router", Map.of("primary", "[fd00::3]:5000", "replicas", "[fd00::3]:5001", "hold", 10)));
        world.run("", "dsn", "--router");
        assertTrue(world.lastLine().startsWith("host=10.0.0.1,fd00::3 port=5000,5000 dbname='postgres' target_session_attrs=read-write connect_timeout=8 "));
        world.run("", "dsn", "--router", "--driver", "pgx", "-r", "replica");
        assertEquals("postgres://[fd00::3]:5001/postgres?target_session_attrs=any&connect_timeout=13", world.lastLine());
        world.run("", "dsn", "--router", "--driver", "jdbc");
        assertTrue(world.lastLine().endsWith("&connectTimeout=8&tcpKeepAlive=true&sslResponseTimeout=16000"), world::lastLine);
        world.run("", "dsn", "--router", "--driver", "npgsql");
        assertEquals("Host=10.0.0.1:5000,[fd00::3]:5000;Database=\"postgres\";Target Session Attributes=primary;Host Recheck Seconds=1;Timeout=8;Keepalive=10",
                world.lastLine());
        world.run("", "dsn");
        assertEquals("host=10.0.0.1 port=5432", world.lastLine());
        world.published.put("b", Map.of("router", Map.of("primary", "nowhere")));
        assertEquals(1, world.run("", "dsn", "--router"));
        assertTrue(world.err().contains("member b publishes a router at 'nowhere'"), world::err);
    }

    @Test
    void aDriverGetsAllMembersTheLeaderFirstForWriters() {
        assertEquals(0, world.run("", "dsn", "--driver", "libpq"));
        assertEquals("host=10.0.0.1,10.0.0.2,10.0.0.3 port=5432,5432,5432 dbname='postgres' target_session_attrs=read-write"
                + " connect_timeout=3 keepalives_idle=10 keepalives_interval=5 keepalives_count=3 tcp_user_timeout=25000", world.lastLine());
        world.run("", "dsn", "--driver", "JDBC", "-r", "replica", "-d", "a b/c");
        assertEquals("jdbc:postgresql://10.0.0.2:5432,10.0.0.3:5432,10.0.0.1:5432/a%20b%2Fc?targetServerType=preferSecondary&loadBalanceHosts=true"
                + "&hostRecheckSeconds=1&connectTimeout=3&tcpKeepAlive=true", world.lastLine());
        assertEquals("Error: --driver and --member are mutually exclusive options\n", refusal("dsn", "--driver", "pgx", "-m", "a"));
    }

    @Test
    void aStrictQueryFailsWithoutAConnection() {
        assertEquals("Error: No connection to member x is available\n", refusal("query", "-m", "x", "--strict", "-c", "SELECT 1"));
    }

    @Test
    void theSuperuserIsNotMixedWithOtherCredentials() {
        assertEquals("Error: --superuser excludes --username and --password\n", refusal("query", "--superuser", "-U", "u", "-c", "SELECT 1"));
    }

    @Test
    void queryNeedsOneText() {
        assertEquals("Error: You need to specify either --command or --file\n", refusal("query"));
        FakeWorld both = new FakeWorld();
        assertEquals(1, both.run("", "query", "-c", "x", "-f", "-"));
        assertEquals("Error: --file and --command are mutually exclusive options\n", both.err());
        FakeWorld nobody = new FakeWorld();
        assertEquals(0, nobody.run("", "query", "-m", "x", "-c", "SELECT 1", "--delimiter", "|"));
        assertEquals("2026-11-20 06:02:26|No connection to member x is available\n", nobody.out());
        nobody.leader = Optional.empty();
        nobody.run("", "query", "-r", "primary", "-c", "SELECT 1");
        assertEquals("2026-11-20 06:02:26\tNo connection to role 'primary' is available", nobody.lastLine());
        nobody.run("", "query", "-c", "SELECT 1");
        assertEquals("2026-11-20 06:02:26\tNo connection is available", nobody.lastLine());
    }

    @Test
    void whyThereAreNoRowsIsSaidInEveryFormat() {
        assertEquals(0, world.run("", "query", "-m", "x", "-c", "SELECT 1", "--format", "json"));
        assertEquals("[[\"2026-11-20 06:02:26\", \"No connection to member x is available\"]]\n", world.out());
        FakeWorld yaml = new FakeWorld();
        assertEquals(0, yaml.run("", "query", "-m", "x", "-c", "SELECT 1", "--format", "yaml"));
        assertEquals(List.of(List.of("2026-11-20 06:02:26", "No connection to member x is available")), YamlText.parse(yaml.out()));
    }

    @Test
    void aServerThatCannotBeReachedSaysWhy() throws IOException {
        int free;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            free = socket.getLocalPort();
        }
        MemberSql sql = new MemberSql(Map.of(), Optional.of("u"), Optional.of("hush"), Optional.of("d"));
        String why = assertThrows(MemberSql.Refused.class, () -> sql.ask(Map.of("host", "127.0.0.1", "port", free), Optional.empty(), "SELECT 1")).getMessage();
        assertTrue(why.startsWith("connection to server at \"127.0.0.1\", port " + free + " failed: "), why);
        assertFalse(why.contains("hush"), why);
    }

    @Test
    void fractionsAreNumbers() {
        QueryRows rows = new QueryRows(List.of("f"), List.of(List.of(MemberSql.fraction("2.5")), List.of(MemberSql.fraction("2")), List.of(MemberSql.fraction("NaN"))));
        assertEquals("[{\"f\": 2.5}, {\"f\": 2.0}, {\"f\": \"NaN\"}]\n", rows.render(OutputFormat.JSON, ""));
        assertEquals("- f: 2.5\n- f: 2.0\n- f: NaN\n\n", rows.render(OutputFormat.YAML, ""));
    }

    @Test
    void variablesOfPostgresqlsToolsCount() {
        Properties given = new MemberSql(Map.of("PGOPTIONS", "-c search_path=a", "PGSSLROOTCERT", "/ca", "PGSSLCERT", "/c", "PGSSLKEY", "/k",
                "PGSSLMODE", "", "PGUSER", "u"), Optional.empty(), Optional.empty(), Optional.empty()).properties();
        assertEquals(List.of("-c search_path=a", "/ca", "/c", "/k", "u"),
                Stream.of("options", "sslrootcert", "sslcert", "sslkey", "user").map(given::getProperty).toList());
        assertNull(given.getProperty("sslmode"));
    }

    @Test
    void documentsAreValuesToPrograms() {
        QueryRows rows = new QueryRows(List.of("j"), List.of(List.of(JsonCell.of("{\"a\": [1, 2.50, null]}"))));
        assertEquals("[{\"j\": {\"a\": [1, 2.5, null]}}]\n", rows.render(OutputFormat.JSON, ""));
        assertEquals(List.of(Map.of("j", Map.of("a", Arrays.asList(1, 2.5, null)))), YamlText.parse(rows.render(OutputFormat.YAML, "")));
        assertEquals("j\n{\"a\": [1, 2.50, null]}\n", rows.render(OutputFormat.TSV, ""));
    }

    @Test
    void largeAndSmallFractionsAreWrittenShort() {
        QueryRows rows = new QueryRows(List.of("f"), Stream.of("1.5e+100", "1e+15", "1e+16", "1e-05", "0.0001", "0", "-12345.678")
                .map(text -> List.of(MemberSql.fraction(text))).toList());
        assertEquals("f\n1.5e+100\n1000000000000000.0\n1e+16\n1e-05\n0.0001\n0.0\n-12345.678\n", rows.render(OutputFormat.TSV, ""));
        assertTrue(rows.render(OutputFormat.JSON, "").startsWith("[{\"f\": 1.5e+100}, {\"f\": 1000000000000000.0}, {\"f\": 1e+16}"));
        assertTrue(rows.render(OutputFormat.YAML, "").contains("- f: 1.0e+16\n"), rows.render(OutputFormat.YAML, ""));
        assertEquals("$1,000.00", MemberSql.fraction("$1,000.00"), "money");
        assertEquals("1.000,00", MemberSql.fraction("1.000,00"));
    }

    @Test
    void rowsInAllFormats() {
        QueryRows rows = new QueryRows(List.of("n", "t"), List.of(Arrays.asList(1L, null), new ArrayList<>(List.of(2L, true))));
        assertEquals("n|t\n1|None\n2|True\n", rows.render(OutputFormat.TSV, "|"));
        assertEquals("[{\"n\": 1, \"t\": null}, {\"n\": 2, \"t\": true}]\n", rows.render(OutputFormat.JSON, ""));
        assertEquals("- n: 1\n  t: null\n- n: 2\n  t: true\n\n", rows.render(OutputFormat.YAML, ""));
        assertTrue(rows.render(OutputFormat.PRETTY, "").contains("| 2 | True |"));
    }

    @Test
    void removeAsksThreeTimes() {
        assertEquals(0, world.run("batman\nYes I am aware\na\n", "remove", "batman"));
        assertEquals(List.of("remove everything"), world.writes);
        assertTrue(world.out().endsWith("Please confirm the cluster name to remove: You are about to remove all information in DCS for"
                + " batman, please type: \"Yes I am aware\": This cluster currently is healthy. Please specify the leader name to"
                + " continue: "));
        Map.of("robin\n", "Cluster names specified do not match", "batman\nyes\n", "You did not exactly type \"Yes I am aware\"",
                "batman\nYes I am aware\nb\n", "You did not specify the current leader of the cluster").forEach((input, error) -> {
                    FakeWorld other = new FakeWorld();
                    assertEquals(1, other.run(input, "remove", "batman"));
                    assertEquals("Error: " + error + "\n", other.err());
                    assertEquals(List.of(), other.writes);
                });
    }

    @Test
    void versions() {
        assertEquals(0, world.run("", "version"));
        assertEquals("patronictl version 4.1.4\n", world.out());
        world.reply = new MemberApi.Reply(200, "{\"server_version\": 160004, \"patroni\": {\"version\": \"4.1.4\"}}");
        world.run("", "version", "batman", "b");
        assertTrue(world.out().endsWith("patronictl version 4.1.4\n\nb: Patroni 4.1.4 PostgreSQL 16.4\n"), world.out());
        world.reply = new MemberApi.Reply(200, "{\"patroni\": {\"version\": \"4.1.4\"}, \"matriarch\": {\"version\": \"0.2.0\"}}");
        world.run("", "version", "batman", "b");
        assertEquals("b: Patroni 4.1.4 Matriarch 0.2.0", world.lastLine());
        world.apiDown = true;
        world.run("", "version", "batman", "b");
        assertEquals("b: failed to get version: connection refused", world.lastLine());
    }

    @Test
    void demotionAndPromotionOfAWholeCluster() {
        assertEquals("Error: At least --host, --port or --restore-command should be specified\n", refusal("demote-cluster"));
        FakeWorld already = new FakeWorld();
        assertEquals(1, already.run("", "promote-cluster"));
        assertEquals("Error: Cluster is already in the required state\n", already.err());
        FakeWorld headless = new FakeWorld();
        headless.leader = Optional.empty();
        assertEquals(1, headless.run("", "demote-cluster", "--host", "x"));
        assertEquals("Error: Cluster has no leader, demotion is not possible\n", headless.err());
        FakeWorld no = new FakeWorld();
        assertEquals(1, no.run("n\n", "demote-cluster", "--host", "x", "--port", "5433"));
        assertEquals("Error: Aborted cluster demotion\n", no.err());
        assertTrue(no.out().endsWith("Are you sure you want to demote batman cluster? [y/N]: "));
        FakeWorld refused = new FakeWorld();
        refused.reply = new MemberApi.Reply(409, "no");
        assertEquals(1, refused.run("", "demote-cluster", "--host", "x", "--port", "5433", "--force"));
        assertEquals("Error: Failed to demote batman cluster: /config PATCH status code=409, (no)\n", refused.err());
        assertEquals("PATCH http://a:8008/patroni config {standby_cluster={host=x, port=5433}}", refused.requests.get(0));
        assertFalse(refused.out().contains("is unlocked"));
    }

    private String refusal(String... arguments) {
        FakeWorld fresh = new FakeWorld();
        fresh.config.putAll(world.config);
        assertEquals(1, fresh.run("", arguments));
        return fresh.err();
    }

    @Test
    void aSwitchoverToADelayedReplicaNamesTheDelay() {
        FakeWorld delayed = new FakeWorld();
        delayed.handsOverTo("b");
        delayed.published.put("c", Map.of(MemberRecord.APPLY_DELAY, 14_400_000));
        delayed.run("", "switchover", "--candidate", "b", "--force");
        assertEquals("", delayed.err());
        delayed.run("", "switchover", "--candidate", "c", "--force");
        assertTrue(delayed.err().startsWith("c applies WAL with a delay of 4 h"), delayed.err());
    }
}
