package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a standby cluster answers when it is asked whether it could become the primary site. */
class SitePromotionTest {

    @Test
    void aSiteThatHasNeverListedItsRepositoryWouldBePromoted() {
        Situation standby = Situation.leading().member(Situation.A, PostgresRole.STANDBY_LEADER, Map.of());
        standby.history = TimelineHistory.ABSENT;
        standby.config = Map.of("standby_cluster", Map.of("host", "other-site"),
                "backup", Map.of("repository", Map.of("path", "/backup")));
        ClusterView view = standby.seen().cluster().orElseThrow();

        assertEquals(Optional.of(new SitePromotion(Situation.A, Optional.empty())),
                SitePromotion.of(view, new Timeline(1), new Lsn(5000)));
    }
}
