package io.matriarch.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configuration of another host as one YAML document: its files merged, and Patroni's variables written as keys.
 * Values keep their spelling; comments and anchors are dropped. The text contains passwords. Pure.
 */
@Internal
public final class ConfigDocument {

    private static final Set<String> WORDS = Set.of("y", "n", "yes", "no", "on", "off", "true", "false", "null");
    /** A variable's name in lower case, and the path of its key. The first match counts. */
    private static final List<Map.Entry<String, String>> VARIABLES = List.of(
            Map.entry("(name|namespace|scope)", "$1"),
            Map.entry("log(level|format)", "log.$1"),
            Map.entry("log_datefmt", "log.dateformat"),
            Map.entry("(restapi|ctl)_(username|password)", "$1.authentication.$2"),
            Map.entry("(superuser|replication|rewind)_(\\w+)", "postgresql.authentication.$1.$2"),
            Map.entry("postgresql_(listen|(?:connect|proxy)_address|(?:config|data|bin)_dir|pgpass)", "postgresql.$1"),
            Map.entry("postgresql_bin_(\\w+)", "postgresql.bin_name.$1"),
            Map.entry("(restapi|ctl|log|citus|raft|etcd3?|consul|zookeeper|exhibitor|kubernetes)_(\\w+)", "$1.$2"));

    private final Setting.Block root;

    private ConfigDocument(Setting.Block root) {
        this.root = root;
    }

    /** Merges files, given as text by name, in the order of their names. */
    public static ConfigDocument of(Map<String, String> files) throws ConfigException {
        return new ConfigDocument(block(Map.of())).with(files);
    }

    /** Returns this with further files merged over it. */
    public ConfigDocument with(Map<String, String> files) throws ConfigException {
        Findings findings = new Findings();
        Setting.Block merged = root;
        for (Map.Entry<String, String> file : new TreeMap<>(files).entrySet()) {
            Optional<Setting.Block> read = new YamlTree(findings).readText(file.getValue(), file.getKey());
            findings.throwIfBad();
            merged = YamlTree.patched(merged, read.orElseThrow());
        }
        return new ConfigDocument(merged);
    }

