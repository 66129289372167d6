package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a server writes its whole file system to disk at once before it recovers. */
class RecoverySyncTest {

    @TempDir
    Path data;

    @ParameterizedTest
    @CsvSource({"5.8.0-1, true", "5.10.0-28-amd64, true", "6.1, true", "5.4.0, false", "4.19.0, false", "unknown, false"})
    void onlyWhereTheKernelReportsWhatItCouldNotWrite(String kernel, boolean reports) {
        assertEquals(reports, RecoverySync.reportsErrors(kernel));
    }

    @Test
    void onlyWhileLittleWaitsToBeWritten() {
        assertTrue(RecoverySync.isLittleWaiting("MemFree: 9000000 kB\nDirty:              9000 kB\nWriteback:             0 kB\n"));
        assertFalse(RecoverySync.isLittleWaiting("Dirty:            250000 kB\nWriteback:         20000 kB\n"));
    }

    @Test
    void neverWhereTheUserHasChosen() throws Exception {
        ConfigurationFiles files = new ConfigurationFiles(new DataDirectory(data), data, UnaryOperator.identity());
        ServerSettings settings = ParametersTest.settings("*", Map.of(), Map.of());
        String name = "recovery_init_sync_method";
        Files.writeString(data.resolve("postgresql.base.conf"), "#" + name + " = fsync\n");
        assertFalse(files.mention(settings, name), "a comment, as initdb leaves it");
        for (String file : new String[] {"postgresql.conf", "postgresql.base.conf", "postgresql.auto.conf"}) {
            Files.writeString(data.resolve(file), "a = 1\n " + name + " 'fsync'\n");
            assertTrue(files.mention(settings, name), file);
            Files.delete(data.resolve(file));
        }
        assertEquals(Optional.empty(), new RecoverySync(() -> 15, parameter -> true).option());
        assertEquals(Optional.empty(), new RecoverySync(() -> 13, parameter -> false).option());
    }
}
