package io.matriarch.tools;

import io.matriarch.tools.cli.TextTable.Column;
import io.matriarch.tools.cli.OutputFormat;
import io.matriarch.tools.cli.PythonJson;
import io.matriarch.tools.cli.TextTable;
import io.matriarch.tools.cli.YamlText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a query brought. Pure.
 *
 * @param columns none for a message
 * @param rows    strings, numbers, booleans, {@link JsonCell} and null
 */
record QueryRows(List<String> columns, List<List<Object>> rows) {

    static QueryRows message(String at, String text) {
        return new QueryRows(List.of(), List.of(List.of(at, text)));
    }

    String render(OutputFormat format, String delimiter) {
        return switch (format) {
            case JSON -> PythonJson.write(objects()) + "\n";
            case YAML, YML -> YamlText.block(objects()) + "\n";
            case TSV -> (columns.isEmpty() ? "" : String.join(delimiter, columns) + "\n")
                    + String.join("", texts().stream().map(r -> String.join(delimiter, r) + "\n").toList());
            case PRETTY, TOPOLOGY -> pretty();
        };
    }

    private String pretty() {
        List<String> headings = columns.isEmpty() ? List.of("Field 1", "Field 2") : columns;
        return new TextTable("", headings.stream().map(Column::left).toList(), texts()).render();
    }

    private List<List<String>> texts() {
        return rows.stream().map(row -> row.stream().map(QueryRows::text).toList()).toList();
    }

    private static String text(Object cell) {
        return cell == null ? "None" : cell instanceof Boolean on ? on ? "True" : "False"
                : cell instanceof BigDecimal number ? PythonJson.fraction(number) : cell.toString();
    }

    /** Rows by the names of their columns. A message has none and stays a list. */
    private List<?> objects() {
        if (columns.isEmpty()) {
            return rows;
        }
        List<Map<String, Object>> out = new ArrayList<>();
        for (List<Object> row : rows) {
            Map<String, Object> object = new LinkedHashMap<>();
            for (int c = 0; c < columns.size(); c++) {
                object.put(columns.get(c), row.get(c) instanceof JsonCell json ? json.value() : row.get(c));
            }
            out.add(object);
        }
        return out;
    }
}
