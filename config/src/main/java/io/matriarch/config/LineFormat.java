package io.matriarch.config;

import java.util.ArrayList;
import java.util.IllegalFormatException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of text with places to fill in, written in Python's percent style: {@code %(asctime)s %(levelname)-8s %(message)s}.
 *
 * @param pattern for {@link String#format}, with one argument for each place
 * @param places  what stands where, in order
 */
public record LineFormat(String pattern, List<Place> places) {

    private static final Pattern PLACE = Pattern.compile("%(?:%|\\((\\w+)\\)([-#0+ ]*)(\\d{1,3})?(\\.\\d{1,3})?([diuoxXeEfFgGrsa]))");

    /** A field and the letter of its conversion: {@code s} for text, {@code d o x X} for whole numbers, else fractions. */
    public record Place(LogField field, char conversion) {

        private Object argument(Object value) {
            return switch (conversion) {
                case 's' -> String.valueOf(value);
                case 'd', 'o', 'x', 'X' -> ((Number) value).longValue();
                default -> ((Number) value).doubleValue();
            };
        }
    }

    public LineFormat {
        places = List.copyOf(places);
    }

    static String allowed() {
        return "a string with fields such as %(asctime)s %(levelname)s: %(message)s, a percent sign written as %%; fields: " + LogField.words();
    }

    /** Empty when the text has no field, an unknown one, or a percent sign that means nothing. */
    static Optional<LineFormat> parse(String written) {
        StringBuilder pattern = new StringBuilder();
        List<Place> places = new ArrayList<>();
        Matcher m = PLACE.matcher(written);
        int end = 0;
        for (; m.find(); end = m.end()) {
            pattern.append(written, end, m.start());
            if (m.group(1) == null) {
                pattern.append("%%");
                continue;
            }
            char conversion = conversion(m.group(5).charAt(0));
            Optional<LogField> field = LogField.of(m.group(1)).filter(f -> conversion == 's' || f.isNumber());
            if (field.isEmpty()) {
                return Optional.empty();
            }
            places.add(new Place(field.get(), conversion));
            pattern.append('%').append(flags(m.group(2), m.group(3), conversion)).append(m.group(3) == null ? "" : m.group(3))
                .append(m.group(4) == null ? "" : m.group(4)).append(conversion);
        }
        LineFormat format = new LineFormat(pattern.append(written.substring(end)).toString(), places);
        return places.isEmpty() || !format.works() ? Optional.empty() : Optional.of(format);
    }

    private static char conversion(char written) {
        return switch (written) {
            case 'i', 'u' -> 'd';
            case 'r', 'a' -> 's';
            case 'F' -> 'f';
            default -> written;
        };
    }

    /** Those that count: text knows only the left edge, and without a width there is nothing to fill. */
    private static String flags(String written, String width, char conversion) {
        String some = conversion == 's' ? written.replaceAll("[^-]", "") : written;
        return width == null ? some.replaceAll("[-0]", "") : some;
    }

    private boolean works() {
        try {
            return !fill(field -> 0).isEmpty();
        } catch (IllegalFormatException e) {
            return false;
        }
    }

    /** The line with its fields; {@code valueOf} answers numbers for fields that are numbers. */
    public String fill(Function<LogField, Object> valueOf) {
        return String.format(Locale.ENGLISH, pattern, places.stream().map(p -> p.argument(valueOf.apply(p.field()))).toArray());
    }
}
