package io.matriarch.ha;

import io.matriarch.config.SyncPlacement;
import java.util.Optional;

/**
 * How replication is to be synchronous, as the config key says.
 *
 * @param strict     commits wait even when no replica is there
 * @param nodeCount  how many replicas have a commit before it is acknowledged, besides the primary; at least 1
 * @param maximumLag bytes a replica may lag behind to be chosen; zero or less means no limit
 * @param privateNames whether members stream under names that only they have from the start; false has them return to their
 *                   plain names once nobody else uses one; empty when they are to keep what they once needed
 * @param placement  at which sites the synchronous standbys are
 * @param managesSlots whether {@code synchronized_standby_slots} follows the synchronous standbys
 */
public record SyncSettings(Mode mode, boolean strict, int nodeCount, long maximumLag, Optional<Boolean> privateNames, SyncPlacement placement,
                           boolean managesSlots) {

    public static final SyncSettings OFF = new SyncSettings(Mode.OFF, false, 1, -1);

    /** Settings under which logical consumers wait for no standby. */
    public SyncSettings(Mode mode, boolean strict, int nodeCount, long maximumLag, Optional<Boolean> privateNames,
                        SyncPlacement placement) {
        this(mode, strict, nodeCount, maximumLag, privateNames, placement, false);
    }

    /** Settings that ignore sites. */
    public SyncSettings(Mode mode, boolean strict, int nodeCount, long maximumLag, Optional<Boolean> privateNames) {
        this(mode, strict, nodeCount, maximumLag, privateNames, SyncPlacement.ANY);
    }

    /** Settings that leave the names to the need. */
    public SyncSettings(Mode mode, boolean strict, int nodeCount, long maximumLag) {
        this(mode, strict, nodeCount, maximumLag, Optional.empty());
    }

    public boolean isOn() {
        return mode != Mode.OFF;
    }

    /** Which standbys a commit waits for. */
    public enum Mode {
        /** None that Matriarch names; PostgreSQL's own setting is left alone. */
        OFF,
        /** Each of some named standbys. */
        PRIORITY,
        /** Any so many of the named standbys. */
        QUORUM
    }
}
