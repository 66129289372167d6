package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds words that operators take for something else. Each result names the file, the word and the term to use instead. */
final class Wording {

    /** Maps each misleading expression to the term to use instead. */
    private static final Map<Pattern, String> MISLEADING = Stream.of(
            Map.entry("(the|its) log(?![.-]\\w| (section|settings|messages|lines))", "WAL, the Raft log, the agent's log or the PostgreSQL log"),
            Map.entry("(?<!`)found(s|ed|ing|er)", "bootstrap (PostgreSQL) or form (the Raft group)"),
            Map.entry("(is|are|was|were|be|been) ended|end(s|ed)? (it|its|them|PostgreSQL)", "stop, kill, terminate or cancel"),
            Map.entry("(certificate|lease|lock|key)s? (has |have )?end(s|ed)", "expires"),
            Map.entry("anew", "again, or reinitialized"),
            Map.entry("strangers?", "unmanaged standby"),
            Map.entry("(stands?|stood|standing) still", "stalls, or is frozen"),
            Map.entry("(how|as) far", "WAL position"),
            Map.entry("(is|are|was|were|goes|been) (away|silent)", "is unreachable, or does not respond"),
            Map.entry("believe[sd]?", "trust"),
            Map.entry("(?<!Matriarch )authorit(y|ies)", "CA"),
            Map.entry("(a|the|its|their) logins?", "credentials"),
            Map.entry("(leads?|led) ((no )?clients? )?to", "routes to"),
            Map.entry("joint", "batched, or group commit"))
            .collect(Collectors.toMap(entry -> Pattern.compile("\\b(?:" + entry.getKey() + ")\\b", Pattern.CASE_INSENSITIVE), Map.Entry::getValue));

    /** Matches a comment, a character literal or a string literal of Java or C. */
    private static final Pattern TOKEN = Pattern.compile(
            "//[^\\n]*+|/\\*.*?\\*/|'(?:\\\\.|[^'\\\\])++'|\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\\\n])*+\"", Pattern.DOTALL);
    private static final Pattern SCRIPT_COMMENT = Pattern.compile("(?m)(?:^|\\s)(?:#|//) .*$|/\\*\\*(?s:.*?)\\*/");

    private Wording() {
    }

    /** Searches the whole text of these files and directories. */
    static List<String> inDocuments(String... roots) throws IOException {
        return inFiles(false, roots);
    }

    /** Searches shell scripts and JavaScript, except for their comments. */
    static List<String> inScripts(String... roots) throws IOException {
        return inFiles(true, roots);
    }

    /** Searches the string literals of a Java or C source. */
    static List<String> inLiterals(String file, String source) {
        return search(file, literals(source));
    }

    private static List<String> inFiles(boolean skipComments, String... roots) throws IOException {
        List<String> found = new ArrayList<>();
        for (String root : roots) {
            List<Path> files;
            try (Stream<Path> paths = Files.walk(Path.of(root))) {
                files = paths.filter(Files::isRegularFile).sorted().toList();
            }
            assertFalse(files.isEmpty(), root);
            for (Path file : files) {
                String text = Files.readString(file);
                found.addAll(search(file.toString(), (skipComments ? SCRIPT_COMMENT.matcher(text).replaceAll("") : text).replaceAll("\\s+", " ")));
            }
        }
        return found;
    }

    /** Returns the string literals, one on each line. A literal without a space is a name, not a message. */
    static String literals(String source) {
        return TOKEN.matcher(source.replaceAll("\"\\s*\\n\\s*\\+ \"", "")).results().map(MatchResult::group)
                .filter(token -> token.startsWith("\"") && token.contains(" ")).collect(Collectors.joining("\n"));
    }

    private static List<String> search(String file, String text) {
        return MISLEADING.entrySet().stream().flatMap(entry -> entry.getKey().matcher(text).results()
                .map(match -> file + ": '" + match.group() + "'; write: " + entry.getValue())).sorted().toList();
    }
}
