package io.matriarch.tools.bench.headline;

import java.util.Locale;

/** What a row measures. The rows of one quantity share a scale in the chart. */
enum Quantity {
    OUTAGE("Time without writes", "s"),
    RECOVERY("Time to catch up", "s"),
    CPU("Share of one core", "%"),
    MEMORY("Memory (PSS)", "MiB");

    private final String title;
    private final String unit;

    Quantity(String title, String unit) {
        this.title = title;
        this.unit = unit;
    }

    String title() {
        return title;
    }

    /** Rounds to about two significant digits, but never within the integer part. */
    String text(double value) {
        int decimals = 0;
        if (value < 0.995) {
            decimals = 2;
        } else if (value < 9.95) {
            decimals = 1;
        }
        return String.format(Locale.ROOT, "%." + decimals + "f %s", value, unit);
    }
}
