package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Closed;
import io.matriarch.ha.StandbyNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The PostgreSQL of one machine: its data directory, its processes and its log. It lives on when the agent dies. What
 * it does takes virtual time and is put off while it is frozen.
 */
final class PgServer {

    private static final long SHUTDOWN_RECORD = 120;
    private static final long END_OF_RECOVERY_RECORD = 48;

    private final Machine machine;
    private final EventLoop loop;
    private final Streaming streaming;
    private final PgListener listener;
    private final ProcessLife life;
    private final Replay replay;
    private Optional<String> systemIdentifier = Optional.empty();
    private Map<String, Object> cachedConfig = Map.of();
    private boolean halfFounded;
    private boolean replacementOrdered;
    private Branch branch;
    private long end;
    private long advancedAt;
    private boolean cleanlyStopped;
    private boolean broken;
    private boolean refusesToStart;
    private boolean standbyFile;
    private Process process = Process.DOWN;
    private boolean asPrimary;
    private boolean promoting;
    private boolean stopping;
    private boolean orphan;
    private boolean orphansOverlooked;
    private boolean leavesOrphan;
    private long primarySince;
    private final TreeMap<String, Long> slots = new TreeMap<>();
    private Optional<SimulatedGuard> guard = Optional.empty();
    private final SyncCommits commits = new SyncCommits();
    private String syncNames = "";
    private boolean syncManaged;
    private long cutEpoch;
    private final HotStandby hotStandby = new HotStandby();
    private final SimulatedCrash crash = new SimulatedCrash(this);
    private final WalDirectory wal = new WalDirectory(this);
    private final TimelineFiles timelines = new TimelineFiles(this);

    PgServer(Machine machine, EventLoop loop, Streaming streaming, PgListener listener) {
        this.machine = machine;
        this.loop = loop;
        this.streaming = streaming;
        this.listener = listener;
        this.life = new ProcessLife(loop);
        this.replay = new Replay(this, loop);
    }

    /** The guard of its data directory, from now on. */
    void guard(SimulatedGuard newGuard) {
        guard = Optional.of(newGuard);
    }

    Optional<SimulatedGuard> guard() {
        return guard;
    }

    /** The commits under way. */
    SyncCommits commits() {
        return commits;
    }

    /** {@code synchronous_standby_names} in the files and in effect. */
    StandbyNames standbyNames() {
        return new StandbyNames(process == Process.DOWN ? syncNames : commits.setting(), syncNames, syncManaged);
    }

    /** Writes {@code synchronous_standby_names}, and reloads a server that runs. */
    void syncNames(String names, boolean managed) {
        syncNames = names;
        syncManaged = managed;
        if (process != Process.DOWN) {
            life.later(1_000_000, () -> commits.setting(syncNames, streaming.flushed(this)));
        }
    }

    /** It was cut from every holder of the lock before this epoch; survives everything but the machine. */
    long cutEpoch() {
        return cutEpoch;
    }

    /** Notes the epoch of a cut in the files. */
    void cutEpoch(long epoch) {
        cutEpoch = epoch;
    }

    /** A client's commit; {@code acknowledge} runs when the client is told. */
    void commit(long bytes, Runnable acknowledge) {
        append(bytes);
        commits.submit(end, acknowledge, commits.rule().isOff() ? List.of() : streaming.flushed(this));
    }

    /** What runs. */
    enum Process { DOWN, STARTING, PRIMARY, REPLICA }

    Map<String, Object> cachedConfig() {
        return cachedConfig;
    }

    void cachedConfig(Map<String, Object> document) {
        cachedConfig = document;
    }

    Machine machine() {
        return machine;
    }

    MemberName name() {
        return machine.name();
    }

    boolean isPresent() {
        return branch != null;
    }

    Optional<String> systemIdentifier() {
        return systemIdentifier;
    }

    Branch branch() {
        return branch;
    }

    /** End of the log on disk. */
    long end() {
        return end;
    }

    /** Real time at which the log last grew. */
    long advancedAt() {
        return advancedAt;
    }

    boolean isCleanlyStopped() {
        return cleanlyStopped;
    }

    /** Whether an interrupted rewind left a directory that cannot be started. */
    boolean isBroken() {
        return broken;
    }

    /** Whether a start as a replica fails although the data is sound, as with wrong permissions. */
    boolean refusesToStart() {
        return refusesToStart;
    }

    void refuseToStart(boolean refuses) {
        refusesToStart = refuses;
    }

