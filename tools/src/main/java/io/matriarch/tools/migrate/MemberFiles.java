package io.matriarch.tools.migrate;

import io.matriarch.config.ConfigDocument;
import io.matriarch.config.ConfigException;
import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Patroni's and the agent's configuration of one member, and what its host lacks for Patroni.
 *
 * @param source     the path of Patroni's configuration
 * @param isComplete whether no variable can give Patroni other REST settings. One that was recorded before the
 *                   migration counts, because it may have been changed since
 * @param missing    those of {@link #neededPaths} that do not exist
 * @param hasUnit    false if Patroni's unit is known to be uninstalled
 */
@Internal
public record MemberFiles(String source, ConfigDocument patroni, ConfigDocument agent, boolean isComplete,
                          List<Path> missing, boolean hasUnit) {

    private static final List<String> PATH_KEYS = List.of("raft.data_dir", "restapi.certfile", "restapi.keyfile",
            "restapi.cafile", "postgresql.bin_dir");

    public MemberFiles {
        missing = List.copyOf(missing);
    }

    /** Reads the files of this host, without the variables of either program. */
    public static MemberFiles here(Path source, Path agentFile) throws ConfigException {
        ConfigDocument patroni = read(source);
        ConfigDocument agent = read(agentFile);
        if (agentFile.endsWith("matriarch.yml") && Files.isDirectory(agentFile.resolveSibling("conf.d"))) {
            agent = agent.with(texts(agentFile.resolveSibling("conf.d")));
        }
        List<Path> missing = neededPaths(patroni).stream().filter(path -> Files.notExists(path)).toList();
        return new MemberFiles(source.toString(), patroni, agent, false, missing, true);
    }

    /** Reads a file or a directory of this host. */
    public static ConfigDocument read(Path source) throws ConfigException {
        return ConfigDocument.of(texts(source));
    }

    private static Map<String, String> texts(Path source) throws ConfigException {
        Map<String, String> texts = new TreeMap<>();
        boolean isDirectory = Files.isDirectory(source);
        try (Stream<Path> files = isDirectory ? Files.list(source) : Stream.of(source)) {
            for (Path file : files.filter(each -> !isDirectory || each.toString().matches(".*\\.ya?ml")).toList()) {
                texts.put(file.toString(), Files.readString(file));
            }
        } catch (IOException e) {
            throw new ConfigException(List.of("cannot read " + source + ": " + e));
        }
        return texts;
    }

    /** Returns the files and directories that Patroni needs at its start. */
    public static List<Path> neededPaths(ConfigDocument patroni) {
        Map<String, Object> values = Keys.flat(patroni.values());
        return PATH_KEYS.stream().map(key -> String.valueOf(values.get(key)))
                .filter(text -> text.matches("/\\P{Cntrl}*")).map(Path::of).toList();
    }
}
