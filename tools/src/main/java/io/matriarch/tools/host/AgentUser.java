package io.matriarch.tools.host;

import io.matriarch.config.Internal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The user that the agents and their PostgreSQL run as: whoever runs this process, and an unprivileged one instead of
 * root, since PostgreSQL refuses to run as root.
 *
 * @param dropTo the user to become; empty to stay who we are
 */
@Internal
public record AgentUser(Optional<String> dropTo) {

    private static final List<String> CANDIDATES = List.of("postgres", "nobody");

    /**
     * Returns the present user, or an unprivileged one in place of root.
     *
     * @throws HostException as root when there is nobody to become or no program to do it with
     */
    public static AgentUser choose() {
        if (!isRoot()) {
            return new AgentUser(Optional.empty());
        }
        if (!Files.isExecutable(Path.of("/usr/bin/setpriv"))) {
            throw new HostException("PostgreSQL refuses to run as root, and setpriv (package util-linux), which is"
                    + " needed to switch users, is missing; run this as an ordinary user");
        }
        return CANDIDATES.stream().filter(name -> Subprocess.succeeds(List.of("id", "-u", name))).findFirst()
                .map(name -> new AgentUser(Optional.of(name)))
                .orElseThrow(() -> new HostException("PostgreSQL refuses to run as root, and there is neither a user"
                        + " postgres nor a user nobody; run this as an ordinary user"));
    }

    /** Whether this process is root. */
    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** What to put before a command to run it as that user; the program replaces itself, so the process id stays. */
    public List<String> prefix() {
        List<String> prefix = new ArrayList<>();
        dropTo.ifPresent(user -> prefix.addAll(List.of("/usr/bin/setpriv", "--reuid=" + user, "--regid="
                + group(user), "--init-groups", "--")));
        return prefix;
    }

    private static String group(String user) {
        return Subprocess.output(List.of("id", "-g", user)).strip();
    }
}
