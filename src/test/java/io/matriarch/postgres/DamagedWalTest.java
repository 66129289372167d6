package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.postgres.DamagedWal.Damage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DamagedWalTest {

    private int scans;

    @Test
    void scansThatNeverAgreeEndWithoutDeclaringTheWalIntact() {
        assertFalse(confirm(1, 2, 3, 4, 5, 6, 7, 8).orElseThrow().confirmed());
        assertEquals(4, scans);
    }

    @Test
    void twoScansInARowConfirmTheDamage() {
        Damage damage = confirm(1, 2, 2, 3).orElseThrow();
        assertTrue(damage.confirmed());
        assertEquals(new Lsn(2), damage.position());
        assertEquals(3, scans);
    }

    @Test
    void oneScanWithoutDamageSettlesIt() {
        assertEquals(Optional.empty(), confirm(1));
        assertEquals(2, scans);
    }

    /** Each scan finds damage at the next position, and none after the last. */
    private Optional<Damage> confirm(long... positions) {
        return DamagedWal.confirm(() -> ++scans > positions.length ? Optional.empty()
                : Optional.of(new Damage(new Lsn(positions[scans - 1]), null, false)));
    }
}
