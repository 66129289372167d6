package io.matriarch.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseTermsTest {

    private static final LeaseTerms TERMS = new LeaseTerms(2300, 30_000,
            LeaseTerms.tagOf(UUID.fromString("0a1b2c3d-4e5f-4a6b-8c7d-8e9fa0b1c2d3")));

    @Test
    void theStoredFormStays() throws IOException {
        String golden = Files.readString(Path.of("src/test/resources/golden/renewal-with-terms.hex")).strip();
        assertEquals(golden, HexFormat.of().formatHex(CommandCodec.encode(TERMS.renewal(41, 10_000))));
        Command.LeaseRenew read = (Command.LeaseRenew) CommandCodec.decode(HexFormat.of().parseHex(golden));
        assertEquals(Optional.of(TERMS), LeaseTerms.of(read));
        assertEquals(10_000, read.ttlMillis());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 0x3000060L, Long.MAX_VALUE, 0x8000_0000_0000_0060L})
    void aWalPositionIsNoTerms(long position) {
        assertEquals(Optional.empty(), LeaseTerms.of(new Command.LeaseRenew(41, position, 10_000)));
    }

    @Test
    void aCountedTimeThatDoesNotFitIsNeverToldShorter() {
        LeaseTerms longest = new LeaseTerms((1 << 20) - 1, 0, TERMS.peer());
        assertEquals(Optional.of(longest), LeaseTerms.of(longest.renewal(41, 2_000_000)));
        assertEquals(Optional.empty(), LeaseTerms.of(new LeaseTerms(1 << 20, 0, TERMS.peer()).renewal(41, 2_000_000)));
    }

    @Test
    void aLongLimitLeavesTheOtherFieldsAlone() {
        Command.LeaseRenew renewal = new LeaseTerms(2300, 3_600_000, TERMS.peer()).renewal(41, 10_000);
        assertEquals(Optional.of(new LeaseTerms(2300, 32_767, TERMS.peer())), LeaseTerms.of(renewal));
    }

    @Test
    void noPeerHasTheTagOfNone() {
        assertNotEquals(LeaseTerms.NO_PEER, LeaseTerms.tagOf(new UUID(0, 0)));
        assertNotEquals(LeaseTerms.NO_PEER, LeaseTerms.tagOf(new UUID(-1, -1)));
    }
}
