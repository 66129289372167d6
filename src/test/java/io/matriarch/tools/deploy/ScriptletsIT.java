package io.matriarch.tools.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Decisions of the packages' scripts, without an installation. */
class ScriptletsIT {

    private static final Path SCRIPTS = Path.of("packaging/scriptlets").toAbsolutePath();

    private static boolean needsVote(String arguments, String... others) {
        String function = ClusterDirectory.read(SCRIPTS.resolve("before-removal.bash"))
                .replaceFirst("(?s).*?\n(needs_vote\\(.*?\n}\n).*", "$1");
        assertTrue(function.startsWith("needs_vote"));
        String table = "+ Raft group +\n| Address | Role | State |\n+---+\n| a:1 | leader | running |\n"
                + Stream.of(others).map(peer -> "| b:1 | " + peer + " |\n").collect(Collectors.joining());
        return !ShellHosts.local(function + "if needs_vote " + arguments + "; then echo yes; fi", table).isEmpty();
    }

    @Test
    void aRemovalKeepsTheRaftMajority() {
        String running = "follower | running";
        for (String self : List.of("a:1", "''")) {
            assertFalse(needsVote(self));
            assertFalse(needsVote(self, running, running, " | expected"));
            assertTrue(needsVote(self, running));
            assertTrue(needsVote(self, running, " | unreachable", "listener | running"));
        }
        assertFalse(needsVote("b:1", "listener | running"));
        assertFalse(needsVote("a:1 true", running));
        assertTrue(needsVote("a:1 true", running, " | unreachable"));
    }

    @Test
    void anUpgradeRestartsTheActiveInstances() {
        String scripts = ClusterDirectory.read(SCRIPTS.resolve("common.bash"))
                + ClusterDirectory.read(SCRIPTS.resolve("install.bash"));
        String systemd = """
                systemctl() {
                    case $* in
                        list-units*) printf '%s.service loaded\\n' matriarch@{shop,idle} '* matriarch-witness@w' ;;
                        *is-active*) [[ $3 == *@shop.service || $3 == *@w.service ]] ;;
                    esac
                }
                """;
        String output = ShellHosts.local("bash", systemd + scripts.replace("/run/systemd/system", "/") + """
                control_unit() { echo "$@"; }
                restart_units
                active_units
                echo "${units[@]:4}"
                """);
        assertEquals(List.of("restart matriarch@shop.service", "restart matriarch-witness@w.service",
                "matriarch@shop matriarch-witness@w", "matriarch@shop matriarch@idle matriarch-witness@w"),
                output.lines().toList());
    }

    @Test
    void aPatroniHostIsAdvisedToMigrate() {
        String advice = adviceBesidePatroni("none");
        assertTrue(advice.contains("matriarch migrate plan --from") && !advice.contains("systemctl"), advice);
        assertFalse(adviceBesidePatroni("matriarch").contains("migrate"));
    }

    private static String adviceBesidePatroni(String enabledUnit) {
        return ShellHosts.local("cd " + ShellWord.of(SCRIPTS.toString()) + "; enabled=" + enabledUnit + " bash", """
                . ./common.bash
                . ./install.bash
                running() { :; }
                systemctl() { [[ $* == *"is-enabled $enabled" ]]; }
                (exec -a /usr/bin/patroni sleep 120) >/dev/null 2>&1 &
                patroni=$!
                trap 'kill $patroni' EXIT
                until grep -q patroni /proc/$patroni/cmdline; do sleep 0.05; done
                finish_installation 1
                """);
    }
}
