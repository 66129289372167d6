package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.PostgresState;
import io.matriarch.config.UnitText;
import io.matriarch.rest.Plan;
import io.matriarch.rest.PlanGround;
import io.matriarch.rest.RestartPlan;
import io.matriarch.rest.RestartSequence;
import io.matriarch.rest.TimeText;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.DrainOption;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.MemberApi;
import io.matriarch.tools.cli.PlanOption;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.Waiting;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code restart}: restarts the PostgreSQL of members, now or later. */
@Command(name = "restart", description = "Restart PostgreSQL on members.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} main node2 --pending")
final class RestartCommand extends PatroniCommand implements Callable<Integer> {

    private static final DateTimeFormatter MINUTES = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm");
    private static final String WHO_IS_SEEN_THEN = "The nodes needing a restart will be identified at the scheduled time, and might be"
            + " different from the ones showing pending restart right now. Is this fine?";
    private static final int CONFLICT = 409;
    private static final int OK = 200;
    private static final int ACCEPTED = 202;
    private static final int UNAVAILABLE = 503;
    /** Patroni's REST API tells these answers from a failure only by their text. */
    private static final String UNMET_CONDITION = "restart conditions are not satisfied";
    private static final String STILL_STARTING = "postgres is still starting";
    private static final String RESTART_FAILED = "restart failed";
    private static final Set<String> BRIEFLY_BUSY = Set.of("copy_logical_slots already in progress",
            "changing primary_conninfo and restarting already in progress");

    @Parameters(index = "0", paramLabel = "CLUSTER_NAME")
    private String cluster;

    @Parameters(index = "1..*", paramLabel = "MEMBER_NAMES")
    private List<String> names = List.of();

    @Option(names = {"--role", "-r"}, paramLabel = "ROLE", converter = MemberRole.Converter.class, defaultValue = "any",
            description = "Only members of this role: leader, primary, standby-leader, replica, standby or any.")
    private MemberRole role;

    @Option(names = "--any", description = "Restart only one of them, chosen arbitrarily.")
    private boolean any;

    @Option(names = "--scheduled", paramLabel = "TIME", description = "When, for example 2026-11-20T04:00; or now.")
    private Optional<String> scheduled;

    @Option(names = "--pg-version", paramLabel = "VERSION", description = "Only if PostgreSQL is older than this, for example 9.5.2.")
    private Optional<String> version;

    @Option(names = "--pending", description = "Only members with a pending restart.")
    private boolean pending;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Give up, and fail over if necessary, if the start takes longer than this.")
    private Optional<String> timeout;

    @Option(names = "--force", description = "Do not prompt.")
    private boolean force;

    @Mixin
    private DrainOption drain;

    @ArgGroup(exclusive = false)
    private PlanOption plan;

    RestartCommand(Invocation root) {
        super(root);
    }

    @Override
    public Integer call() {
        try (CtlSession session = CtlSession.open(root, Optional.of(cluster))) {
            if (plan != null) {
                List<List<String>> exactly = new ArrayList<>(PlanOption.FORCE);
                return plan.show(root, session, ground -> plan(session, ground, exactly), p -> exactly);
            }
            ClusterView view = session.store().read();
            MemberOrder order = new MemberOrder(session, "restart", force);
            List<Member> members = order.choose(view, names, role, false);
            Optional<OffsetDateTime> at = time(session.terminal());
            members = ordered(session, view, narrowed(members, at), at);
            if (pending && at.isPresent()) {
                order.confirm(WHO_IS_SEEN_THEN, true);
            } else {
                order.confirm(members, at);
            }
            Map<String, Object> body = body(session.terminal(), view, at.map(TimeText::iso));
            Optional<String> halt = Optional.empty();
            for (Member member : members) {
                if (halt.isEmpty()) {
                    halt = restart(session, order, member, body);
                } else if (FailedStart.hasNothingToStop(session, member)) {
                    restart(session, order, member, body); // in a pause, nothing else starts it
                } else {
                    order.record(member, OrderOutcome.SKIPPED, halt.get());
                    session.terminal().line(skipped(member, halt.get()));
                }
            }
            if (halt.isEmpty() && !session.isPatronictl() && at.isEmpty()) {
                RestartSequence.leftToDo(view, members).ifPresent(session.terminal()::line);
            }
            return 0;
        }
    }

