package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import java.util.Optional;

/**
 * A replication slot of the local server that outlives its connection and is not kept by PostgreSQL itself.
 *
 * @param logical  empty for a physical one
 * @param active   whether it is in use
 * @param hasXmin  whether it keeps old rows from being removed
 * @param position how far its reader is: restart position of a physical one, confirmed position of a logical one; zero when
 *                 nothing is reserved
 * @param lost     whether WAL that its reader needs is gone
 * @param failover whether PostgreSQL copies it to replicas by itself
 * @param proven   whether its reader can go on here after a failover: a logical slot of a replica may still lack what it needs
 * @param mark     of a primary's logical slot: differs after the slot was dropped and created again; empty if unknown
 */
public record SlotState(String name, Optional<LogicalSlot> logical, boolean active, boolean hasXmin, Lsn position,
                        boolean lost, boolean failover, boolean proven, Optional<String> mark, SlotReader reader) {

    public SlotState(String name, Optional<LogicalSlot> logical, boolean active, boolean hasXmin, Lsn position,
                     boolean lost, boolean failover, boolean proven) {
        this(name, logical, active, hasXmin, position, lost, failover, proven, Optional.empty(), SlotReader.UNKNOWN);
    }

    public SlotState(String name, Optional<LogicalSlot> logical, boolean active, boolean hasXmin, Lsn position, boolean lost,
                     boolean failover) {
        this(name, logical, active, hasXmin, position, lost, failover, true);
    }

    /** The same slot, which may be of no use after a failover. */
    public SlotState unproven() {
        return new SlotState(name, logical, active, hasXmin, position, lost, failover, false);
    }

    public SlotState withMark(Optional<String> found) {
        return new SlotState(name, logical, active, hasXmin, position, lost, failover, proven, found, reader);
    }

    public SlotState withReader(SlotReader found) {
        return new SlotState(name, logical, active, hasXmin, position, lost, failover, proven, mark, found);
    }

    /** A physical slot of which no more is known. */
    public static SlotState physical(String name) {
        return new SlotState(name, Optional.empty(), false, false, Lsn.ZERO, false, false);
    }
}
