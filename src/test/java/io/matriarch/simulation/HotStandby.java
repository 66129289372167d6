package io.matriarch.simulation;

/**
 * Whether a simulated standby accepts connections. A standby that starts during a transaction with many subtransactions stays closed until
 * it receives WAL from after that transaction. A standby that is rewound during such a transaction also lacks the WAL that makes it consistent.
 */
final class HotStandby {

    private boolean overflowed;
    private boolean consistent = true;
    private boolean open;

    /** Begins or ends a transaction with many subtransactions on a primary. */
    void overflow(boolean running) {
        overflowed = running;
    }

    void started(boolean asPrimary) {
        if (asPrimary && !consistent) {
            throw new IllegalStateException("a standby that is not consistent became a primary");
        }
        overflowed &= !asPrimary;
        open = consistent && !overflowed;
    }

    void received(HotStandby source) {
        copied(source);
        open |= !overflowed;
    }

    void copied(HotStandby source) {
        overflowed = source.overflowed;
        consistent = true;
    }

    void rewound(HotStandby source) {
        overflowed = source.overflowed;
        consistent = !overflowed;
    }

    boolean isOpen() {
        return open;
    }

    boolean isConsistent() {
        return consistent;
    }
}