    boolean hasStandbyFile() {
        return standbyFile;
    }

    ProcessLife life() {
        return life;
    }

    Replay replay() {
        return replay;
    }

    Process process() {
        return process;
    }

    boolean isStopping() {
        return stopping;
    }

    boolean isPromoting() {
        return promoting;
    }

    boolean isStartingAsPrimary() {
        return process == Process.STARTING && asPrimary;
    }

    boolean hasOrphan() {
        return orphan;
    }

    /** Real time at which it last became a primary. */
    long primarySince() {
        return primarySince;
    }

    /** How far each replication slot is. */
    TreeMap<String, Long> slots() {
        return slots;
    }

    boolean acceptsWrites() {
        return (process == Process.PRIMARY && !stopping || orphan) && !life.isFrozen();
    }

    /** Whether a process is alive that may acknowledge commits, now or without being told again. */
    boolean mayWrite() {
        return process == Process.PRIMARY || isStartingAsPrimary() || promoting || orphan && !orphansOverlooked;
    }

    boolean isConnectable() {
        return (process == Process.PRIMARY || process == Process.REPLICA && hotStandby.isOpen()) && !life.isFrozen();
    }

    SimulatedCrash crash() {
        return crash;
    }

    WalDirectory wal() {
        return wal;
    }

    TimelineFiles timelines() {
        return timelines;
    }

    HotStandby hotStandby() {
        return hotStandby;
    }

    /** Returns whether it is a standby that waits for WAL and accepts no connections. */
    Closed closed() {
        if (process != Process.REPLICA || hotStandby.isOpen() || life.isFrozen() || stopping) {
            return Closed.NO;
        }
        return hotStandby.isConsistent() ? Closed.CONSISTENT : Closed.INCONSISTENT;
    }

    /** Replaces the WAL by an earlier state of it, as the restore of a disk snapshot does. */
    void rollBack(long earlierEnd) {
        end = earlierEnd;
        cleanlyStopped = false;
    }

    /** Appends to the log. */
    void append(long bytes) {
        end += bytes;
        advancedAt = loop.now();
        streaming.grown(this);
    }

    /** Takes over a log that continues this one. */
    void advanceTo(Branch newBranch, long newEnd) {
        if (branch != newBranch) {
            branch = newBranch;
            wal.reached();
        }
        if (newEnd > end) {
            end = newEnd;
            advancedAt = loop.now();
        }
        streaming.grown(this);
    }

    void initdb(String identifier) {
        systemIdentifier = Optional.of(identifier);
        halfFounded = true;
        branch = Branch.first(name());
        end = 0x1_000_000;
        wal.replaced();
        standbyFile = false;
        cleanlyStopped = true;
        broken = false;
        slots.clear();
        listener.founded(this);
    }

    /** Replaces the data directory by a copy of another. */
    void copyFrom(PgServer source) {
        systemIdentifier = source.systemIdentifier;
        branch = source.branch;
        end = source.end;
        wal.replaced();
        hotStandby.copied(source.hotStandby);
        advancedAt = loop.now();
        standbyFile = true;
        cleanlyStopped = false;
        broken = false;
        slots.clear();
    }

    /**
     * Empties the data directory.
     *
     * @param ordered an operator wants it so, and answers for it
     */
    void discard(boolean ordered) {
        if (isPresent() && !ordered) {
            listener.discarding(this);
        }
        halfFounded = false;
        branch = null;
        end = 0;
        systemIdentifier = Optional.empty();
        broken = false;
        slots.clear();
    }

    Optional<ServerData> data() {
        return systemIdentifier.map(identifier -> new ServerData(identifier, branch, end, standbyFile, cleanlyStopped, broken));
    }

    /** Renames the data directory, if there is one. */
    Optional<ServerData> moveOut() {
        Optional<ServerData> data = data();
        discard(true);
        return data;
    }

    /** Renames a directory to the data directory. */
    void moveIn(ServerData data) {
        if (isPresent()) {
            throw new IllegalStateException("the data directory of " + name() + " is not empty");
        }
        systemIdentifier = Optional.of(data.systemIdentifier());
        branch = data.branch();
        end = data.end();
        wal.replaced();
        wal.completeHistory();
        standbyFile = data.standbyFile();
        cleanlyStopped = data.cleanlyStopped();
        broken = data.broken();
    }

    boolean isHalfFounded() {
        return halfFounded;
    }

