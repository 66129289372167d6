package io.matriarch.tools.deploy.nodes;

import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * What a new machine must have because a member has it, as shell scripts. A need that the member itself does not meet
 * is dropped, so a word that only looks like a program or a path refuses no machine. Pure.
 */
final class HostNeeds {

    /** Runs a test as the agent's user. A mount may hang. */
    private static final String HOLDS = """
            cd /
            as=; test "$(id -u)" != 0 || as='runuser -u postgres --'
            holds() { $as timeout -k 1 20 sh -c "$1" >/dev/null 2>&1; }
            """;

    private record Need(String onMember, String onNewMachine, String problem) {
    }

    private final List<Need> needs = new ArrayList<>();
    private final String member;

    HostNeeds(String member) {
        this.member = member;
    }

    void program(String program, String key) {
        add("command -v " + ShellWord.of(program), key + ": " + program + " is not installed; install it");
    }

    /** A program that is needed if its service runs on the member. */
    void service(String name) {
        needs.add(new Need("systemctl -q is-active " + name, "PATH=$PATH:/usr/sbin; command -v " + name,
                name + " is not installed; install and configure it as on " + member));
    }

    void extension(String name, Path controlFile) {
        add("test -e " + word(controlFile), "the extension " + name + " is not installed; install it");
    }

    void path(Path path, String key) {
        String subject = key + ": " + path;
        add("test -r " + word(path), subject + " is missing, or postgres cannot read it; provide it");
        ifPresent(path, "test -x " + word(path), subject + " cannot be executed by postgres; set its mode");
        ifPresent(path, "test -d " + word(path) + " -a -w " + word(path),
                subject + " cannot be written by postgres; set its owner");
        ifPresent(path, "stat -fc %T " + word(path) + " | grep -E 'nfs|cifs|smb|ceph|fuse'",
                subject + " is not on a network file system; mount it");
    }

    /** A repository in the file system. Its mount point may exist without it. */
    void repository(Path path) {
        path(path, "backup.repository");
        ifPresent(path, "ls " + word(path) + "/archive/*/archive.info",
                "backup.repository: " + path + " does not contain the repository; mount it");
    }

    /** A directory that is created if it is missing, which must not happen in place of a forgotten mount. */
    void volume(Path directory) {
        String mounted = "d=" + word(directory) + "; until test -e \"$d\"; do d=$(dirname \"$d\"); done;"
                + " test \"$(stat -Lc %m \"$d\")\" != /";
        needs.add(new Need(mounted, "test -d " + word(directory) + " || { " + mounted + "; }", directory
                + " is on a separate volume on " + member + "; mount one, or create the directory for postgres"));
    }

    private void add(String test, String problem) {
        needs.add(new Need(test, test, problem + " as on " + member));
    }

    private void ifPresent(Path path, String test, String problem) {
        needs.add(new Need(test, "test ! -r " + word(path) + " || " + test, problem + " as on " + member));
    }

    private static String word(Path path) {
        return ShellWord.of(path.toString());
    }

    /**
     * Returns a script that names everything that a machine lacks, and then fails.
     *
     * @param onMember runs a script on the member, and returns its output
     */
    String check(UnaryOperator<String> onMember) {
        StringBuilder survey = new StringBuilder(HOLDS);
        for (int i = 0; i < needs.size(); i++) {
            survey.append("if holds ").append(ShellWord.of(needs.get(i).onMember())).append("; then echo ").append(i)
                    .append("; fi\n");
        }
        List<String> met = onMember.apply(survey.toString()).lines().toList();
        StringBuilder script = new StringBuilder(HOLDS).append("lacking=\n");
        for (int i = 0; i < needs.size(); i++) {
            if (met.contains(Integer.toString(i))) {
                script.append("holds ").append(ShellWord.of(needs.get(i).onNewMachine())).append(" || { echo ")
                        .append(ShellWord.of(needs.get(i).problem())).append(" >&2; lacking=1; }\n");
            }
        }
        return script.append("test -z \"$lacking\"\n").toString();
    }
}
