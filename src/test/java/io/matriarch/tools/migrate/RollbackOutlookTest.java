package io.matriarch.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigDocument;
import io.matriarch.config.ConfigException;
import io.matriarch.config.HostPort;
import io.matriarch.config.Network;
import io.matriarch.tools.migrate.OldStore.Reading;
import io.matriarch.tools.migrate.Orders.Agent;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a rollback refuses, announces and overcomes. No address is contacted. */
class RollbackOutlookTest {

    private static final String FILE = """
            scope: main
            name: b
            consul: {host: store}
            restapi: {listen: 'b:8008', connect_address: 'b:8008'}
            postgresql:
              listen: b:5432
              connect_address: b:5432
              data_dir: /data
              authentication:
                superuser: {username: postgres, password: a}
                replication: {username: replicator, password: b}
            """;
    private static final String BY_MEMBERSHIP = "restapi: {allowlist_include_members: true}";
    private static final String NEW_RULES = "{\"synchronous_mode\":true,\"postgresql\":{\"pg_hba\":[\"new\"]}}";

    private PatroniWorld world = new PatroniWorld(false);
    private OldStore store = OldStore.UNREADABLE;
    private List<Path> missing = List.of();
    private boolean isComplete = true;
    private boolean hasUnit = true;
    private boolean staysHere = true;

    /** Gives Patroni's file these keys, which the agent's lacks. */
    private WayBack files(String keys) throws ConfigException {
        ConfigDocument agent = ConfigDocument.of(Map.of("agent", FILE));
        MemberFiles files = new MemberFiles("patroni.yml", agent.with(Map.of("more", keys)), agent, isComplete, missing,
                hasUnit);
        WayBack.Route route = new WayBack.Route(Network.parse("10.0.0.2").orElseThrow().address(), staysHere);
        world.way = new WayBack(List.of(files), store, Optional.empty(), address -> Optional.of(route));
        return world.way;
    }

    private void assertSaid(String words) {
        assertTrue(world.said.stream().anyMatch(line -> line.contains(words)), () -> String.join("\n", world.said));
    }

    private void assertRollsBack(String... announced) {
        world.said.clear();
        world.afterStop = () -> List.of(announced).forEach(this::assertSaid);
        world.rollback();
        List.of(announced).forEach(this::assertSaid);
        assertTrue(world.running.values().stream().allMatch(Agent.PATRONI::equals));
        assertEquals(List.of(world.primary, world.primary), List.of(world.lock, world.syncLeader));
        assertFalse(world.isPaused());
    }

    private void assertRefused(String words) {
        assertThrows(MigrationException.class, world::rollback);
        assertTrue(world.said.stream().anyMatch(line -> line.startsWith("BAD") && line.contains(words)),
                () -> String.join("\n", world.said));
        assertEquals(Collections.nCopies(3, Agent.OURS), List.copyOf(world.running.values()));
        assertFalse(world.fresh().read().view().isPaused());
    }

