package io.matriarch.tools.upgrade;

import static io.matriarch.harness.SampleUpgrade.A;
import static io.matriarch.harness.SampleUpgrade.B;
import static io.matriarch.harness.SampleUpgrade.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Order;
import io.matriarch.cluster.UpgradeOperation.Report;
import io.matriarch.tools.cli.CtlError;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each case changes a healthy cluster of three members, of which a is the primary. */
class UpgradeWishTest {
    private static final ClusterKeys KEYS = ClusterKeys.of("service", "main");
    private static final String PRIMARY = "{'role':'primary','state':'running','operations':['upgrade']}";
    private static final String REPLICA = PRIMARY.replace("'primary'", "'replica','replication_state':'streaming'");

    private final Map<String, String> keys = new HashMap<>(Map.of(KEYS.leader(), "a", KEYS.config(), "{}",
            KEYS.initialize(), "42", KEYS.member(A), PRIMARY, KEYS.member(B), REPLICA, KEYS.member(C), REPLICA));

    private Order order(Optional<MemberName> wayBack, boolean noWayBack) {
        ClusterView view = ClusterDocuments.view(KEYS, new Revision(9), keys.entrySet().stream().map(key ->
                new StoredKey(key.getKey(), key.getValue().replace('\'', '"'), new Revision(3), LeaseId.NONE))
                .toList());
        return new UpgradeWish(18, Optional.empty(), wayBack, noWayBack, List.of(), false, true, Duration.ZERO)
                .order(view, 15);
    }

    private void assertParts(Order order, String parts, String givenUp) {
        assertEquals(parts, Stream.of(order.follower(), order.held())
                .map(part -> part.map(MemberName::value).orElse("-")).collect(Collectors.joining()));
        UpgradeOperation checked = UpgradeOperation.begin("u", "ann", Instant.EPOCH, order, Optional.empty())
                .with(next -> order.members().forEach(name -> next.reports.add(new Report(name, Optional.empty(),
                        List.of(), List.of(), Optional.of(Duration.ofSeconds(3))))));
        assertEquals(givenUp, UpgradePlan.of(checked, true, true, true).remarks().stream()
                .filter(remark -> remark.startsWith("Given up")).map(remark -> remark.replaceFirst("\\..*", ""))
                .collect(Collectors.joining()));
    }

    @Test
    void theSynchronousReplicaFollowsAndAnotherIsHeld() {
        assertParts(order(Optional.empty(), false), "bc", "");
        keys.put(KEYS.sync(), "{'leader':'a','sync_standby':'c'}");
        assertParts(order(Optional.empty(), false), "cb", "");
        assertParts(order(Optional.of(C), false), "bc", "");
        assertParts(order(Optional.empty(), true), "c-", "Given up: the way back");
    }

    @Test
    void theFewerMembersTheMoreIsGivenUp() {
        keys.remove(KEYS.member(C));
        assertParts(order(Optional.empty(), false), "b-", "Given up: the way back");
        assertParts(order(Optional.of(B), false), "-b", "Given up: a failover");
        keys.remove(KEYS.member(B));
        assertParts(order(Optional.empty(), false), "--", "Given up: the way back");
    }

    static Stream<Arguments> obstacles() {
        return Stream.of(Arguments.of(KEYS.member(C), REPLICA.replace("'upgrade'", ""), "a major upgrade: c."),
                Arguments.of(KEYS.member(C), REPLICA.replace("running", "stopped"), "not running on c."),
                Arguments.of(KEYS.member(C), REPLICA.replace("}", ",'pending_restart':true}"), "pending on c."),
                Arguments.of(KEYS.config(), "{'pause':true}", "paused"),
                Arguments.of(KEYS.config(), "{'standby_cluster':{'host':'far'}}", "a standby cluster"),
                Arguments.of(KEYS.leader(), "gone", "no running primary"));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void anUnfitClusterIsRefused(String key, String value, String expected) {
        keys.put(key, value);
        String said = assertThrows(CtlError.class, () -> order(Optional.empty(), false)).getMessage();
        assertTrue(said.contains(expected), said);
    }

    @Test
    void strictModeNeedsAFollower() {
        keys.remove(KEYS.member(C));
        keys.put(KEYS.config(), "{'synchronous_mode':true,'synchronous_mode_strict':true}");
        String said = assertThrows(CtlError.class, () -> order(Optional.of(B), false)).getMessage();
        assertTrue(said.contains("commits would wait"), said);
    }
}
