package io.matriarch.harness;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The records of a site switchover at each step. */
public final class SampleSiteChange {
    public static final Map<String, Object> SOURCE = Map.of("host", "far");
    public static final SiteChange.End END = new SiteChange.End(new Timeline(1), new Lsn(6001));

    private SampleSiteChange() {
    }

    public static SiteChange demoting() {
        SiteChange.Demotion demotion = new SiteChange.Demotion(SOURCE, Duration.ofSeconds(7),
                List.of("https://far:8008/patroni"), Map.of("host", "near"));
        return new SiteChange(SiteChange.KIND, "s1", "ops@near", Instant.parse("2026-11-20T06:00:00Z"),
                SiteChange.Step.DEMOTING, Optional.of(demotion), Optional.empty(), Optional.empty());
    }

    public static SiteChange stopped() {
        return demoting().stoppedAt(END);
    }

    /** Returns the record of a site that was promoted without the final position of the other. */
    public static SiteChange promotedBlindly(String systemIdentifier) {
        SiteChange.Opening opening =
                new SiteChange.Opening(systemIdentifier, Optional.empty(), Optional.of(new Timeline(11)));
        return new SiteChange(SiteChange.KIND, "s2", "ops@far", demoting().begun(), SiteChange.Step.FINISHED,
                Optional.empty(), Optional.empty(), Optional.of(opening));
    }

    /** Returns the record of a finished restore to this timeline. */
    public static RestoreOperation restoreInDrill(String systemIdentifier, Timeline timeline) {
        RestoreOperation.Target latest = new RestoreOperation.Target(RestoreOperation.TargetKind.LATEST, "");
        RestoreOperation.Order order =
                new RestoreOperation.Order(latest, timeline, "", new MemberName("c"), false, false, true);
        return RestoreOperation.begin("r1", "ops", demoting().begun(), order, Optional.empty()).with(next -> {
            next.step = RestoreOperation.Step.FINISHED;
            next.floor = Optional.of(new RestoreOperation.Floor("r1", systemIdentifier, timeline, Optional.empty()));
        });
    }

    /** Returns the operations of a cluster whose key has this text. */
    public static Operations stored(String text) {
        ClusterKeys keys = ClusterKeys.of("service", "main");
        return ClusterDocuments.view(keys, new Revision(9),
                List.of(new StoredKey(keys.siteChange(), text, new Revision(8), LeaseId.NONE))).operations();
    }

    public static Operations stored(SiteChange change) {
        return stored(Versioned.text(change));
    }
}
