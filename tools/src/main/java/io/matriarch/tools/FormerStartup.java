package io.matriarch.tools;

import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What runs a server before its adoption, as the shell scripts that take the server away from it and give it back. Pure.
 *
 * @param startConf the {@code start.conf} of a Debian cluster
 * @param unit      the systemd unit whose main process is the postmaster
 */
record FormerStartup(Path dataDirectory, String binDir, Optional<Path> startConf, Optional<String> unit) {

    /** The agent overwrites these files in the data directory. */
    private static final String FILES = "for f in postgresql.conf pg_hba.conf pg_ident.conf; do ";
    private static final String SAVED = ".before-matriarch";

    /**
     * Returns the script for the restart. It continues if the command is interrupted. The former service is disabled before the agent is enabled, so
     * that a reboot never starts both.
     */
    String handOver() {
        return "trap '' HUP INT PIPE\nexec >/dev/null\n"
                + "(cd " + data() + "; " + FILES + "if test -e $f; then cp -p $f $f" + SAVED + "; fi; done)\n"
                + "systemctl stop matriarch-waiting\n"
                + startConf.map(file -> "echo disabled >" + ShellWord.of(file.toString()) + "\n")
                        .or(() -> unit.map(name -> "systemctl -q disable " + ShellWord.of(name) + "\n")).orElse("")
                + "systemctl -q enable matriarch\n"
                + unit.map(name -> "systemctl stop " + ShellWord.of(name) + "\n").orElse("")
                + "if " + pgCtl() + " status; then " + pgCtl() + " -m fast -t 3600 stop; fi\n"
                + "systemctl start matriarch\n";
    }

    /** Returns the instructions for returning to the former service. */
    String wayBack(String node) {
        String start = startConf.map(file -> "echo auto >" + ShellWord.of(file.toString()) + "; systemctl daemon-reload; pg_ctlcluster "
                        + file.getName(file.getNameCount() - 3) + " " + ShellWord.of(file.getParent().getFileName().toString()) + " start")
                .or(() -> unit.map(name -> "systemctl enable --now " + ShellWord.of(name))).orElse(pgCtl() + " start");
        return "To undo the adoption, make sure that no other node is or was last the primary (matriarch switchover --candidate " + node + "). Then run:\n"
                + "  once, if there is a primary: matriarch pause --wait\n"
                + "  on every node: systemctl disable --now matriarch; " + pgCtl() + " stop\n"
                + "  on " + node + ": cd " + data() + " && rm -f standby.signal postgresql.base.conf && " + FILES + "if test -e $f" + SAVED
                + "; then mv $f" + SAVED + " $f; fi; done\n"
                + "  on " + node + ": " + start;
    }

    private String data() {
        return ShellWord.of(dataDirectory.toString());
    }

    private String pgCtl() {
        return "runuser -u postgres -- " + ShellWord.of(binDir + "/pg_ctl") + " -D " + data();
    }
}
