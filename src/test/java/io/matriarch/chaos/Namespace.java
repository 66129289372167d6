package io.matriarch.chaos;

import io.matriarch.tools.drill.Shell;
import io.matriarch.tools.host.Subprocess;
import io.matriarch.users.Await;
import io.matriarch.users.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The network namespace of one machine: its packet filter, and the processes that run in it. */
final class Namespace {

    private final List<String> prefix;
    private final String identity;
    private boolean filtered;

    /** Takes the words that run a command in the namespace. */
    Namespace(List<String> prefix) {
        this.prefix = List.copyOf(prefix);
        this.identity = Shell.output(command("readlink", "/proc/self/ns/net")).strip();
        if (!identity.startsWith("net:") || identity.equals(identityOf(ProcessHandle.current().pid()))) {
            throw new IllegalStateException(prefix + " enters no network namespace of its own: " + identity);
        }
        nft("add table ip chaos; add chain ip chaos input { type filter hook input priority 0; }; "
                + "add chain ip chaos output { type filter hook output priority 0; }");
    }

    List<String> command(String... words) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(words));
        return command;
    }

    /** Adds nftables rules in one step. Each begins with its chain, {@code input} or {@code output}. */
    void filter(List<String> rules) {
        nft(String.join("; ", rules.stream().map(rule -> "add rule ip chaos " + rule).toList()));
        filtered = true;
    }

    void clearFilter() {
        if (filtered) {
            nft("flush table ip chaos");
            filtered = false;
        }
    }

    /** Drops all packets, whatever happens to the filter, until {@link #plugIn}. */
    void unplug() {
        nft("add table ip unplugged; "
                + "add chain ip unplugged input { type filter hook input priority -1; policy drop; }; "
                + "add chain ip unplugged output { type filter hook output priority -1; policy drop; }");
    }

    /** Discards the sockets of killed processes first, which would still deliver their data and a FIN. */
    void plugIn() {
        Shell.must(command("ss", "--kill", "--tcp"));
        nft("delete table ip unplugged");
    }

    /** Returns whether a port accepts a connection from this machine within a second. */
    boolean connectsTo(String host, int port) {
        return Subprocess.succeeds(command("timeout", "1", "bash", "-c", ": </dev/tcp/" + host + "/" + port));
    }

    List<Long> processes() {
        return ProcessHandle.allProcesses().map(ProcessHandle::pid).filter(pid -> identity.equals(identityOf(pid)))
                .toList();
    }

    /** Returns the processes whose command line has a match. */
    List<Long> processes(String regex) {
        Pattern title = Pattern.compile(regex);
        return processes().stream().filter(pid -> title.matcher(titleOf(pid)).find()).toList();
    }

    /** Returns the command lines of all processes. */
    List<String> titles() {
        return processes().stream().map(pid -> pid + " " + titleOf(pid).strip()).toList();
    }

    /** Stops all processes, including those that were being forked. */
    void freeze() {
        Processes.signal("STOP", processes());
        Processes.signal("STOP", processes());
    }

    void thaw() {
        Processes.signal("CONT", processes());
    }

    /** Kills all processes, none of which sees the death of another. */
    void killAll() {
        freeze();
        boolean empty = Await.until(() -> {
            List<Long> left = processes();
            left.forEach(Processes::kill);
            return left.isEmpty();
        }, Duration.ofSeconds(30));
        if (!empty) {
            throw new IllegalStateException("these processes survive SIGKILL: " + processes());
        }
    }

    private void nft(String script) {
        Shell.must(command("nft", script));
    }

    private static String identityOf(long pid) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + pid + "/ns/net")).toString();
        } catch (IOException e) {
            return ""; // the process has exited
        }
    }

    private static String titleOf(long pid) {
        try {
            byte[] words = Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline"));
            return new String(words, StandardCharsets.UTF_8).replace('\0', ' ');
        } catch (IOException e) {
            return ""; // the process has exited
        }
    }
}