    /** @param exactly gets the name of the member that was chosen among several */
    private Plan plan(CtlSession session, PlanGround ground, List<List<String>> exactly) {
        List<Member> members = new MemberOrder(session, "restart", true).planned(ground.view(), names, role, false);
        Optional<OffsetDateTime> at = time(session.terminal());
        members = ordered(session, ground.view(), narrowed(members, at), at);
        if (any) {
            members.forEach(member -> exactly.add(List.of(member.name().value())));
        }
        return RestartPlan.of(ground, members.stream().map(Member::name).toList(), body(session.terminal(), ground.view(), at.map(TimeText::iso)), force);
    }

    private List<Member> narrowed(List<Member> members, Optional<OffsetDateTime> at) {
        List<Member> left = new ArrayList<>(members);
        if (pending && at.isEmpty()) {
            left.removeIf(m -> !Boolean.TRUE.equals(m.record().extra().get("pending_restart")));
        }
        if (any && !left.isEmpty()) {
            Collections.shuffle(left);
            return left.subList(0, 1);
        }
        return left;
    }

    /** Scheduled restarts all happen at the same time. */
    private static List<Member> ordered(CtlSession session, ClusterView view, List<Member> members,
                                        Optional<OffsetDateTime> at) {
        return session.isPatronictl() || at.isPresent() ? members : RestartSequence.of(view, members);
    }

    private boolean asksNothing() {
        return force || plan != null;
    }

    private Optional<OffsetDateTime> time(Terminal terminal) {
        Clock clock = root.context().clock();
        String example = LocalDateTime.now(clock).plusHours(1).format(MINUTES);
        String text = scheduled.orElseGet(() -> asksNothing() ? "now" : terminal.ask(
                "When should the restart take place (e.g. " + example + ") ", "now"));
        return ScheduledTime.parse(text, clock);
    }

