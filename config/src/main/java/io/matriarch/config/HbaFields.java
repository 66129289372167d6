package io.matriarch.config;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The words of a line of {@code pg_hba.conf}. Pure. */
@Internal
public final class HbaFields {

    private static final Pattern FIELD = Pattern.compile("#.*|(?:\"[^\"]*\"|,\\s*|[^\\s\"#,])++");
    private static final Pattern NAME = Pattern.compile("(?:\"[^\"]*\"|[^\\s\",])++");
    private static final Set<String> KEYWORDS = Set.of("all", "replication", "sameuser", "samerole", "samegroup");

    private HbaFields() {
    }

    /** Returns the fields of a line, with their quotes and without the comment. */
    public static List<String> of(String line) {
        return FIELD.matcher(line).results().map(MatchResult::group).filter(field -> !field.startsWith("#")).toList();
    }

    /** Returns the names in a field, with their quotes. */
    public static List<String> names(String field) {
        return NAME.matcher(field).results().map(MatchResult::group).toList();
    }

    public static String unquoted(String text) {
        return text.replace("\"", "");
    }

    /** Writes a role or a database so that a rule means exactly that name. So does psql's {@code \password}. */
    public static String quoted(String name) {
        boolean isPlain = name.matches("[a-z_][a-z0-9_]*") && !KEYWORDS.contains(name);
        return isPlain ? name : '"' + name.replace("\"", "\"\"") + '"';
    }
}
