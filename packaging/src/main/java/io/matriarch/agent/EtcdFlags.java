package io.matriarch.agent;

import io.matriarch.agent.FlagTable.Effect;
import io.matriarch.agent.FlagTable.Flag;
import io.matriarch.agent.FlagTable.Kind;
import io.matriarch.config.ConfigException;
import io.matriarch.config.FlagFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * etcd's own flags as etcd reads them: {@code --flag value}, {@code --flag=value}, switches without a value, variables {@code ETCD_*}, over
 * which flags win, or a file in place of both.
 */
final class EtcdFlags {

    private static final String FILE = "config-file";
    private static final String VARIABLE = "ETCD_";
    /** Questions, and no settings. */
    private static final List<String> NO_VARIABLES = List.of("ETCD_VERSION", "ETCD_HELP", "ETCD_H");

    private final FlagTable table;
    private final Map<String, String> values = new LinkedHashMap<>();
    private final List<String> remarks = new ArrayList<>();

    private EtcdFlags(FlagTable table) {
        this.table = table;
    }

    /**
     * @throws UsageException   naming a flag that is not etcd's, or has no good value
     * @throws StartupException for a variable or a file that cannot be used, and for what is not offered here
     */
    static EtcdFlags parse(List<String> arguments, Map<String, String> environment) throws StartupException {
        EtcdFlags flags = new EtcdFlags(FlagTable.load());
        flags.readArguments(arguments);
        String file = flags.values.getOrDefault(FILE, environment.getOrDefault("ETCD_CONFIG_FILE", ""));
        if (file.isEmpty()) {
            flags.readEnvironment(environment);
        } else {
            flags.values.clear();
            flags.readFile(Path.of(file).toAbsolutePath());
        }
        flags.values.remove(FILE);
        flags.look();
        return flags;
    }

    private void readArguments(List<String> arguments) throws StartupException {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (!argument.startsWith("-") || argument.equals("--") || argument.equals("-")) {
                throw new StartupException("'" + (argument.equals("--") && i + 1 < arguments.size() ? arguments.get(i + 1) : argument)
                        + "' is not a valid flag");
            }
            String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
            Kind kind = parts[0].equals(FILE) ? Kind.TEXT : table.find(parts[0])
                    .orElseThrow(() -> new UsageException("flag provided but not defined: -" + parts[0])).kind();
            String value;
            if (parts.length == 2) {
                value = parts[1];
            } else if (kind == Kind.SWITCH) {
                value = "true";
            } else if (i + 1 < arguments.size()) {
                i++;
                value = arguments.get(i);
            } else {
                throw new UsageException("flag needs an argument: -" + parts[0]);
            }
            Optional<String> fault = fault(parts[0], kind, value);
            if (fault.isPresent()) {
                throw new UsageException("invalid value \"" + value + "\" for flag -" + parts[0] + ": " + fault.get());
            }
            values.put(parts[0], value);
        }
    }

    private void readEnvironment(Map<String, String> environment) throws StartupException {
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            String value = variable.getValue();
            if (!variable.getKey().startsWith(VARIABLE) || value.isEmpty() || NO_VARIABLES.contains(variable.getKey())) {
                continue;
            }
            String name = variable.getKey().substring(VARIABLE.length()).toLowerCase(Locale.ROOT).replace('_', '-');
            Optional<Flag> flag = table.find(name);
            if (flag.isEmpty()) {
                remarks.add("unrecognized environment variable " + variable.getKey());
            } else if (!values.containsKey(name)) {
                Optional<String> fault = fault(name, flag.get().kind(), value);
                if (fault.isPresent()) {
                    throw new StartupException("invalid value \"" + value + "\" for " + variable.getKey() + ": " + fault.get());
                }
                values.put(name, value);
            }
        }
    }

    /** In the file the settings of TLS have sections, and there the names that the flags for clients have. */
    private void readFile(Path file) throws StartupException {
        try {
            for (Map.Entry<String, String> entry : FlagFile.read(file).entrySet()) {
                String key = entry.getKey().replaceFirst("^client-transport-security/", "").replaceFirst("^peer-transport-security/", "peer-");
                Optional<Flag> flag = table.find(key).or(() -> table.find("client-" + key));
                if (flag.isEmpty()) {
                    remarks.add(file + ": " + entry.getKey() + " is not an etcd flag");
                    continue;
                }
                Optional<String> fault = entry.getValue().isEmpty() ? Optional.empty() : fault(key, flag.get().kind(), entry.getValue());
                if (fault.isPresent()) {
                    throw new StartupException(file + ": " + entry.getKey() + ": invalid value \"" + entry.getValue() + "\": " + fault.get());
                }
                values.put(flag.get().name(), entry.getValue());
            }
        } catch (ConfigException e) {
            throw new StartupException(e.getMessage(), e);
        }
    }

    /** Why a value is none for a flag. */
    private static Optional<String> fault(String name, Kind kind, String value) {
        boolean state = name.equals("initial-cluster-state") && !value.matches("new|existing");
        if (state || !kind.takes(value)) {
            return Optional.of(state ? "invalid value" : "parse error");
        }
        return kind == Kind.URLS && EtcdUrl.list(value).isEmpty() ? Optional.of("expected URLs such as http://10.0.0.11:2379") : Optional.empty();
    }

    private void look() throws StartupException {
        for (Map.Entry<String, String> given : values.entrySet()) {
            Flag flag = table.find(given.getKey()).orElseThrow();
            if (flag.effect() == Effect.REFUSED && !given.getValue().equals(flag.fallback()) && !given.getValue().isEmpty()) {
                throw new StartupException("--" + flag.name() + " is not available here: " + flag.meaning());
            }
            if (flag.effect() == Effect.NONE && !given.getValue().equals(flag.fallback())) {
                remarks.add("--" + flag.name() + " has no meaning here: " + flag.meaning());
            }
        }
    }

    /** What an operator should know of what he gave. */
    List<String> remarks() {
        return List.copyOf(remarks);
    }

    boolean isGiven(String flag) {
        return values.containsKey(flag);
    }

    /** The value that was given, or else the usual one. */
    String text(String flag) {
        return values.getOrDefault(flag, table.find(flag).orElseThrow().fallback());
    }

    long number(String flag) {
        return Long.parseLong(text(flag));
    }

    boolean isOn(String flag) {
        return text(flag).matches("1|t|T|TRUE|true|True");
    }

    Optional<Path> file(String flag) {
        return Optional.of(text(flag)).filter(text -> !text.isEmpty()).map(text -> Path.of(text).toAbsolutePath());
    }

    /** The words of a list with commas. */
    List<String> words(String flag) {
        return text(flag).isEmpty() ? List.of() : List.of(text(flag).split(","));
    }

    List<EtcdUrl> urls(String flag) {
        return EtcdUrl.list(text(flag)).orElseThrow();
    }
}