    private Map<String, Object> body(Terminal terminal, ClusterView view, Optional<String> at) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (pending) {
            body.put("restart_pending", true);
        }
        version.or(() -> asksNothing() ? Optional.empty() : Optional.of(terminal.ask(
                "Restart if the PostgreSQL version is less than provided (e.g. 9.5.2) ", ""))).filter(v -> !v.isEmpty()).ifPresent(v -> {
                    refuseBad(v);
                    body.put("postgres_version", v);
                });
        at.ifPresent(t -> {
            if (view.isPaused()) {
                throw new CtlError("Can't schedule restart in the paused state");
            }
            body.put("schedule", t);
        });
        timeout.ifPresent(t -> body.put("timeout", t));
        drain.addTo(body);
        return body;
    }

    private static void refuseBad(String version) {
        if (!version.matches("\\d{1,4}(\\.\\d{1,4})*")) {
            throw new CtlError("Invalid PostgreSQL version: " + version);
        }
        int parts = version.split("\\.").length;
        if (parts < 2 || parts > 3 || parts == 2 && Integer.parseInt(version.split("\\.")[0]) < 10) {
            throw new CtlError("Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: " + version);
        }
    }

    /** After the restart of its source, a replica refuses until it has reconnected. Nothing has begun in that case. */
    private static MemberApi.Reply sendWhenIdle(CtlSession session, MemberOrder order, Member member,
                                                Map<String, Object> body) {
        AtomicReference<MemberApi.Reply> last = new AtomicReference<>();
        Waiting.of(session.terminal()).atMost(session.timeout().limit(), () -> {
            MemberApi.Reply reply = order.send(member, "POST", "restart", body);
            last.set(reply);
            boolean isBusy = reply.status() == UNAVAILABLE && BRIEFLY_BUSY.contains(reply.text());
            return isBusy ? Optional.of("waiting for " + member.name() + ": " + reply.text()) : Optional.empty();
        });
        return last.get();
    }

    private static OrderOutcome outcome(MemberApi.Reply reply) {
        return switch (reply.status()) {
            case OK -> OrderOutcome.DONE;
            case ACCEPTED -> OrderOutcome.SCHEDULED;
            default -> switch (reply.text()) {
                case UNMET_CONDITION -> OrderOutcome.SKIPPED;
                case STILL_STARTING -> OrderOutcome.UNKNOWN;
                default -> OrderOutcome.FAILED;
            };
        };
    }

    /** Returns empty unless the restart may have left the member without a running server. */
    private Optional<FailedStart> failedStart(CtlSession session, Member member, MemberApi.Reply reply,
                                              boolean wasStarting) {
        if (session.isPatronictl() || reply.status() != UNAVAILABLE || !outcome(reply).isFailure()) {
            return Optional.empty();
        }
        boolean ran = member.record().state().equals(PostgresState.RUNNING.wire());
        boolean wasStopped = ran && reply.text().equals(RESTART_FAILED);
        if (isStarting(session, reply) && timeout.isPresent() && !wasStarting) { // the member has waited that long
            return Optional.of(FailedStart.TOO_SLOW);
        }
        // The agent's own attempt refuses the request at once, and may fail only after a replay.
        if (isStarting(session, reply) || (!wasStopped && FailedStart.isStarting(session, member))) {
            return FailedStart.await(session, member, timeout.map(RestartCommand::seconds));
        }
        return FailedStart.on(session, member, wasStopped);
    }

    /** The member has refused any other text already. */
    private static Duration seconds(String text) {
        return Duration.ofSeconds(UnitText.parse(text, "s").orElse(0));
    }

    private static boolean isStarting(CtlSession session, MemberApi.Reply reply) {
        return !session.isPatronictl() && reply.status() == UNAVAILABLE && reply.text().equals(STILL_STARTING);
    }

    /** Returns the reason for skipping the other members. */
    private static String report(Terminal terminal, Member member, FailedStart start) {
        if (start.outcome() == OrderOutcome.UNKNOWN) {
            terminal.line("Unknown: restart for member " + member.name() + ": " + start.detail());
            terminal.line("See 'matriarch explain'. When PostgreSQL runs there, restart any skipped members.");
            return "it is unknown whether PostgreSQL starts on " + member.name();
        }
        String reason = "PostgreSQL did not start on " + member.name();
        terminal.line("Failed: " + reason + ": " + start.detail());
        terminal.line("Remove the cause, for a parameter with 'matriarch edit-config'."
                + " The agent then starts it, except during a pause.");
        return reason;
    }

    private static String skipped(Member member, String why) {
        return "Skipped: restart for member " + member.name() + " (" + why + ")";
    }

    /** Returns why no further server may be stopped: the same settings might leave it down as well. */
    private Optional<String> restart(CtlSession session, MemberOrder order, Member member, Map<String, Object> body) {
        if (force && body.containsKey("schedule") && member.record().extra().containsKey("scheduled_restart")) {
            order.report(member, order.send(member, "DELETE", "restart", Map.of()), "flush scheduled restart", true);
        }
        boolean awaitsStart = !session.isPatronictl() && !body.containsKey("schedule");
        boolean wasStarting = awaitsStart && FailedStart.isStarting(session, member);
        MemberApi.Reply reply = sendWhenIdle(session, order, member, body);
        Optional<FailedStart> failed = failedStart(session, member, reply, wasStarting);
        if (failed.isEmpty() && wasStarting && isStarting(session, reply)) {
            // That start was an earlier one, for which the member has refused the request.
            reply = sendWhenIdle(session, order, member, body);
            failed = failedStart(session, member, reply, false);
        }
        if (failed.isPresent()) {
            order.record(member, failed.get().outcome(), reply.text() + ": " + failed.get().detail());
            return Optional.of(report(session.terminal(), member, failed.get()));
        }
        if (isStarting(session, reply)) {
            reply = new MemberApi.Reply(OK, "restarted successfully");
        }
        OrderOutcome outcome = outcome(reply);
        order.record(member, outcome, reply.text());
        if (outcome == OrderOutcome.SKIPPED && !session.isPatronictl()) {
            session.terminal().line(skipped(member, reply.text()));
            return Optional.empty();
        }
        session.terminal().line(switch (reply.status()) {
            case OK -> "Success: restart on member " + member.name();
            case ACCEPTED -> "Success: restart scheduled on member " + member.name();
            case CONFLICT -> "Failed: another restart is already scheduled on member " + member.name();
            default -> "Failed: restart for member " + member.name() + ", status code=" + reply.status() + ", (" + reply.text() + ")";
        });
        return Optional.empty();
    }
}