    /** Returns this with the variables that configure Patroni. Other variables are ignored. */
    public ConfigDocument withVariables(Map<String, String> environment) {
        Setting.Block merged = root;
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            List<String> path = keyOf(variable.getKey());
            if (path.isEmpty() || variable.getValue().isEmpty()) {
                continue;
            }
            Setting value = new Setting.Scalar(variable.getValue(), variable.getValue(),
                    Origin.environment(variable.getKey()));
            for (int i = path.size() - 1; i > 0; i--) {
                value = block(Map.of(path.get(i), value));
            }
            merged = YamlTree.patched(merged, block(Map.of(path.get(0), value)));
        }
        return new ConfigDocument(merged);
    }

    /** Returns the path of the key that a variable sets for Patroni; empty if it sets none. */
    public static List<String> keyOf(String variable) {
        String name = variable.toLowerCase(Locale.ROOT);
        for (Map.Entry<String, String> rule : VARIABLES) {
            String pattern = "^patroni_" + rule.getKey() + "$";
            if (variable.startsWith("PATRONI_") && name.matches(pattern)) {
                return List.of(name.replaceFirst(pattern, rule.getValue()).split("\\.", -1));
            }
        }
        return List.of();
    }

    /** Returns this without the sections of Patroni's stores. */
    public ConfigDocument withoutStores() {
        Map<String, Setting> entries = new LinkedHashMap<>(root.entries());
        for (PatroniFile.Store store : PatroniFile.Store.values()) {
            entries.remove(store.section());
        }
        return new ConfigDocument(block(entries));
    }

    /** Reads it as Patroni's configuration. */
    public PatroniFile patroni() throws ConfigException {
        try {
            return PatroniFile.read(Optional.empty(), Map.of(ConfigLoader.WHOLE, text()));
        } catch (ConfigException e) {
            member(); // reports the same problem at its place in the original file
            throw e;
        }
    }

    /** Reads it as the configuration of a member, which may have any store. */
    public AgentConfig member() throws ConfigException {
        return ConfigLoader.loadWithAnyStore(root);
    }

    /** Returns the document in block style. */
    public String text() {
        return lines(root, "");
    }

    /** Returns maps, lists and scalars. A scalar that Java would spell differently, such as 0123, stays text. */
    public Map<String, Object> values() {
        Map<String, Object> values = new LinkedHashMap<>();
        root.entries().forEach((key, value) -> values.put(key, plain(value)));
        return values;
    }

    /** Returns the paths of the files with secrets, by the full names of their keys. */
    public Map<String, String> secretFiles() {
        Map<String, String> files = scalars();
        files.keySet().removeIf(key -> !SecretFiles.namesFile(key));
        return files;
    }

    /** Returns where the file of a secret is for a process outside the agent's systemd unit. */
    public static String pathInUnit(String file, String unit) {
        return file.replaceFirst("^\\$\\{?CREDENTIALS_DIRECTORY}?/", "/run/credentials/" + unit + ".service/");
    }

    /** Returns whether the document itself may contain a secret. */
    public boolean holdsSecret() {
        return scalars().entrySet().stream().filter(entry -> !SecretFiles.namesFile(entry.getKey())).anyMatch(entry ->
                Redaction.isSecretKey(entry.getKey().replaceAll("password_encryption|server_tokens", ""))
                || entry.getKey().matches(".*\\.(s3|azure)\\.key|postgresql\\.environment\\..*|.*-key")
                || !Redaction.command(entry.getValue()).equals(entry.getValue()));
    }

    private Map<String, String> scalars() {
        Map<String, String> found = new TreeMap<>();
        root.entries().forEach((key, value) -> collect(key, value, found));
        return found;
    }

    private static void collect(String key, Setting value, Map<String, String> found) {
        if (value instanceof Setting.Block block) {
            block.entries().forEach((name, inner) -> collect(key + "." + name, inner, found));
        } else if (value instanceof Setting.Items items) {
            for (int i = 0; i < items.values().size(); i++) {
                collect(key + "." + i, items.values().get(i), found);
            }
        } else if (value instanceof Setting.Scalar scalar && scalar.value() != null) {
            found.put(key, scalar.text());
        }
    }

    private static Object plain(Setting value) {
        if (value instanceof Setting.Block block) {
            return new ConfigDocument(block).values();
        }
        if (value instanceof Setting.Items items) {
            return items.values().stream().map(ConfigDocument::plain).toList();
        }
        Setting.Scalar scalar = (Setting.Scalar) value;
        boolean keepsSpelling = scalar.value() == null || scalar.value().toString().equals(scalar.text());
        return keepsSpelling ? scalar.value() : scalar.text();
    }

    private static Setting.Block block(Map<String, Setting> entries) {
        return new Setting.Block(entries, Origin.DEFAULT);
    }

    private static String lines(Setting.Block section, String indent) {
        StringBuilder out = new StringBuilder();
        section.entries().forEach((key, value) -> {
            out.append(indent).append(string(key)).append(':');
            if (value instanceof Setting.Block inner && !inner.entries().isEmpty()) {
                out.append('\n').append(lines(inner, indent + "  "));
            } else if (value instanceof Setting.Items items && !items.values().isEmpty()) {
                out.append('\n');
                items.values().forEach(item -> out.append(indent).append("  - ").append(flow(item)).append('\n'));
            } else {
                out.append(' ').append(flow(value)).append('\n');
            }
        });
        return out.toString();
    }

    private static String flow(Setting value) {
        if (value instanceof Setting.Block block) {
            return block.entries().entrySet().stream().map(each -> string(each.getKey()) + ": " + flow(each.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value instanceof Setting.Items items) {
            return items.values().stream().map(ConfigDocument::flow).collect(Collectors.joining(", ", "[", "]"));
        }
        Setting.Scalar scalar = (Setting.Scalar) value;
        if (scalar.value() == null) {
            return "null";
        }
        return scalar.value() instanceof String ? string(scalar.text()) : scalar.text();
    }

    private static String string(String text) {
        if (text.matches("[A-Za-z/][\\w./-]*") && !WORDS.contains(text.toLowerCase(Locale.ROOT))) {
            return text;
        }
        return text.codePoints().mapToObj(ConfigDocument::escaped).collect(Collectors.joining("", "\"", "\""));
    }

    private static String escaped(int character) {
        if (character == '"' || character == '\\') {
            return "\\" + Character.toString(character);
        }
        boolean isPrintable = character >= ' ' && character <= '~';
        return isPrintable ? Character.toString(character) : "\\U%08x".formatted(character);
    }
}
