package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewTablespacesTest {

    private static final byte TABLESPACE = 5;
    private static final byte CREATE = 0;
    private static final byte DROP = 0x10;
    /** The data of a first record that leaves 40 bytes of the first segment. */
    private static final int ALMOST_A_SEGMENT = WalImage.SEGMENT - 40 - 24 - 24 - 40;

    @TempDir
    Path temp;

    private final WalImage image = new WalImage((short) 0xD110);

    @Test
    void findsARecordThatContinuesInTheNextSegment() throws IOException {
        image.append((byte) 0, (byte) 0x20, 0, new byte[ALMOST_A_SEGMENT]);
        append(CREATE, "/srv/across the boundary");
        append(CREATE, "/srv/second");
        NewTablespaces wal = new NewTablespaces(temp);

        assertEquals(List.of(), wal.createdBy(segment(0)));
        assertEquals(List.of(Path.of("/srv/across the boundary"), Path.of("/srv/second")), wal.createdBy(segment(1)));
    }

    @Test
    void readsASegmentWhosePredecessorWasNotShown() throws IOException {
        image.append((byte) 0, (byte) 0x20, 0, new byte[WalImage.SEGMENT]);
        append(DROP, "/srv/dropped");
        append(CREATE, ""); // within the data directory
        append(CREATE, "/srv/created");

        assertEquals(List.of(Path.of("/srv/created")), new NewTablespaces(temp).createdBy(segment(1)));
    }

    @Test
    void refusesWalOfAnUnknownVersion() throws IOException {
        WalImage unknown = new WalImage((short) 0xD1FF);
        unknown.append(TABLESPACE, CREATE, 1, new byte[8]);
        Path segment = Files.write(temp.resolve("fetched"), Arrays.copyOf(unknown.bytes(), WalImage.SEGMENT));

        assertRefused("unknown format", segment);
        assertRefused("an empty segment", Files.write(segment, new byte[0]));
    }

    @Test
    void refusesALocationThatItCannotName() throws IOException {
        append(CREATE, "/srv/café");

        assertRefused("Run the agent in a locale", segment(0));
    }

    private void assertRefused(String cause, Path segment) {
        IOException refusal = assertThrows(IOException.class, () -> new NewTablespaces(temp).createdBy(segment));
        assertTrue(refusal.getMessage().contains(cause), refusal::getMessage);
    }

    private void append(byte operation, String location) {
        byte[] path = (location + "\0").getBytes(StandardCharsets.ISO_8859_1);
        int length = Integer.BYTES + path.length;
        image.append(TABLESPACE, operation, 1,
                ByteBuffer.allocate(2 + length).put((byte) 255).put((byte) length).putInt(16384).put(path).array());
    }

    private Path segment(int index) throws IOException {
        return Files.write(temp.resolve("fetched"),
                Arrays.copyOfRange(image.bytes(), index * WalImage.SEGMENT, (index + 1) * WalImage.SEGMENT));
    }
}
