package io.matriarch.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One pass over a configuration: the tree, the environment, what was found wrong, and which keys the program knows.
 * Reading a key is what makes it known, so the list of known keys cannot go stale.
 */
final class Reading {

    /** Every key can be given with the first prefix too; it wins over the second. */
    private static final List<String> PREFIXES = List.of("MATRIARCH_", "PATRONI_");
    /** Sections for which Patroni has no variables, so that only those with the first prefix count. */
    private static final List<String> WITHOUT_PATRONIS = List.of("TAGS_", "WATCHDOG_", "BOOTSTRAP_");

    /** Names that Patroni's variables had before; the present ones win. */
    private static final Map<String, String> OLD_NAMES = Map.of("LOG_LEVEL", "LOGLEVEL", "LOG_FORMAT", "LOGFORMAT",
        "LOG_DATEFORMAT", "LOG_DATEFMT");

    private final String source;
    private final Map<String, String> environment;
    private final Findings findings;
    private final YamlTree yaml;
    private final SecretFiles secretFiles;
    private final List<EffectiveSetting> settings = new ArrayList<>();
    private final Set<String> knownKeys = new LinkedHashSet<>();
    private final Set<String> freeKeys = new LinkedHashSet<>();
    private final Set<String> knownVariables = new LinkedHashSet<>();

    /** @param source what a missing key is missing from, for messages */
    Reading(String source, Map<String, String> environment, Findings findings) {
        this(source, environment, findings, new SecretFiles(findings, environment));
    }

    Reading(String source, Map<String, String> environment, Findings findings, SecretFiles secretFiles) {
        this.secretFiles = secretFiles;
        this.source = source;
        this.environment = environment;
        this.findings = findings;
        this.yaml = new YamlTree(findings);
    }

    String source() {
        return source;
    }

    Findings findings() {
        return findings;
    }

    YamlTree yaml() {
        return yaml;
    }

    SecretFiles secretFiles() {
        return secretFiles;
    }

    List<EffectiveSetting> settings() {
        return List.copyOf(settings);
    }

    void show(List<String> path, Object value, Origin origin) {
        settings.add(new EffectiveSetting(path, Redaction.value(path.get(path.size() - 1), value), origin));
    }

    /** As {@link #show}, for the path of a secret's file, which the name of its key would mask. */
    void showPath(List<String> path, Setting.Scalar file) {
        settings.add(new EffectiveSetting(path, file.text(), file.origin()));
    }

    /** Returns the precedence of the source that sets a variable: the lowest number wins. Empty if it is unset. */
    Optional<Integer> rank(String name) {
        return prefixes(name).stream().filter(prefix -> !environment.getOrDefault(prefix + name, "").isEmpty())
                .findFirst().map(PREFIXES::indexOf);
    }

    boolean knows(String path) {
        return knownKeys.contains(path);
    }

    void know(String path) {
        knownKeys.add(path);
    }

    /** Marks a key below which any key is fine. */
    void knowFree(String path) {
        knownKeys.add(path);
        freeKeys.add(path);
    }

    /** The value of a variable, by its name without prefix. An empty one counts as unset. */
    Optional<Setting.Scalar> variable(String name) {
        knownVariables.add(name);
        for (String prefix : prefixes(name)) {
            String value = environment.get(prefix + name);
            if (value != null && !value.isEmpty()) {
                return Optional.of(new Setting.Scalar(value, value, Origin.environment(prefix + name)));
            }
        }
        return Optional.ofNullable(OLD_NAMES.get(name)).flatMap(this::variable);
    }

    private static List<String> prefixes(String name) {
        return WITHOUT_PATRONIS.stream().anyMatch(name::startsWith) ? PREFIXES.subList(0, 1) : PREFIXES;
    }

    /** True when any non-empty variable begins with this name. */
    boolean hasVariables(String start) {
        return !variablesBelow(start).isEmpty();
    }

    /** How the names of the non-empty variables go on that begin with this name. */
    Set<String> variablesBelow(String start) {
        Set<String> endings = new TreeSet<>();
        environment.forEach((name, value) -> prefixes(start).stream().map(prefix -> prefix + start)
            .filter(full -> !value.isEmpty() && name.startsWith(full)).forEach(full -> endings.add(name.substring(full.length()))));
        return endings;
    }

    /** The paths of all keys that were looked at so far. */
    Set<String> knownKeys() {
        return Set.copyOf(knownKeys);
    }

    /** Warns of keys and variables that mean nothing. */
    void warnOfUnknown(Setting.Block root) {
        warnOfUnknown(root, "");
        for (String variable : environment.keySet().stream().sorted().toList()) {
            PREFIXES.stream().filter(variable::startsWith).findFirst().ifPresent(prefix -> {
                String name = variable.substring(prefix.length());
                // Orchestrators export many variables of their own, so only a near miss is worth a word.
                if (!knownVariables.contains(name)) {
                    knownVariables.stream().filter(k -> k.length() > 4 && Math.abs(k.length() - name.length()) <= 1)
                        .filter(k -> NearestKey.distance(k, name) == 1).findFirst()
                        .ifPresent(k -> findings.warn("unknown environment variable " + variable + ", did you mean "
                            + prefix + k + "?"));
                } else if (!prefixes(name).contains(prefix)) {
                    findings.warn("environment variable " + variable + " has no effect; " + PREFIXES.get(0) + name + " has");
                }
            });
        }
    }

    private void warnOfUnknown(Setting.Block block, String parent) {
        block.entries().forEach((key, value) -> {
            String path = parent.isEmpty() ? key : parent + "." + key;
            if (!knownKeys.contains(path)) {
                findings.hint(value.origin(), "unknown key " + (mayHoldPassword(parent, key, value) ? path.substring(0, path.length() - key.length())
                    + Redaction.MASK + " (not shown, since it may contain a password; write key: value, with a space, and quote the value)" : path)
                    + MistakenKeys.advice(key)
                        .orElseGet(() -> NearestKey.of(path, knownKeys).map(k -> ", did you mean " + k + "?")
                            .orElse("")));
            } else if (value instanceof Setting.Block inner && !freeKeys.contains(path) && !Redaction.isSecretKey(key)) {
                warnOfUnknown(inner, path);
            }
        });
    }

    /** YAML reads {@code {password:x}}, {@code {password x}} and the end of {@code {password: a,x}} as a key without a value. */
    private boolean mayHoldPassword(String parent, String key, Setting value) {
        boolean valueless = value instanceof Setting.Scalar scalar && scalar.value() == null;
        boolean nextToSecret = knownKeys.stream().anyMatch(known -> known.startsWith(parent + ".")
            && known.indexOf('.', parent.length() + 1) < 0 && Redaction.isSecretKey(known.substring(parent.length())));
        return (valueless && nextToSecret) || !key.matches("[\\w.-]*");
    }
}
