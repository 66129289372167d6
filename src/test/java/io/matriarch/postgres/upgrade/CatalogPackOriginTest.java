package io.matriarch.postgres.upgrade;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.ControlData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link UpgradeFilesTest} shows that a follower does not link if its origin is not the pack's. */
class CatalogPackOriginTest {
    private static String origin(boolean checksums) {
        return CatalogPack.origin(new ControlData("42", "shut down", new Timeline(2), Lsn.parse("0/3000028"), Lsn.ZERO,
                Timeline.UNKNOWN, checksums, true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPackMatchesOnlyIfItNamesTheSameChecksumSetting(boolean checksums) {
        assertNotEquals("42 2 0/3000028", origin(checksums), "the origin that 0.2.0 writes");
        assertNotEquals(origin(!checksums), origin(checksums));
    }
}
