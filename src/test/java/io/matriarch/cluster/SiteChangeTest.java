package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.SampleSiteChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The stored forms of sites. */
class SiteChangeTest {
    @Test
    void theFormatIsThatOfTheGoldenFile() throws IOException {
        List<SiteChange> records = List.of(SampleSiteChange.demoting(), SampleSiteChange.stopped(),
                SampleSiteChange.stopped().aborted("42"), SampleSiteChange.promotedBlindly("42"));
        List<String> golden = Files.readAllLines(Path.of("src/test/resources/golden/site-key-v1.txt"));
        assertEquals(golden, records.stream().map(Versioned::text).toList());
        assertEquals(records,
                golden.stream().map(line -> SampleSiteChange.stored(line).site().value().orElseThrow()).toList());
    }

    @ParameterizedTest
    @EnumSource(SiteChange.Step.class)
    void aVersionThatKnowsOnlyTheHeaderSeesWhetherItIsOpen(SiteChange.Step step) {
        SiteChange change = SampleSiteChange.stopped().at(step);
        Operations later = SampleSiteChange.stored(Versioned.text(change).replace("\"format\":1", "\"format\":2"));
        assertEquals(change.isOpen(), !later.open().isEmpty());
    }

    @Test
    void theStatusAndTheFailoverKeyHavePatronisFields() {
        ClusterKeys keys = ClusterKeys.of("service", "main");
        ClusterStatus status = new ClusterStatus(new Lsn(7), Map.of(), List.of(), Optional.of("east"));
        String failover = ClusterDocuments.failover(Optional.of(new MemberName("a")), Optional.empty(),
                Optional.empty(), Optional.empty(), Optional.of("west"));
        assertEquals("{\"optime\":7,\"current_site\":\"east\"}", ClusterDocuments.status(status));
        assertEquals("{\"leader\":\"a\",\"site\":\"west\"}", failover);
        ClusterView view = ClusterDocuments.view(keys, new Revision(2), List.of(
                new StoredKey(keys.status(), ClusterDocuments.status(status), new Revision(1), LeaseId.NONE),
                new StoredKey(keys.failover(), failover, new Revision(2), LeaseId.NONE)));
        assertEquals(status, view.status());
        assertEquals(Optional.of("west"), view.failover().orElseThrow().site());
    }
}
