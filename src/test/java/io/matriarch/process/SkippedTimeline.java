package io.matriarch.process;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes a promotion skip a timeline number. */
final class SkippedTimeline {

    private SkippedTimeline() {
    }

    /** Returns the timeline of a primary. */
    static int of(LocalAgent primary) {
        String segment = primary.sql().ask("SELECT pg_walfile_name(pg_current_wal_lsn())").orElseThrow().get(0);
        return Integer.parseInt(segment.substring(0, 8), 16);
    }

    /** Gives a replica the history file of an abandoned timeline, which forked before anything that it has. */
    static void abandon(LocalAgent replica, int timeline) throws IOException {
        Path file = replica.site().dataDir().resolve("pg_wal").resolve(String.format("%08X.history", timeline));
        Files.writeString(file, "1\t0/1000000\tno recovery target specified\n");
        ServerAccount.choose().give(file);
    }
}
