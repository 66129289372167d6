package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.Member;
import io.matriarch.config.EventNames;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.MemberApi;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code flush}: takes back what was scheduled. */
@Command(name = "flush", description = "Cancel a scheduled restart or switchover.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} main switchover")
final class FlushCommand extends PatroniCommand implements Runnable {

    @Parameters(index = "0", paramLabel = "CLUSTER_NAME")
    private String cluster;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "{restart|switchover}", description = "What to cancel; member names may precede it.")
    private List<String> words;

    @Option(names = {"--role", "-r"}, paramLabel = "ROLE", converter = MemberRole.Converter.class, defaultValue = "any",
            description = "Only members of this role: leader, primary, standby-leader, replica, standby or any.")
    private MemberRole role;

    @Option(names = "--force", description = "Do not prompt.")
    private boolean force;

    FlushCommand(Invocation root) {
        super(root);
    }

    @Override
    public void run() {
        String what = words.get(words.size() - 1);
        if (!what.equals("restart") && !what.equals("switchover")) {
            throw new UsageError("Invalid value for '{restart|switchover}': '" + what + "' is not one of 'restart', 'switchover'.");
        }
        try (CtlSession session = CtlSession.open(root, Optional.of(cluster))) {
            ClusterView view = session.store().read();
            if (what.equals("restart")) {
                restarts(session, view, words.subList(0, words.size() - 1));
            } else {
                switchover(session, view);
            }
        }
    }

    private void restarts(CtlSession session, ClusterView view, List<String> names) {
        MemberOrder order = new MemberOrder(session, "flush", force);
        List<Member> members = order.choose(view, names, role, false);
        order.confirm(members, Optional.empty());
        for (Member member : members) {
            if (member.record().extra().containsKey("scheduled_restart")) {
                MemberApi.Reply reply = order.send(member, "DELETE", "restart", Map.of());
                boolean flushed = order.report(member, reply, "flush scheduled restart", false);
                order.record(member, flushed ? OrderOutcome.DONE : OrderOutcome.FAILED, reply.text());
            } else {
                order.record(member, OrderOutcome.SKIPPED, "no restart is scheduled");
                session.terminal().line("No scheduled restart for member " + member.name());
            }
        }
    }

    private static void switchover(CtlSession session, ClusterView view) {
        Terminal terminal = session.terminal();
        Optional<FailoverRequest> pending = view.failover().filter(f -> f.scheduledAt().isPresent());
        if (pending.isEmpty()) {
            session.result().put("outcome", OrderOutcome.SKIPPED);
            terminal.line("No pending scheduled switchover");
            return;
        }
        MemberApi api = session.api();
        for (Member member : LeaderFirst.of(view)) {
            try {
                String url = member.record().apiUrl().orElseThrow(() -> new IOException("it publishes no REST API"));
                MemberApi.Reply reply = api.send("DELETE", url, "switchover", Map.of());
                if (reply.status() == 200 || reply.status() == 404) {
                    session.result().put("outcome", reply.status() == 200 ? OrderOutcome.DONE : OrderOutcome.FAILED);
                    if (reply.status() == 404) {
                        session.result().fail("the switchover is no longer scheduled, and may have begun");
                    }
                    terminal.line((reply.status() == 200 ? "Success: " : "Failed: ") + reply.text());
                    return;
                }
                terminal.line("Failed: member=" + member.name() + ", status_code=" + reply.status() + ", (" + reply.text() + ")");
            } catch (IOException e) {
                session.warn("Member " + member.name() + " is not accessible: " + e.getMessage());
            }
        }
        terminal.line(session.stamp() + " Could not find any accessible member of cluster " + session.cluster());
        if (!session.store().clearFailover(pending.get().modified()).isApplied()) {
            throw new CtlError("the scheduled switchover was changed concurrently, or the store did not answer");
        }
        session.result().put("outcome", OrderOutcome.DONE);
        session.note(EventNames.CANCEL_SWITCHOVER,
                "cancel switchover: removed from the store, since no member answered", Map.of());
    }
}
