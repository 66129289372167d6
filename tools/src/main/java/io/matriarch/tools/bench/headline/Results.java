package io.matriarch.tools.bench.headline;

import io.matriarch.tools.drill.FigureTable;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/** The medians and sums of all trials. Pure. */
record Results(HeadlinePlan plan, List<Sample> samples, List<String> failedTrials) {

    static final String UNKNOWN = "unknown";

    OptionalDouble median(Row row, Product product) {
        List<Double> values = of(row, product).stream().map(Sample::value).toList();
        return values.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(FigureTable.median(values));
    }

    /** Returns the median with its unit, and says so if rounds are missing. */
    String text(Row row, Product product) {
        OptionalDouble median = median(row, product);
        if (median.isEmpty()) {
            return UNKNOWN;
        }
        int trials = of(row, product).size();
        String text = row.quantity().text(median.getAsDouble());
        return trials < plan.rounds() ? text + " (" + trials + " of " + plan.rounds() + " rounds)" : text;
    }

    /** A trial without a count never passes for one without a loss. */
    String lostRows(Row row, Product product) {
        List<Sample> trials = of(row, product);
        long sum = trials.stream().mapToLong(sample -> sample.lostRows().orElse(0)).sum();
        if (trials.isEmpty() || trials.stream().anyMatch(sample -> sample.lostRows().isEmpty())) {
            return sum == 0 ? UNKNOWN : "at least " + sum;
        }
        return String.valueOf(sum);
    }

    /** Returns the conditions, and a sentence on failed trials, lost rows, and needless failovers or restarts. */
    List<String> notes() {
        List<String> notes = new ArrayList<>(plan.conditions());
        if (!failedTrials.isEmpty()) {
            notes.add("These trials FAILED, so the figures are incomplete: " + String.join(", ", failedTrials) + ".");
        }
        for (Row row : plan.rows()) {
            for (Product product : Product.values()) {
                if (of(row, product).stream().anyMatch(sample -> sample.lostRows().orElse(0) > 0)) {
                    notes.add(row.title() + ": " + product.title() + " lost " + lostRows(row, product) + " rows.");
                }
                long harmed = of(row, product).stream().filter(Sample::harmed).count();
                if (harmed > 0) {
                    notes.add(row.title() + ": " + product.title() + " had a failover or a restart in " + harmed
                            + " of " + of(row, product).size() + " rounds.");
                }
            }
        }
        return notes;
    }

    private List<Sample> of(Row row, Product product) {
        return samples.stream().filter(sample -> sample.row() == row && sample.product() == product).toList();
    }
}
