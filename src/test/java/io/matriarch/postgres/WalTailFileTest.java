package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents of different versions exchange this file, so its first format has to stay readable. */
class WalTailFileTest {

    @Test
    void theGoldenFileIsWrittenAndReadUnchanged(@TempDir Path data) throws IOException {
        try (InputStream golden = WalTailFileTest.class.getResourceAsStream("/golden/wal-tail-v1.txt")) {
            Files.copy(golden, data.resolve("pgsql_tmp.wal_tail"));
        }
        List<String> lines = Files.readAllLines(data.resolve(WalTailFile.NAME));
        WalTailFile.Chunk chunk = new WalTailFile.Chunk(0x3000060, ByteBuffer.wrap(new byte[] {0x22, 0, 0, 0, (byte) 0xff}));
        assertEquals(lines, List.of(WalTailFile.header("7277694203142172922", new Revision(41), new Timeline(3)), chunk.line(), WalTailFile.TRAILER));
        assertEquals(chunk, WalTailFile.Chunk.parse(lines.get(1)));
        assertTrue(WalTailFile.isComplete(data));
    }
}
