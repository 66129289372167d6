package io.matriarch.chaos;

import java.util.Locale;

/** A replication mode, with its settings in the dynamic configuration. */
enum Mode {

    ASYNC("off", 0),
    SYNC("on", 1),
    STRICT("on", 1),
    QUORUM("quorum", 2);

    private final String setting;
    private final int standbys;

    Mode(String setting, int standbys) {
        this.setting = setting;
        this.standbys = standbys;
    }

    /** Returns the value of {@code synchronous_mode}. */
    String setting() {
        return setting;
    }

    /** Returns the number of synchronous standbys in a healthy cluster of three. */
    int standbys() {
        return standbys;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
