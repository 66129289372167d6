package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Messages take their SQL from {@code AdviceSql}, all of which {@code AdviceSqlIT} runs. */
class AdviceSqlTest {

    private static final List<String> VERBS = List.of("SELECT", "ALTER", "REINDEX", "VACUUM", "DROP", "CREATE",
            "ROLLBACK", "COMMIT", "GRANT", "REVOKE", "CHECKPOINT", "ANALYZE", "SHOW", "TRUNCATE", "INSERT", "UPDATE",
            "DELETE FROM", "REFRESH", "CALL", "RESET", "SET", "alter system", "alter role", "alter table",
            "alter database", "reindex index", "reindex table", "reindex database");
    private static final String FUNCTION_CALL = "select pg_";
    private static final Pattern STATEMENT = Pattern.compile("\\b(?:" + String.join("|", VERBS) + ")[ ;]|"
            + FUNCTION_CALL);
    private static final Pattern TEXT_BLOCK = Pattern.compile("(?s)\"\"\"\n(.*?)\"\"\"");
    /** The beginning of SQL that the program runs itself, or of a part of it. */
    private static final Pattern CODE = Pattern.compile("\"+[\\s;,()']*(?:[A-Z]{2,}\\b|select |\\w+\\(|\\|\\|).*");
    private static final Set<String> WITHOUT_SESSIONS = Set.of("doctor", "explain", "rest", "rest.console", "ha");
    /** These name a kind of statement or are an example in a help text, and are no advice. */
    private static final List<String> MENTIONS = List.of("DROP TABLE immediately", "ALTER SYSTEM (postgresql",
            "DROP DATABASE was", "DROP DATABASE, choose", "ALTER SYSTEM move", "CREATE ROLE, such", "REINDEX each",
            "RESET it in", "by ALTER ", "--command 'SELECT pg_is_in_recovery()'");

    private static List<String> statements(String room, String source) {
        String joined = TEXT_BLOCK.matcher(source).replaceAll(block ->
                Matcher.quoteReplacement('"' + block.group(1).replaceAll("[\\s\"\\\\]+", " ") + '"'));
        return Wording.literals(joined).lines()
                .filter(literal -> WITHOUT_SESSIONS.contains(room) || !CODE.matcher(literal).matches())
                .filter(literal -> STATEMENT.matcher(MENTIONS.stream()
                        .reduce(literal, (text, mention) -> text.replace(mention, ""))).find()).toList();
    }

    @Test
    void noMessageHasSqlOfItsOwn() {
        List<String> found = new ArrayList<>();
        for (Sources.SourceFile file : Sources.main()) {
            boolean mayHaveSql = file.text().contains(FUNCTION_CALL) || VERBS.stream().anyMatch(file.text()::contains);
            if (mayHaveSql && !file.path().endsWith("/AdviceSql.java")) {
                statements(file.room(), file.text()).forEach(literal -> found.add(file.path() + ": " + literal));
            }
        }
        assertEquals("", String.join("\n", found), "add the statement to AdviceSql, or a mere mention to MENTIONS");
    }

    @Test
    void adviceIsToldFromTheProgramsOwnQueries() {
        assertEquals(1, statements("postgres", "\"Then run REINDEX DATABASE;\"").size());
        assertEquals(1, statements("doctor", "\"SELECT 1\"").size());
        assertEquals(0, statements("postgres", "\"SELECT 1\"").size());
    }
}
