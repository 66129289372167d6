package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Orders {@code matriarch.service} after the mounts of PostgreSQL's directories. Only the mount of the Raft log is
 * required, so that a member with a failed data volume keeps its vote. Pure.
 */
@Internal
public record MountOrder(Path raft, Collection<Path> directories, Instance instance) {

    public static final String NAME = "matriarch-mounts.conf";
    public static final Path FILE = ServiceDropIn.FILE.resolveSibling(NAME);
    /** Where the configuration that {@code setup} writes has the Raft log. */
    public static final Path USUAL_RAFT = Path.of("/var/lib/matriarch/raft");

    public MountOrder(Path raft, Collection<Path> directories) {
        this(raft, directories, Instance.PLAIN);
    }

    /** Names a mount unit for each parent directory. A unit that does not exist has no effect. */
    List<String> directives() {
        Set<String> lines = new TreeSet<>();
        for (Path directory : directories) {
            for (Path at = directory.normalize(); at.isAbsolute() && at.getParent() != null; at = at.getParent()) {
                lines.add("After=" + unit(at));
                lines.add("Wants=" + unit(at)); // mounts one with noauto
            }
        }
        lines.add("RequiresMountsFor=" + ServiceDropIn.quoted(raft.toString()));
        return List.copyOf(lines);
    }

    public String text() {
        return "# Written by Matriarch. Add other mounts with: systemctl edit " + instance.unit() + "\n[Unit]\n"
                + String.join("\n", directives()) + "\n";
    }

    /** Returns a script that installs the drop-in on a machine that runs systemd. */
    public String install() {
        return "if [ -d /run/systemd/system ]; then\n"
                + ServiceDropIn.installing(instance.dropIns().resolve(NAME), text()) + "fi\n";
    }

    /** Escapes as {@code systemd-escape --path --suffix=mount} does. */
    private static String unit(Path path) {
        StringBuilder name = new StringBuilder();
        for (byte b : path.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            boolean plain = Character.isLetterOrDigit(b) || b == '_' || b == ':' || (b == '.' && !name.isEmpty());
            if (b == '/') {
                name.append('-');
            } else {
                name.append(plain ? Character.toString(b) : String.format("\\x%02x", b));
            }
        }
        return name + ".mount";
    }
}
