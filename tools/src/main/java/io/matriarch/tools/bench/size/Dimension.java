package io.matriarch.tools.bench.size;

import java.util.Locale;

/** A way in which a cluster can be large or old. */
enum Dimension {
    PRIMARY_SESSIONS(20, 2_000, 100_000),
    STANDBY_SESSIONS(20, 2_000, 100_000),
    DATABASES(2, 200, 100_000),
    FILES(1_000, 1_000_000, 100_000_000),
    TIMELINE(5, 500, 5_000),
    /** The backups are hard links, of which ext4 allows 65,000 for a file. */
    BACKUPS(36, 9_000, 60_000),
    MEMBERS(3, 9, 15);

    final int usual;
    final int large;
    final int most;

    Dimension(int usual, int large, int most) {
        this.usual = usual;
        this.large = large;
        this.most = most;
    }

    boolean concernsRestore() {
        return this != PRIMARY_SESSIONS && this != STANDBY_SESSIONS;
    }

    boolean concernsUpgrade() {
        return this == DATABASES || this == FILES || this == MEMBERS;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
