package io.matriarch.tools.deploy.nodes;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the programs and paths that settings name, each with the key of its setting. Pure. */
final class References {

    private static final Pattern COMMAND_KEY =
            Pattern.compile(".*command|postgresql\\.(callbacks\\..*|pre_promote|before_stop)");
    private static final Pattern PATH_KEY = Pattern.compile(".*(file|cacert|ssl(cert|key|rootcert|crl)|custom_conf"
            + "|known.hosts?|gcs-key|ca-path)|(postgresql\\.)?environment\\..*|postgresql\\.\\w+_file\\..*");
    /** Settings that are used only for a new cluster, or whose files the agent or the server writes. */
    private static final Pattern IGNORED_KEY = Pattern.compile("(bootstrap|log|tags)\\..*|.*(hba|ident|pid)_file");
    /** The agent reads these at every start. */
    private static final Pattern BOOTSTRAP_SECRET =
            Pattern.compile("bootstrap\\..*(password|passphrase|secret|\\.key)_file");
    private static final Pattern TOKEN = Pattern.compile("[;&|(\\n]|>+&?|(?:\"[^\"]*\"|'[^']*'|[^\\s;&|()<>])++");
    private static final Pattern BEFORE_PROGRAM =
            Pattern.compile("(?s)\\w+=.*|-.*|\\d+[smh]?|[!{]|if|then|else|do|exec|env|nice|timeout");
    private static final Pattern PATH = Pattern.compile("(?:[\\w-]+=)?(/[^%$*`\\p{Cntrl}]*)(.*)");

    private final Map<String, String> programs = new TreeMap<>();
    private final Map<Path, String> paths = new TreeMap<>();
    private final Set<String> topDirectories;

    /** @param topDirectories the names in {@code /}. They tell a path from a secret that begins with a slash */
    References(Set<String> topDirectories) {
        this.topDirectories = topDirectories;
    }

    /** Returns the programs that are looked up in the search path. */
    Map<String, String> programs() {
        return programs;
    }

    Map<Path, String> paths() {
        return paths;
    }

    /** Adds the settings of a section, whose own key with a dot is the prefix. */
    void addSettings(String prefix, Map<?, ?> section) {
        section.forEach((name, value) -> {
            String key = prefix + name;
            boolean mayBeSecret = value instanceof Map || BOOTSTRAP_SECRET.matcher(key).matches();
            if (IGNORED_KEY.matcher(key).matches() && !mayBeSecret) {
                return;
            }
            if (value instanceof Map<?, ?> inner) {
                addSettings(key + ".", inner);
            } else if (value instanceof String text && COMMAND_KEY.matcher(key).matches()) {
                addCommand(key, text);
            } else if (value instanceof String text && PATH_KEY.matcher(key).matches()) {
                addPath(key, text, false);
            }
        });
    }

    void addCommand(String key, String command) {
        boolean expectsProgram = true;
        boolean redirected = false;
        for (String token : TOKEN.matcher(command).results().map(MatchResult::group).toList()) {
            String word = token.replaceAll("[\"']", "");
            addPath(key, word, redirected);
            redirected = token.startsWith(">");
            if (token.matches("[;&|(\\n]")) {
                expectsProgram = true;
            } else if (expectsProgram && !BEFORE_PROGRAM.matcher(word).matches()) {
                expectsProgram = false;
                if (word.matches("\\w[\\w.+-]*")) {
                    programs.putIfAbsent(word, key);
                }
            }
        }
    }

    /** Of a file that is written, or whose name varies, only the directory must exist. */
    private void addPath(String key, String word, boolean written) {
        Matcher parts = PATH.matcher(word);
        if (!parts.matches()) {
            return;
        }
        String fixed = parts.group(1);
        boolean onlyDirectory = written || !parts.group(2).isEmpty();
        Path path = Path.of(onlyDirectory ? fixed.substring(0, fixed.lastIndexOf('/') + 1) : fixed).normalize();
        if (path.getNameCount() > 0 && topDirectories.contains(path.getName(0).toString())) {
            paths.putIfAbsent(path, key);
        }
    }
}
