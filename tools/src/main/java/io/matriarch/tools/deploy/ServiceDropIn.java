package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The drop-in that gives {@code matriarch.service} what an adopted server had from its former service. Pure.
 *
 * @param directories those that the server or the agent writes
 * @param limits      the content of the postmaster's {@code /proc/PID/limits}
 */
@Internal
public record ServiceDropIn(Collection<Path> directories, List<SocketDirectory> sockets, String limits) {

    public static final Path FILE = Path.of("/etc/systemd/system/matriarch.service.d/adopted.conf");

    private static final long EIGHT_MEGABYTES = 8L << 20;
    private static final List<Limit> LIMITS = List.of(new Limit("stack size", "LimitSTACK", EIGHT_MEGABYTES),
            new Limit("locked memory", "LimitMEMLOCK", EIGHT_MEGABYTES), new Limit("open files", "LimitNOFILE", 65536));
    /** Changes the owner only of a directory that it has created. */
    private static final String CREATE_SOCKET_DIRECTORY =
            "test -e \"$0\" || { umask 022; mkdir -p -m \"$1\" \"$0\" && chown -h postgres \"$0\""
                    + " && chgrp -h \"$2\" \"$0\"; }";

    /** A directory of {@code unix_socket_directories}. One below {@code /run} is gone after each reboot. */
    public record SocketDirectory(Path path, String mode, String group) {

        private List<String> command() {
            return List.of("/bin/sh", "-c", CREATE_SOCKET_DIRECTORY, path.toString(), mode, group);
        }
    }

    /** A resource limit, with the value that the agent's unit has without the drop-in. */
    private record Limit(String name, String directive, long usual) {
    }

    public String text() {
        List<String> lines = new ArrayList<>(List.of("# What PostgreSQL had before its adoption.", "[Unit]"));
        lines.addAll(new MountOrder(MountOrder.USUAL_RAFT, directories).directives());
        lines.add("[Service]");
        directories.stream().filter(directory -> directory.startsWith("/usr"))
                .forEach(directory -> lines.add("ReadWritePaths=" + quoted("-" + directory.getParent())));
        for (SocketDirectory socket : sockets) {
            List<String> arguments = socket.command().stream().skip(1).map(ServiceDropIn::quoted).toList();
            lines.add("ExecStartPre=-+/bin/sh " + String.join(" ", arguments).replace("$", "$$"));
        }
        for (Limit limit : LIMITS) {
            Matcher soft = Pattern.compile("(?m)^Max " + limit.name() + " +(?:unlimited|(\\d{1,18}))").matcher(limits);
            if (soft.find() && (soft.group(1) == null || Long.parseLong(soft.group(1)) > limit.usual())) {
                lines.add(limit.directive() + "=" + (soft.group(1) == null ? "infinity" : soft.group(1)));
            }
        }
        return String.join("\n", lines) + "\n";
    }

    /** Returns a script that installs the drop-in, and creates the socket directories for the checks that follow. */
    public String install() {
        StringBuilder script = new StringBuilder();
        for (SocketDirectory socket : sockets) {
            script.append(String.join(" ", socket.command().stream().map(ShellWord::of).toList())).append('\n');
        }
        return script + installing(FILE, text());
    }

    /** Returns a script that installs any drop-in. */
    public static String installing(Path file, String text) {
        return "mkdir -p " + ShellWord.of(file.getParent().toString()) + "\nprintf '%s\\n' "
                + String.join(" ", text.lines().map(ShellWord::of).toList()) + " >" + ShellWord.of(file.toString())
                + "\nsystemctl daemon-reload\n";
    }

    public String note() {
        return "Each node gets " + FILE + ", which waits for the server's mounts, creates its socket directories, and"
                + " keeps its limits for stack, locked memory and open files where they are higher than the agent's."
                + " Otherwise the limits and the OOM score of matriarch.service apply, and core dumps are allowed."
                + " Commands of the server cannot write below /usr, or use sudo without the drop-in sudo.conf.";
    }

    static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + '"';
    }
}