    void founding() {
        listener.founding(this);
    }

    /** The cluster that was made here, if one was, is whole. */
    void founded() {
        halfFounded = false;
    }

    /** What is left of a foundation that was cut off is moved away. */
    void clearRuins() {
        if (halfFounded) {
            kill(true);
            discard(true);
        }
    }

    void beginRewind() {
        broken = true;
    }

    void endRewind(PgServer source) {
        Branch.Point common = Branch.fork(branch, end, source.branch, source.end);
        broken = false;
        branch = common.branch();
        end = common.lsn();
        wal.rewound(source.wal);
    }

    /** Starts the processes; ready after a while. */
    void launch(boolean primary, long duration) {
        life.begin();
        replay.launched();
        process = Process.STARTING;
        asPrimary = primary;
        standbyFile = !primary;
        guard.ifPresent(g -> g.startWith(primary));
        guard.ifPresent(SimulatedGuard::processesChanged);
        life.later(duration, this::started);
    }

    /** @param ordered an operator wants other data here than there are */
    void replacementOrdered(boolean ordered) {
        replacementOrdered = ordered;
    }

    boolean isReplacementOrdered() {
        return replacementOrdered;
    }

    /** Its agent has checked its right to make it a primary, and is about to. */
    void chosen() {
        listener.becomingPrimary(this);
    }

    private void started() {
        if (!asPrimary && !wal.chooseTarget()) {
            kill(false);
            return;
        }
        process = asPrimary ? Process.PRIMARY : Process.REPLICA;
        hotStandby.started(asPrimary);
        commits.setting(syncNames, List.of());
        cleanlyStopped = false;
        if (process == Process.REPLICA) {
            streaming.reconnect(this);
        } else {
            primarySince = loop.now();
            streaming.sourceReady(this);
        }
    }

    /** Tells the replica to become primary; it does after a while, whatever happens to the agent. */
    void promote(long duration) {
        promote(duration, false);
    }

    void promoteByHand(long duration) {
        promote(duration, true);
    }

    private void promote(long duration, boolean byHand) {
        promoting = true;
        replay.release();
        guard.ifPresent(SimulatedGuard::processesChanged);
        streaming.leave(this);
        life.later(duration, () -> {
            if (wal.isForkHidden()) {
                kill(false); // a panic: the last record that was replayed cannot be read again
                return;
            }
            promoting = false;
            hotStandby.started(true);
            branch = wal.promoted();
            wal.reached();
            process = Process.PRIMARY;
            commits.setting(syncNames, List.of());
            primarySince = loop.now();
            standbyFile = false;
            listener.promoted(this, byHand);
            end += END_OF_RECOVERY_RECORD;
            streaming.sourceReady(this);
        });
    }

    /** Asks for a fast stop: no new commits from now on, what was written goes to connected replicas at the end. */
    void stopFast(long duration) {
        stopping = true;
        commits.abandon();
        boolean wrote = mayWrite();
        life.later(duration, () -> {
            if (process == Process.PRIMARY) {
                end += SHUTDOWN_RECORD;
                streaming.flush(this);
            }
            ended();
            cleanlyStopped = true;
            listener.ended(this, wrote, true);
        });
    }

    /** Every process of the data directory ends at once. */
    void kill(boolean byAgent) {
        boolean wrote = mayWrite();
        boolean wasUp = process != Process.DOWN;
        orphan &= orphansOverlooked && byAgent;
        if (!orphan) {
            commits.abandon(); // also what an orphan had begun
        }
        if (wasUp) {
            ended();
            cleanlyStopped = false;
        }
        if (wasUp || wrote) {
            listener.ended(this, wrote, byAgent);
        }
    }

    /** Plants a defect: a backend that outlived its postmaster is never found. */
    void overlookOrphans() {
        orphansOverlooked = true;
    }

    /** The postmaster dies by itself; one backend of a primary may live on. */
    void crash(boolean leaveOrphan) {
        boolean wasPrimary = process == Process.PRIMARY;
        leavesOrphan = wasPrimary && leaveOrphan && !life.isSuspended();
        kill(false);
        leavesOrphan = false;
    }

    private void ended() {
        life.end();
        process = Process.DOWN;
        replay.ended();
        commits.abandon();
        promoting = false;
        stopping = false;
        streaming.leave(this);
        streaming.sourceGone(this);
        orphan |= leavesOrphan;
        guard.ifPresent(SimulatedGuard::postmasterEnded);
    }
}
