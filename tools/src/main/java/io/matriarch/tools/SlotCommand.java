package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.tools.cli.ClusterArgument;
import io.matriarch.tools.cli.CommandFamily;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code slot}: ends the finding about a logical slot that was created again. */
@Command(name = "slot", description = "Acknowledge that a logical slot was created again.",
        synopsisSubcommandLabel = "COMMAND", footer = "%nExample: ${COMMAND-FULL-NAME} acknowledge --slot orders")
final class SlotCommand extends CommandFamily {

    SlotCommand(Invocation root) {
        super(root);
    }

    @Command(name = "acknowledge", footer = "%nExample: ${COMMAND-FULL-NAME} --slot orders", description = {
        "Clear the finding slot-recreated.", "", "First make sure that the slot's consumer lacks no changes."})
    int acknowledge(@Option(names = "--slot", required = true, paramLabel = "NAME", description = "The logical slot.")
                    String name, @Mixin ClusterArgument cluster) {
        try (CtlSession session = CtlSession.open(root, cluster.name())) {
            ClusterView view = session.store().read();
            if (view.logicalSlots().isUnreadable()) {
                throw new CtlError("the key logical-slots cannot be read: " + view.logicalSlots().fault()
                        + ". Use the version of Matriarch that the primary runs");
            }
            LogicalSlots slots = LogicalSlots.in(view);
            if (!slots.slots().containsKey(name)) {
                throw new CtlError("no logical slot '" + name + "' is known. For the names, run: matriarch doctor");
            }
            LogicalSlots.Recreation recreation = slots.unacknowledged().get(name);
            if (recreation == null) {
                session.terminal().line("There is nothing to acknowledge for the slot " + name);
                return 0;
            }
            write(session, slots.acknowledging(name), view.logicalSlots().modified());
            session.note("slot", "acknowledged that the slot " + name + " was created again", Map.of("slot", name));
            session.terminal().line("Acknowledged that the " + recreation.describe(name));
            return 0;
        }
    }

    private static void write(CtlSession session, LogicalSlots slots, Revision expected) {
        try (StoreDcs dcs = new StoreDcs(session.store().replicated(), session.keys())) {
            Duration timeout = session.timeout().orElse(CommandTimeout.BRIEF);
            if (!dcs.writeLogicalSlots(slots, expected, Optional.empty(), timeout).isApplied()) {
                throw new CtlError("a slot has changed meanwhile, or the store did not confirm the write."
                        + " Check with matriarch doctor, and repeat the command");
            }
        }
    }
}
