package io.matriarch.tools.gate;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.OperationHeader;
import io.matriarch.cluster.Operations.Entry;
import io.matriarch.cluster.Operations.Source;
import io.matriarch.config.EventNames;
import io.matriarch.config.Internal;
import io.matriarch.doctor.OpenOperation;
import io.matriarch.site.SiteOrders;
import io.matriarch.store.Bytes;
import io.matriarch.store.Op;
import io.matriarch.tools.cli.AbortedError;
import io.matriarch.tools.cli.ClusterArgument;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.StoreKeys;
import io.matriarch.tools.cli.StoreKeys.Reply;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code operation}: ends what keeps other commands or a failover from running, if its own command cannot. */
@Internal
@Command(name = "operation", description = "Discard a long operation that cannot be aborted.",
        synopsisSubcommandLabel = "COMMAND", sortOptions = false, footer = "%nExample: ${COMMAND-FULL-NAME} discard")
public final class OperationCommand implements Runnable {

    private final Invocation root;

    public OperationCommand(Invocation root) {
        this.root = root;
    }

    @Override
    public void run() {
        throw new UsageError("Missing command: discard.");
    }

    @Command(name = "discard", sortOptions = false, footer = "%nExample: ${COMMAND-FULL-NAME}", description = {
        "Discard a command that hangs, or an operation of a later version.",
        "",
        "This is a last resort. Nothing is reverted, and no process is stopped.",
        "Promotions are allowed again, even if the operation has left data half",
        "converted. It is safer to abort it with the version that began it.",
        "For the others, use restore abort, upgrade abort, roll cancel,",
        "site-switchover --abort or migrate rollback. A site switchover can be",
        "discarded only after its decision, if the other site is lost."})
    int discard(@Option(names = "--force", description = "Do not prompt.") boolean force,
                @Option(names = "--drop-floor", description = "If all data from after the operation's commit is lost,"
                        + " let the earlier data lead. Gives up all commits since then.") boolean dropFloor,
                @Mixin ClusterArgument cluster) {
        try (CtlSession session = CtlSession.open(root, cluster.name())) {
            Terminal terminal = session.terminal();
            ClusterView view = session.store().read();
            List<Entry> open = view.operations().open();
            Optional<Entry> found = open.stream()
                    .filter(entry -> entry.isRunning() || entry.source() == Source.UNKNOWN
                            || (entry.source() == Source.SITE && SiteOrders.isDecided(view))).findFirst();
            Optional<DrillFloor> ofDrill = DrillFloor.in(view);
            // promote-cluster may still be waiting for a leader.
            boolean hasNoRecord = found.isEmpty() || open.stream().allMatch(Entry::isRunning);
            if (hasNoRecord && dropFloor && ofDrill.isPresent()) {
                return drop(session, ofDrill.get(), force);
            }
            if (found.isEmpty()) {
                session.result().put("changed", false);
                terminal.line("There is nothing to discard");
                open.forEach(entry -> terminal.line(OpenOperation.of(entry, view).text()));
                return 0;
            }
            Entry entry = found.get();
            if (dropFloor && entry.unreached().isEmpty()) {
                throw new CtlError("--drop-floor is only for an operation whose data no member has. Omit it");
            }
            String meaning = OpenOperation.of(entry, view).meaning();
            terminal.line(meaning);
            terminal.line(consequence(entry, dropFloor));
            if (!force && !terminal.confirm("Discard it?")) {
                throw new AbortedError();
            }
            Reply reply = KeyWrites.write(session, view.operations(), List.of(), end(entry, dropFloor));
            if (!reply.isDone()) {
                throw new CtlError(KeyWrites.text(reply) + ". See what is open: matriarch list");
            }
            session.result().put("changed", true);
            session.note(EventNames.OPERATION, "discarded: " + meaning, Map.of("key", entry.stored().key()));
            terminal.line(dropFloor ? "Success: its floor was dropped" : "Success: it was discarded");
            OperationGate.lines(session.store().read()).forEach(terminal::line);
            return 0;
        }
    }

    private static int drop(CtlSession session, DrillFloor drill, boolean force) {
        Terminal terminal = session.terminal();
        if (drill.obstacle().isPresent()) {
            throw new CtlError("the floor of the last restore stays: " + drill.obstacle().get());
        }
        terminal.line(drill.meaning());
        terminal.line("All commits on the timelines " + drill.givenUp() + " are given up, also on members that are"
                + " down. If one of those has later data from production, start it first.");
        if (!force && !terminal.confirm("Drop the floor?")) {
            throw new AbortedError();
        }
        Reply reply = KeyWrites.write(session, drill.view().operations(),
                drill.unchanged(session.keys()), drill.drop(session.keys()));
        if (!reply.isDone()) {
            throw new CtlError(KeyWrites.text(reply) + ". Run the command again");
        }
        session.result().put("changed", true);
        session.note(EventNames.OPERATION,
                "dropped the floor: " + drill.meaning(), Map.of("key", session.keys().timeline()));
        terminal.line("Success: the floor was dropped. If no member takes over: matriarch failover --candidate NAME");
        return 0;
    }

    private static String consequence(Entry entry, boolean dropFloor) {
        if (entry.isRunning()) {
            return "Its process is not stopped, and may continue beside the next command.";
        }
        if (entry.source() == Source.SITE) {
            return "This site stays a standby cluster, but promote-cluster is allowed again. If the other site has"
                    + " accepted writes, they are missing here; if it still does, that makes a split brain.";
        }
        if (entry.unreached().isPresent()) {
            return dropFloor ? "Data from before it may lead again. Commits on timeline "
                    + entry.unreached().get().timeline() + " or later are given up; the running members keep theirs."
                    : "Its floor stays, so no running member may lead afterwards either. See --drop-floor.";
        }
        return entry.header().isPresent() ? "Nothing that it has done is reverted, and promotions are allowed again."
                : "The key is deleted. If it recorded a restore, data from before that restore may be promoted again.";
    }

    /** A record is not deleted, because only its floor keeps data from before the operation from leading. */
    private static Op end(Entry entry, boolean dropFloor) {
        Optional<String> discarded = OperationHeader.discarded(entry.stored().value(), !dropFloor);
        if (entry.isRunning() || discarded.isEmpty()) {
            return StoreKeys.delete(Bytes.of(entry.stored().key()));
        }
        return KeyWrites.put(entry.stored().key(), discarded.get(), 0);
    }
}
