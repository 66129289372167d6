package io.matriarch.agent;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The flags that etcd has, with what they mean here; read from a list beside this class. */
final class FlagTable {

    private static final String LIST = "etcd-flags.txt";

    /** What values a flag takes. */
    enum Kind {
        TEXT(".*"),
        SWITCH("1|t|T|TRUE|true|True|0|f|F|FALSE|false|False"),
        COUNT("\\d{1,18}"),
        NUMBER("[-+]?\\d{1,18}"),
        TIME("0|[-+]?(\\d+(\\.\\d*)?(ns|us|µs|ms|s|m|h))+"),
        URLS(".*");

        private final String form;

        Kind(String form) {
            this.form = form;
        }

        boolean takes(String value) {
            return value.matches(form);
        }
    }

    /** What a flag does. */
    enum Effect { REAL, NONE, REFUSED }

    /**
     * One flag.
     *
     * @param fallback its value when nobody gives one
     * @param meaning  for people; of one without effect: why that is so
     */
    record Flag(String name, Kind kind, Effect effect, String fallback, String meaning) {

        private String usage() {
            String text = switch (effect) {
                case REAL -> meaning;
                case NONE -> "No meaning here: " + meaning + ".";
                case REFUSED -> "Not here: " + meaning + ".";
            };
            return "  --" + name + " '" + fallback + "'\n    " + text + "\n";
        }
    }

    private final Map<String, Flag> flags = new LinkedHashMap<>();
    private final List<String> usage = new ArrayList<>();

    private FlagTable(List<String> lines) {
        for (String line : lines) {
            if (line.endsWith(":") || line.isEmpty()) {
                usage.add(line + "\n");
            } else if (!line.startsWith("#")) {
                String[] halves = line.split(" : ", 2);
                String[] words = halves[0].split(" ");
                Effect effect = words[0].startsWith("~") ? Effect.NONE : words[0].startsWith("!") ? Effect.REFUSED : Effect.REAL;
                Kind kind = Kind.valueOf(words[0].replaceFirst("^[~!]", "").toUpperCase(Locale.ROOT));
                Flag flag = new Flag(words[1], kind, effect, words[2].equals("-") ? "" : words[2], halves[1]);
                flags.put(flag.name(), flag);
                usage.add(flag.usage());
            }
        }
    }

    static FlagTable load() {
        try (InputStream in = FlagTable.class.getResourceAsStream(LIST)) {
            return new FlagTable(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException("the installation is incomplete: " + LIST, e);
        }
    }

    Optional<Flag> find(String name) {
        return Optional.ofNullable(flags.get(name));
    }

    /** All flags with their defaults, for people. */
    String usage() {
        return String.join("", usage);
    }
}
