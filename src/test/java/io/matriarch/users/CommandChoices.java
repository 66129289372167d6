package io.matriarch.users;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Programs of the user's own: callbacks, hooks, ways to make a copy and to restore a backup. */
final class CommandChoices {

    private CommandChoices() {
    }

    static List<Choice> all(Reference reference) {
        return List.of(
                Choice.late("virtual address", 30, CommandChoices::virtualAddress),
                Choice.late("hooks", 20, CommandChoices::hooks),
                Choice.late("own way to clone", 15, CommandChoices::clone),
                Choice.late("options of pg_basebackup", 15, (plan, chance) -> plan.setAll(chance.pick(List.of(
                        List.of(Map.of("checkpoint", "fast"), "verbose", Map.of("max-rate", "200M")),
                        new LinkedHashMap<>(Map.of("checkpoint", "fast", "max-rate", "200M")),
                        List.of("no-verify-checksums"))), "postgresql", "basebackup")),
                Choice.late("founded from a backup", 8, (plan, chance) -> {
                    if (plan.superuser.user().equals("postgres")) {
                        Path script = script(plan, "restore.sh", "for w in \"$@\"; do case $w in --datadir=*) d=${w#--datadir=};; esac; done\n"
                                + "cp -a '" + reference.backup() + "' \"$d\"\n");
                        plan.setAll("restore", "bootstrap", "method");
                        plan.setAll("/bin/sh " + script, "bootstrap", "restore", "command");
                    }
                }));
    }

    /** Holds an address while its member is primary, as scripts for virtual addresses do. */
    private static void virtualAddress(ClusterPlan plan, Chance chance) {
        Path script = script(plan, "address.sh", """
                case $1/$2 in on_stop/*) s=down;; */primary|*/master|*/promoted) s=up;; *) s=down;; esac
                echo "$s $1 $2 $3" >> "$HOME/address"
                """);
        for (String event : List.of("on_start", "on_stop", "on_role_change")) {
            plan.setAll("/bin/sh " + script, "postgresql", "callbacks", event);
        }
        plan.checks.add(Check.always("virtual address", cluster -> {
            PlayedMember primary = cluster.primary();
            List<String> wrong = new ArrayList<>();
            for (PlayedMember member : cluster.members()) {
                boolean wanted = member == primary;
                if (!Await.until(() -> last(member).startsWith("up") == wanted, Await.PATIENCE)) {
                    wrong.add(member.name() + (wanted ? " is primary" : " is none") + ", its callbacks were last told '" + last(member) + "'");
                }
            }
            return wrong.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", wrong));
        }));
    }

    private static String last(PlayedMember member) {
        List<String> lines = member.read(member.plan().dir.resolve("address")).lines().toList();
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }

    /** A relative path in a command counts from where the agent runs. */
    private static void hooks(ClusterPlan plan, Chance chance) {
        Path script = script(plan, "hook.sh", "echo \"$1 $(pwd)\" >> \"$HOME/hooks\"\n");
        plan.setAll("/bin/sh " + script + " pre_promote", "postgresql", "pre_promote");
        plan.setAll("/bin/sh " + script + " before_stop", "postgresql", "before_stop");
        plan.setAll("/bin/sh " + script + " post_bootstrap", "bootstrap", "post_bootstrap");
        plan.checks.add(Check.atEnd("working directory", cluster -> {
            for (PlayedMember member : cluster.members()) {
                for (String line : member.read(member.plan().dir.resolve("hooks")).lines().toList()) {
                    if (!line.endsWith(" " + member.plan().seenDir) && !line.endsWith(" " + member.plan().dir)) {
                        return Optional.of("the agent runs in " + member.plan().dir + ", and a hook was told: " + line);
                    }
                }
            }
            return Optional.empty();
        }));
    }

    /** As Debian's tools do, one variant makes a cluster first, which the copy then replaces. Its source may be away for a moment. */
    private static void clone(ClusterPlan plan, Chance chance) {
        String initdb = chance.percent(40) ? "'" + plan.binDir + "/initdb' -N -D \"$d\" >/dev/null && rm -rf \"$d\"/*\n" : "";
        Path script = script(plan, "clone.sh", "set -e\nfor w in \"$@\"; do case $w in --datadir=*) d=${w#--datadir=};; --connstring=*) c=${w#--connstring=};;"
                + " esac; done\n" + initdb + "n=0\nuntil '" + plan.binDir + "/pg_basebackup' -D \"$d\" -X stream -c fast -d \"$c\"; do\n"
                + "  n=$((n + 1))\n  [ $n -lt 10 ]\n  sleep 1\ndone\necho cloned >> \"$HOME/clones\"\n");
        plan.setAll(List.of("ours", "basebackup"), "postgresql", "create_replica_methods");
        plan.setAll("/bin/sh " + script, "postgresql", "ours", "command");
        plan.checks.add(Check.atEnd("own way to clone", cluster -> cluster.members().size() == 1 || cluster.members().stream()
                .anyMatch(m -> m.read(m.plan().dir.resolve("clones")).contains("cloned")) ? Optional.empty()
                : Optional.of("no member was made by the first of create_replica_methods; " + cluster.troubles())));
    }

    static Path script(ClusterPlan plan, String name, String text) {
        Path script = plan.dir.resolve(name);
        plan.preparations.add(() -> {
            try {
                Files.writeString(script, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return script;
    }
}
