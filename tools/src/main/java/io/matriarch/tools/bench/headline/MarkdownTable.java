package io.matriarch.tools.bench.headline;

import java.util.ArrayList;
import java.util.List;

/** The results as Markdown. Pure. */
final class MarkdownTable {

    private MarkdownTable() {
    }

    /** Returns the line on the machine, the table and its notes. */
    static List<String> lines(String setting, Results results) {
        List<String> lines = new ArrayList<>(List.of(setting, ""));
        lines.add(line("Case", "Figure", Product.MATRIARCH.title(), Product.PATRONI.title(),
                "Lost rows, Matriarch / Patroni"));
        lines.add("|---|---|---|---|---|");
        for (Row row : results.plan().rows()) {
            String lost = "";
            if (row.quantity() == Quantity.OUTAGE) {
                lost = results.lostRows(row, Product.MATRIARCH) + " / " + results.lostRows(row, Product.PATRONI);
            }
            lines.add(line(row.title(), row.quantity().title(), results.text(row, Product.MATRIARCH),
                    results.text(row, Product.PATRONI), lost));
        }
        lines.add("");
        results.notes().forEach(note -> lines.add("- " + note));
        return lines;
    }

    private static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
