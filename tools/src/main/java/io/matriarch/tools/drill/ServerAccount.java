package io.matriarch.tools.drill;

import io.matriarch.tools.host.AgentUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@link AgentUser} of a drill, with the files and the priority that it is given.
 *
 * @param dropTo the user to become; empty to stay who we are
 */
public record ServerAccount(Optional<String> dropTo) {

    /** @throws DrillException as root when there is nobody to become or no program to do it with */
    public static ServerAccount choose() {
        return new ServerAccount(DrillException.translating(AgentUser::choose).dropTo());
    }

    /** Whether this process is root. */
    public static boolean isRoot() {
        return AgentUser.isRoot();
    }

    /** What to put before a command to run it as that user; the program replaces itself, so the process id stays. */
    public List<String> prefix() {
        return DrillException.translating(new AgentUser(dropTo)::prefix);
    }

    /** As {@link #prefix} for an agent, which may raise its priority as its unit permits it; only root can grant that. */
    public List<String> agentPrefix() {
        List<String> prefix = prefix();
        if (!prefix.isEmpty()) {
            prefix.addAll(prefix.size() - 1, List.of("--inh-caps=+sys_nice", "--ambient-caps=+sys_nice"));
        }
        List<String> asked = new ArrayList<>(prefix);
        asked.add("true");
        return Shell.succeeds(asked) ? prefix : prefix();
    }

    /** Whether that user can read a file. */
    public boolean canRead(Path file) {
        List<String> command = new ArrayList<>(prefix());
        command.addAll(List.of("/bin/sh", "-c", "test -r \"$1\"", "sh", file.toString()));
        return Shell.succeeds(command);
    }

    /** Makes a directory that user's, closed to everyone else. */
    public void own(Path dir) throws IOException {
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
        give(dir);
    }

    /** Makes a file or directory that user's. */
    public void give(Path path) throws IOException {
        if (dropTo.isPresent()) {
            UserPrincipal owner = path.getFileSystem().getUserPrincipalLookupService()
                    .lookupPrincipalByName(dropTo.get());
            Files.setOwner(path, owner);
        }
    }
}
