package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.util.Optional;

/**
 * The fix for a finding.
 *
 * @param step    what to do, or what the command is for; empty if the command needs no introduction
 * @param command a shell command that can be run as it is
 * @param node    the member on whose host to do it; empty for any node
 */
@Internal
public record Remedy(String step, Optional<String> command, Optional<MemberName> node) {

    /** What others cannot tell apart when an agent is silent. */
    public static final String CAUSES_OF_SILENCE = "the network, disk space and certificates";
    /** What an external store needs. The options of {@code etcdctl} are unknown here, so no command goes with it. */
    public static final String HEALTHY_ETCD =
            "a majority of the etcd members is running, and that each node reaches it";

    /** Returns a remedy without a command. */
    public static Remedy of(String step) {
        return new Remedy(step, Optional.empty(), Optional.empty());
    }

    public static Remedy run(String command) {
        return run("", command);
    }

    public static Remedy run(String step, String command) {
        return new Remedy(step, Optional.of(command), Optional.empty());
    }

    /** Returns a remedy whose command runs one SQL statement on a member. */
    public static Remedy query(String step, String cluster, MemberName member, AdviceSql advice, Object... arguments) {
        String sql = advice.text(arguments);
        boolean doubleQuotes = sql.contains("'") && sql.chars().noneMatch(c -> "\"$`\\!".indexOf(c) >= 0);
        return run(step, "matriarch query " + Words.shell(cluster) + " --member " + Words.shell(member) + " --superuser --strict --command "
                + (doubleQuotes ? '"' + sql + '"' : Words.shell(sql)));
    }

    /** Returns the remedy for a member that does not answer for an unknown reason. */
    static Remedy reach(MemberName member) {
        return run("Check " + CAUSES_OF_SILENCE + " and, if the agent is down", "systemctl start matriarch")
                .on(member);
    }

    public Remedy on(MemberName member) {
        return new Remedy(step, command, Optional.of(member));
    }

    /** Returns the remedy as one line. */
    public String text() {
        return node.map(name -> "On " + name + ": ").orElse("") + step + command.map(line -> (step.isEmpty() ? "" : ": ") + line).orElse("");
    }
}
