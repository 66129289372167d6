package io.matriarch.tools.bench.headline;

import java.util.OptionalLong;

/**
 * One trial of one product.
 *
 * @param lostRows acknowledged rows that are missing afterwards; empty if they were not counted
 * @param harmed   whether it had a failover or a killed server that the trial did not require
 */
record Sample(Row row, Product product, double value, OptionalLong lostRows, boolean harmed) {

    /** Returns a figure that has no writer. */
    static Sample of(Row row, Product product, double value) {
        return new Sample(row, product, value, OptionalLong.empty(), false);
    }
}
