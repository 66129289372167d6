package io.matriarch.lost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptWalTest {

    @Test
    void onlyADirectoryWithAManifestIsListed(@TempDir Path parent) throws IOException {
        Path data = parent.resolve("main");
        assertEquals(List.of(), KeptWal.list(data));
        KeptWal kept = new KeptWal(Files.createDirectories(parent.resolve("main.lost/a")), new KeptWal.Manifest("7301",
                Instant.parse("2026-12-01T10:00:00Z"), new Timeline(1), Lsn.parse("0/3000148"), new Timeline(2),
                Lsn.parse("0/5000060"), Lsn.parse("0/4000000"), 16 << 20, Optional.of(KeptWal.Gap.SIZE_LIMIT)));
        assertEquals(List.of(), KeptWal.list(data));

        kept.publish();

        assertEquals(List.of(kept), KeptWal.list(data));
        assertEquals(Files.readString(Path.of("src/test/resources/golden/kept-wal-v1.txt")),
                Files.readString(kept.directory().resolve("manifest.json")));
    }
}
