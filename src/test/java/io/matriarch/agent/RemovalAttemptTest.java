package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.agent.AfterRemoval.Server;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.contract.MemoryReplicatedStore;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.tools.NotedRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalAttemptTest {

    private static final String FORMER = "7000000000000000001";
    private static final Optional<String> PRESENT = Optional.of("7000000000000000002");
    private static final Duration SOON = Duration.ofMillis(20);

    private final MemoryReplicatedStore store = new MemoryReplicatedStore();
    private final StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("service", "demo"));
    private NotedRemoval note;

    @BeforeEach
    void noteTheRemoval(@TempDir Path dir) throws IOException {
        dcs.writeInitialize(FORMER, true, SOON);
        note = new NotedRemoval(Files.writeString(dir.resolve("note"), FORMER), FORMER);
    }

    @Test
    void anAgentThatKeepsTheLockOfItsPrimaryRemovesNothing() throws Exception {
        assertInstanceOf(WriteResult.Rejected.class, remove(true));
        assertEquals(Optional.of(FORMER), identifier());
    }

    @Test
    void aCallWithoutAnAnswerIsRepeated() throws Exception {
        store.failNext(MemoryReplicatedStore.Fault.LOST);
        assertInstanceOf(WriteResult.Applied.class, remove(false));
        assertEquals(PRESENT, identifier());
    }

    @Test
    void aRefusalAfterAWriteWithoutAnAnswerProvesNothing() throws Exception {
        dcs.writeConfig(Map.of("pause", true), Optional.empty(), SOON);
        publish(1, PostgresRole.PRIMARY);
        AtomicBoolean probed = new AtomicBoolean();
        AfterRemoval founder = new AfterRemoval(Optional.empty(), Map.of(), Server.OTHER, member -> {
            if (!probed.getAndSet(true)) { // the write follows the probe
                store.failNext(MemoryReplicatedStore.Fault.ANSWER_LOST);
            }
            return false;
        });
        WriteResult result = new RemovalAttempt(dcs, Optional.empty(), () -> false).remove(note, founder);
        assertEquals(Optional.empty(), identifier());
        assertInstanceOf(WriteResult.Unknown.class, result);
    }

    @Test
    void thePauseIsKeptByTheSameTransaction() throws Exception {
        dcs.writeConfig(Map.of("pause", true, "ttl", 99), Optional.empty(), SOON);
        long before = view().revision().value();
        remove(false, Optional.of(FORMER), Server.STANDBY_LEFT_IN_PAUSE);
        assertEquals(before + 1, view().revision().value());
        assertEquals(Set.of("pause", "loop_wait"), view().config().document().keySet());
    }

    @Test
    void thePauseEndsOnTheNodeOfThePrimary() throws Exception {
        dcs.writeConfig(Map.of("pause", true), Optional.empty(), SOON);
        remove(false, Optional.of(FORMER), Server.RUNNING_PRIMARY);
        assertEquals(Set.of("loop_wait"), view().config().document().keySet());
    }

    @Test
    void thePauseEndsWhenNoServerRuns() throws Exception {
        dcs.writeConfig(Map.of("pause", true), Optional.empty(), SOON);
        remove(false, Optional.of(FORMER), Server.OTHER);
        assertEquals(Set.of("loop_wait"), view().config().document().keySet());
    }

    @Test
    void aNodeWithoutDataKeepsThePauseOnlyForAPrimaryThatListens() {
        dcs.writeConfig(Map.of("pause", true), Optional.empty(), SOON);
        AfterRemoval allListen = new AfterRemoval(Optional.empty(), Map.of(), Server.OTHER, member -> true);
        AfterRemoval noneListens = new AfterRemoval(Optional.empty(), Map.of(), Server.OTHER, member -> false);
        publish(1, PostgresRole.REPLICA);
        assertFalse(allListen.staysPaused(FORMER, view()));
        publish(2, PostgresRole.PRIMARY);
        assertTrue(allListen.staysPaused(FORMER, view()));
        assertFalse(noneListens.staysPaused(FORMER, view()));
    }

    @Test
    void aFounderThatStaysPausedStoresItsInitialConfiguration() {
        AfterRemoval founder = new AfterRemoval(Optional.empty(), Map.of("ttl", 40), Server.OTHER, member -> true);
        assertEquals(Map.of("ttl", 40, "pause", true), founder.config(true));
        assertEquals(Map.of(), founder.config(false));
    }

    private void publish(int number, PostgresRole role) {
        MemberRecord member = new MemberRecord(Optional.empty(), Optional.empty(), "running", role, "4.1.0",
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), true,
                Map.of(), Map.of());
        dcs.publishMember(new MemberName("node" + number), member, new LeaseId(number), Duration.ofSeconds(30), SOON);
    }

    private WriteResult remove(boolean keptHere) throws IOException, InterruptedException {
        return remove(keptHere, PRESENT, Server.OTHER);
    }

    private WriteResult remove(boolean keptHere, Optional<String> data, Server server)
            throws IOException, InterruptedException {
        AfterRemoval after = new AfterRemoval(data, Map.of("loop_wait", 10), server, member -> false);
        return new RemovalAttempt(dcs, Optional.empty(), () -> keptHere).remove(note, after);
    }

    private ClusterView view() {
        return dcs.view(Duration.ZERO, SOON).orElseThrow();
    }

    private Optional<String> identifier() {
        return view().initialize();
    }
}