    @ParameterizedTest
    @CsvSource({"a, false", "b, false", "c, false", "a, true", "c, true"})
    void aPatroniThatAdmitsOnlyMembersGetsTheConfigurationFromAnyHost(String host, boolean raft) throws Exception {
        world = new PatroniWorld(raft);
        world.run();
        world.put("config", NEW_RULES, 0);
        files(BY_MEMBERSHIP);
        world.admitsOnlyMembers = true;
        world.here = host;
        assertRollsBack(host.equals("a") ? "run the command on a replica's host" : "postgresql.pg_hba");
        assertEquals(Map.of("pg_hba", List.of("new")), world.config.get("postgresql"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerSourceStopsTheRollbackOnlyIfAReplicaRejectsThisHost(boolean rejects) throws Exception {
        world.config.put("standby_cluster", Map.of("host", "remote"));
        world.run();
        world.put("config", NEW_RULES, 0);
        files(BY_MEMBERSHIP);
        world.admitsOnlyMembers = rejects;
        world.here = "a";
        if (rejects) {
            assertThrows(MigrationException.class, world::rollback);
            assertSaid("the rollback stops there");
            assertEquals(List.of(Agent.OURS, Agent.PATRONI, Agent.OURS), List.copyOf(world.running.values()));
            world.here = "c";
            assertRollsBack();
        } else {
            assertRollsBack("run the command on a replica's host");
        }
        assertFalse(world.config.containsKey("standby_cluster"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            restapi: {allowlist: [10.0.1.0/24]}                          | Add 10.0.0.2 to restapi.allowlist
            restapi: {certfile: /a.crt, keyfile: /a.key}                 | has TLS only under Patroni
            restapi: {listen: 'b:8009', connect_address: 'b:8009'}       | has the port 8008
            """)
    void aRestApiThatAVariableMayChangeIsOnlyAnnounced(String keys, String words) throws Exception {
        world.run();
        isComplete = false;
        files(keys);
        assertRollsBack(words);
    }

    @Test
    void aResumedStoreIsRefusedEvenIfAVariableMayReplaceIt() throws Exception {
        world.run();
        isComplete = false;
        store = name -> new Reading.Value("{}");
        files("name: b");
        assertRefused("is not paused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResumedOrEmptiedStoreIsNoObstacleWithoutAReplica(boolean isEmptied) throws Exception {
        world.run();
        for (String key : List.of("members/b", "members/c")) {
            world.fresh().settle(seen -> seen.key(key).map(found -> seen.change().delete(key)));
        }
        store = name -> isEmptied ? new Reading.Absent(name) : new Reading.Value("{}");
        List<Check> checks = new RollbackOutlook(files("name: a"), world.fresh().read()).checks();
        assertEquals(List.of(Check.Verdict.NOTICE), checks.stream()
                .filter(check -> check.subject().equals("Patroni's store")).map(Check::verdict).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            restapi: {allowlist: [10.0.1.0/24]}                          | Add 10.0.0.2 to restapi.allowlist
            restapi: {authentication: {username: u, password: p}}        | would answer 401
            restapi: {certfile: /a.crt, keyfile: /a.key}                 | has TLS only under Patroni
            restapi: {listen: 'b:8009', connect_address: 'b:8009'}       | has the port 8008
            """)
    void aCertainFailureIsRefusedBeforeThePause(String keys, String words) throws Exception {
        world.run();
        files(keys);
        assertRefused(words);
        files("tags: {nofailover: true}");
        assertRollsBack("differ in Patroni's file, which applies again: tags.nofailover");
    }

    @ParameterizedTest
    @ValueSource(strings = {"allowlist: [10.0.0.0/24]", "allowlist: [10.0.1.1, admin-host]",
        "allowlist: [10.0.1.1], allowlist_include_members: true", "listen: 'b:8009'"})
    void whatMayWorkIsNotRefused(String keys) throws Exception {
        world.run();
        files("restapi: {" + keys + "}");
        assertRollsBack();
    }

    @Test
    void whatAVariableATranslationOrTheUnitMayCureIsOnlyAnnounced() throws Exception {
        world.run();
        isComplete = false;
        staysHere = false;
        missing = List.of(Path.of("/raft"));
        store = name -> new Reading.Absent("/service/main/" + name);
        files("restapi: {allowlist: [10.0.1.1], authentication: {username: u, password: p}}\n"
                + "raft: {self_addr: 'b:1', data_dir: /raft}");
        assertRollsBack("403", "401", "has no key /service/main/config", "install -d -o postgres -g postgres /raft");
    }

    @Test
    void aRemovedPatroniOrAResumedStoreIsRefused() throws Exception {
        world.run();
        hasUnit = false;
        store = name -> new Reading.Value("{\"ttl\":30}");
        files("name: b");
        assertRefused("is not installed");
        assertRefused("is not paused");
        hasUnit = true;
        store = name -> new Reading.Silent(List.of(new HostPort("store", 2379)));
        files("name: b");
        assertRollsBack("does not answer at [store:2379]");
    }

    @Test
    void anEmptiedStoreIsAnnouncedAndNamedAgainIfTheRollbackStops() throws Exception {
        world.run();
        store = name -> new Reading.Absent(name);
        files("name: b");
        world.admitsNobody = true;
        assertThrows(MigrationException.class, world::rollback);
        assertSaid("has no key config");
        assertTrue(world.fresh().read().view().isPaused(), "it has begun");
        world.admitsNobody = false;
        assertRollsBack("has no key config");
    }

    @Test
    void aMemberThatIsLeftOutIsNoObstacle() throws Exception {
        world.run();
        hasUnit = false;
        files("name: gone");
        assertRollsBack();
    }

    @Test
    void aStuckRollbackNamesTheWayOutAndNoCheckBlocksIt() throws Exception {
        world.run();
        world.admitsNobody = true;
        String message = assertThrows(MigrationException.class, world::rollback).getMessage();
        assertTrue(message.contains("restapi.allowlist") && message.contains("reload"), message);
        assertSaid("does not fail over");
        world.admitsNobody = false;
        files("restapi: {allowlist: [10.0.1.1]}");
        assertRollsBack("Add 10.0.0.2");
    }

    @Test
    void anUnfinishedMigrationIsRolledBackDespiteAFinding() throws Exception {
        world.operatorMasks = false;
        assertThrows(MigrationException.class, world::run);
        files("restapi: {allowlist: [10.0.1.1]}");
        assertRollsBack("Add 10.0.0.2");
    }

    @Test
    void aReturningReplicaAppliesTodaysConfigurationAtOnce() {
        world.run();
        world.put("config", NEW_RULES, 0);
        world.stuckUntil = world.seconds + 40; // no cycle comes by itself
        world.afterStop = () -> world.running.forEach((name, program) -> assertTrue(
                program == Agent.OURS || world.applied.get(name).containsKey("postgresql"), name));
        world.rollback();
        assertSaid("postgresql.pg_hba");
    }

    @Test
    void followingALostFormerPrimaryIsAnnounced() {
        world = new PatroniWorld(true);
        world.run();
        world.lose("a");
        world.fresh().settle(seen -> seen.key("members/a").map(key -> seen.change().delete("members/a")));
        world.failOver();
        assertRollsBack("follows the former primary a");
    }

    @Test
    void onlyTheFilesOfPatronisRaftAreMoved() {
        world = new PatroniWorld(true);
        world.run();
        assertRollsBack("Keep the directory");
    }

    @ParameterizedTest
    @CsvSource({"true, true, false", "true, false, true", "false, true, true"})
    void theModeIsToggledUnlessTheStoreShowsTheNewLeader(boolean corrects, boolean isReadable, boolean toggles)
            throws Exception {
        world.run();
        world.failOver();
        world.version = "4.1.1";
        world.correctsSyncLeader = corrects;
        if (isReadable) {
            store = name -> new Reading.Value(name.equals("config") ? "{\"pause\":true}"
                    : "{\"leader\":\"" + world.syncLeader + "\",\"sync_standby\":\"c\"}");
        }
        files("name: b");
        assertRollsBack();
        assertEquals(toggles, world.changes.contains(Map.of("synchronous_mode", false)));
    }

    @Test
    void anEtcd3ThatIsDownOrARemovedPatroniIsNoticedBeforeThePause() throws Exception {
        MigrationWorld etcd3 = new MigrationWorld();
        etcd3.run();
        etcd3.isOldStoreDown = true;
        assertThrows(MigrationException.class, etcd3.migration()::rollback);
        etcd3.isOldStoreDown = false;
        hasUnit = false;
        WayBack removed = files("name: b");
        assertThrows(MigrationException.class, () -> etcd3.migration().rollback(removed));
        assertFalse(MigrationWorld.picture(etcd3.fresh).view().isPaused());
        hasUnit = true;
        etcd3.migration().rollback(files("restapi: {allowlist: [10.0.1.1], certfile: /a.crt, keyfile: /a.key}"));
        assertTrue(etcd3.running.values().stream().allMatch(Agent.PATRONI::equals));
    }
}
