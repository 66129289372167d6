package io.matriarch.tools.gate;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Operations.Entry;
import io.matriarch.cluster.Operations.Source;
import io.matriarch.cluster.RunningCommand;
import io.matriarch.cluster.Versioned;
import io.matriarch.config.Internal;
import io.matriarch.dcs.Background;
import io.matriarch.doctor.OpenOperation;
import io.matriarch.store.Command;
import io.matriarch.store.Op;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.StoreKeys.Reply;
import io.matriarch.tools.cli.StoreKeys.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one check whether a long command may start. It asks only the store, and no member. It prevents mistakes, and is
 * no fence: a command that loses its key continues. One thread, beside that of the renewals.
 */
@Internal
public final class OperationGate implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OperationGate.class);
    private static final Duration RENEWAL = Duration.ofSeconds(3);
    private static final int ATTEMPTS = 5;

    private final Supplier<CtlSession> session;
    private final LongCommand command;
    private Optional<RunningCommand> entered = Optional.empty();
    private Optional<Background.Repetition> renewals = Optional.empty();
    /** The lease of the key or, until it is known, that of each write which may still be applied. */
    private volatile List<Long> leases = List.of();

    public OperationGate(CtlSession session, LongCommand command) {
        this(() -> session, command);
    }

    /** Creates a gate that asks for the session only when it is used. */
    public OperationGate(Supplier<CtlSession> session, LongCommand command) {
        this.session = session;
        this.command = command;
    }

    /** Returns the lines below the table of members. A restore has a line of its own. */
    public static List<String> lines(ClusterView view) {
        return open(view).stream().filter(entry -> entry.source() != Source.RESTORE)
                .map(entry -> " " + OpenOperation.of(entry, view).text()).toList();
    }

    /**
     * Writes nothing, and warns of open operations that do not stop the command.
     *
     * @throws CtlError if one does
     */
    public void check() {
        ClusterView view = session.get().store().read();
        refuseIfStopped(view);
        warn(view);
    }

    /**
     * Does the same as {@link #check}, and keeps the other long commands out until this is closed. Call it again after
     * a prompt, at which the process may have been suspended for longer than its lease.
     */
    public void enter() {
        CtlSession cluster = session.get();
        RunningCommand me = entered.orElseGet(() -> ThisProcess.running(command, cluster.operator(), cluster.now()));
        boolean isFirst = entered.isEmpty();
        entered = Optional.of(me);
        boolean isUnconfirmed = false;
        String trouble = "";
        int attempts = command == LongCommand.PROMOTE_CLUSTER ? 1 : ATTEMPTS; // nothing stops it, so it does not insist
        for (int attempt = 0; attempt <= attempts; attempt++) {
            ClusterView view = cluster.store().read();
            Optional<Entry> running = open(view).stream().filter(entry -> entry.source() == Source.COMMAND).findFirst();
            if (running.flatMap(Entry::command).equals(Optional.of(me))) { // also after an unconfirmed write
                keep(List.of(running.orElseThrow().stored().lease().value()));
                return;
            }
            refuseIfStopped(view);
            if (isFirst && attempt == 0) {
                warn(view);
            }
            if (running.isPresent() && !command.owns(running.get())) {
                return; // the other command keeps its key
            }
            if (attempt == attempts) {
                break; // this read only had to show the outcome of the last write
            }
            long next = new SecureRandom().nextLong(1, Long.MAX_VALUE);
            Reply reply = KeyWrites.write(cluster, view.operations(), List.of(),
                    new Op.GrantOp(new Command.LeaseGrant(next, RunningCommand.LEASE.toMillis())),
                    KeyWrites.put(cluster.keys().runningCommand(), Versioned.text(me), next));
            if (reply.isDone()) {
                keep(List.of(next));
                return;
            }
            if (reply.status() == Status.UNKNOWN) {
                isUnconfirmed = true;
                keep(Stream.concat(leases.stream(), Stream.of(next)).toList()); // an earlier write may still arrive
                trouble = "it is unknown whether other long commands are kept out, because " + KeyWrites.text(reply);
            } else if (!isUnconfirmed) {
                trouble = "other long commands cannot be kept out, because " + KeyWrites.text(reply);
            }
        }
        if (!command.isForEmergencies()) {
            throw new CtlError(command.words() + " was not started: " + trouble + ". See: matriarch raft status");
        }
        cluster.terminal().warning("Warning: " + trouble);
    }

    private static List<Entry> open(ClusterView view) {
        return view.operations().open().stream()
                .filter(entry -> entry.command().filter(ThisProcess::hasOutlived).isEmpty()).toList();
    }

    private List<Entry> others(ClusterView view) {
        return open(view).stream().filter(entry -> !command.owns(entry)).toList();
    }

    private void refuseIfStopped(ClusterView view) {
        for (Entry other : others(view)) {
            if (command.isStoppedBy(other)) {
                boolean isRoll = LongCommand.ROLL.owns(other);
                throw new CtlError(command.words() + " cannot start while "
                        + (isRoll ? "a roll is running or unfinished" : "another operation is open") + ". "
                        + OpenOperation.of(other, view).text());
            }
        }
    }

    private void warn(ClusterView view) {
        for (Entry other : others(view)) {
            session.get().terminal().warning("Warning: " + command.words() + " does not wait for another operation. "
                    + OpenOperation.of(other, view).text());
        }
    }

    private void keep(List<Long> granted) {
        leases = List.copyOf(granted);
        if (renewals.isEmpty()) {
            renewals = Optional.of(Background.repeat(LOG, "renew the key of the command", RENEWAL,
                    () -> propose(lease -> new Command.LeaseRenew(lease, 0, 0))));
        }
    }

    /** The outcome does not matter: a renewal is repeated, and a lease that is not revoked expires. */
    private void propose(LongFunction<Command> request) {
        leases.stream().map(lease -> session.get().store().replicated().propose(request.apply(lease), RENEWAL))
                .toList().forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        if (renewals.isPresent()) {
            renewals.get().close();
            propose(Command.LeaseRevoke::new);
        }
    }
}
