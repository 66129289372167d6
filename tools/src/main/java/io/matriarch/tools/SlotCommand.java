package io.matriarch.tools;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Revision;
import io.matriarch.config.EventNames;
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

/** {@code slot}: ends the findings about the consumer of a logical slot. */
@Command(name = "slot", description = "Acknowledge the findings about a logical slot.",
        synopsisSubcommandLabel = "COMMAND", footer = "%nExample: ${COMMAND-FULL-NAME} acknowledge --slot orders")
final class SlotCommand extends CommandFamily {

    SlotCommand(Invocation root) {
        super(root);
    }

    @Command(name = "acknowledge", footer = "%nExample: ${COMMAND-FULL-NAME} --slot orders", description = {
        "Clear the findings slot-recreated and slot-forked.", "",
        "First make sure that the slot's consumer lacks no changes."})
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
            LogicalSlots.Slot slot = slots.slots().get(name);
            if (!slot.hasFinding()) {
                session.result().put("changed", false);
                session.terminal().line("There is nothing to acknowledge for the slot " + name);
                return 0;
            }
            write(session, slots.acknowledging(name), view.logicalSlots().modified());
            session.result().put("changed", true);
            session.note(EventNames.SLOT, "acknowledged the findings about the slot " + name, Map.of("slot", name));
            slot.recreated().ifPresent(loss -> session.terminal().line("Acknowledged that the " + loss.describe(name)));
            slot.forked().ifPresent(fork -> session.terminal().line("Acknowledged that the " + fork.describe(name)));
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
