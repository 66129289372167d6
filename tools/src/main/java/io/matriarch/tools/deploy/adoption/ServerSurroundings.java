package io.matriarch.tools.deploy.adoption;

import io.matriarch.config.PrivateSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a running server gets from its process and from the layout of its data directory. Pure.
 *
 * @param variables the postmaster's environment
 * @param links     the targets of the symbolic links at the top of the data directory, by name
 */
record ServerSurroundings(List<String> commandLine, SortedMap<String, String> variables,
                          SortedMap<String, Path> links) {

    private static final String WAL = "pg_wal";
    /** These describe one login session or one start, or the agent and its unit set them. */
    private static final Pattern OF_SESSION = Pattern.compile("_|PWD|OLDPWD|SHLVL|SHELL|USER|LOGNAME|MAIL|HOSTNAME"
            + "|TERM.*|TMUX.*|STY|DISPLAY|LS_COLORS|PS[1-4]|(SSH|SUDO|XDG|DBUS|SYSTEMD|LISTEN|WATCHDOG|BASH)_.*"
            + "|INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET|MEMORY_PRESSURE_.*|(MATRIARCH|PATRONI)_.*"
            + "|PG_GRANDPARENT_PID|PG_OOM_ADJUST_.*|PGLOCALEDIR");
    private static final Pattern SETTING = Pattern.compile("(?s)(?:-c|--)([\\w.-]+)=(.*)");

    /** Returns the settings of the command line. {@code pg_settings} lacks those of applications. */
    Map<String, String> arguments() {
        Map<String, String> settings = new TreeMap<>();
        for (int i = 1; i < commandLine.size(); i++) {
            Matcher setting = SETTING.matcher((commandLine.get(i - 1).equals("-c") ? "-c" : "") + commandLine.get(i));
            if (setting.matches()) {
                settings.put(setting.group(1).replace('-', '_').toLowerCase(Locale.ROOT), setting.group(2));
            }
        }
        return settings;
    }

    /** Returns {@code postgresql.environment}. */
    Map<String, String> environment() {
        Map<String, String> kept = new TreeMap<>(variables);
        kept.keySet().removeIf(name -> OF_SESSION.matcher(name).matches() || !PrivateSettings.isAllowedVariable(name));
        return kept;
    }

    Optional<Path> walDirectory() {
        return Optional.ofNullable(links.get(WAL));
    }

    /** Returns where a path in the data directory leads, if it begins with a link. */
    Optional<Path> behindLink(String relative) {
        Path path = Path.of(relative).normalize();
        if (path.isAbsolute() || !links.containsKey(path.getName(0).toString())) {
            return Optional.empty();
        }
        return Optional.of(links.get(path.getName(0).toString()).resolve(path.getName(0).relativize(path)));
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!environment().isEmpty()) {
            notes.add("These variables of the server go to postgresql.environment in each node's matriarch.yml: "
                    + String.join(", ", environment().keySet()));
        }
        List<String> refused = variables.keySet().stream()
                .filter(name -> !OF_SESSION.matcher(name).matches() && !environment().containsKey(name)).toList();
        if (!refused.isEmpty()) {
            notes.add("These variables of the server are dropped, since they could break replication. Set them in the"
                    + " commands or connections that need them: " + String.join(", ", refused));
        }
        walDirectory().ifPresent(wal -> notes.add("pg_wal is a link to " + wal + ", and becomes one on every node."));
        List<String> others = links.keySet().stream().filter(name -> !name.equals(WAL)).toList();
        if (!others.isEmpty()) {
            notes.add("The other nodes do not get these links in the data directory, and a rewind removes them here: "
                    + String.join(", ", others));
        }
        return notes;
    }

    /** Omits the environment, which may be secret. */
    @Override
    public String toString() {
        return "ServerSurroundings" + links;
    }
}
