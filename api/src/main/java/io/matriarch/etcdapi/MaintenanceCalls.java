package io.matriarch.etcdapi;

import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Store;
import io.matriarch.store.StoreError;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** The calls of {@code etcdserverpb.Maintenance}. */
final class MaintenanceCalls {

    /** The version of etcd whose surface this is. */
    static final String VERSION = "3.5.21";
    static final String CLUSTER_VERSION = "3.5.0";

    static final String ALARM = "alarm/";
    static final long NOSPACE = 1;
    static final long CORRUPT = 2;

    private final Backend backend;
    /** Each holds as much as the whole store for as long as its client takes. */
    private final Semaphore snapshots = new Semaphore(2);

    private MaintenanceCalls(Backend backend) {
        this.backend = backend;
    }

    static void register(Calls calls, Backend backend) {
        MaintenanceCalls maintenance = new MaintenanceCalls(backend);
        String owner = "/etcdserverpb.Maintenance/";
        calls.unary(owner + "Status", maintenance::status);
        calls.unary(owner + "Alarm", maintenance::alarm);
        calls.unary(owner + "Hash", maintenance::hash);
        calls.unary(owner + "HashKV", maintenance::hashKv);
        calls.unary(owner + "MoveLeader", maintenance::moveLeader);
        // there are no holes to close: what the store no longer needs goes with the next snapshot
        calls.unary(owner + "Defragment", (call, m) -> {
            backend.requireRoot(call);
            return CompletableFuture.completedFuture(backend.fresh("DefragmentResponse"));
        });
        calls.unary(owner + "Downgrade", (call, m) -> {
            throw new CallRefused(Status.NOT_SUPPORTED);
        });
        calls.stream(owner + "Snapshot", maintenance::snapshot);
    }

    private CompletableFuture<Message> status(Call call, Message m) {
        StoreGroup.Facts facts = backend.ports().group().facts();
        return CompletableFuture.completedFuture(backend.readHere(store -> {
            backend.requireUser(call, store);
            Message answer = backend.answer("StatusResponse", store.revision()).set("version", VERSION)
                    .set("dbSize", store.heldBytes()).set("leader", facts.leaderId()).set("raftIndex", facts.commitIndex())
                    .set("raftTerm", facts.term()).set("raftAppliedIndex", facts.appliedIndex())
                    // old versions are in use until they are compacted, and then their bytes are gone at once
                    .set("dbSizeInUse", store.heldBytes())
                    .set("isLearner", facts.members().stream().anyMatch(x -> x.id() == facts.memberId() && x.learner()));
            if (facts.leaderId() == 0) {
                answer.add("errors", Status.NO_LEADER.text());
            }
            alarms(store).keySet().forEach(name -> answer.add("errors", describe(name)));
            return answer;
        }));
    }

    static Map<Bytes, Bytes> alarms(Store store) {
        return store.notes(Bytes.of(ALARM));
    }

    /** Whether some member has raised an alarm of a kind. */
    static boolean isAlarmed(Store store, long kind) {
        return alarms(store).keySet().stream().anyMatch(name -> name.utf8().endsWith("/" + kind));
    }

    private static String describe(Bytes name) {
        String[] parts = name.utf8().substring(ALARM.length()).split("/");
        return "memberID:" + Long.toUnsignedString(Long.parseUnsignedLong(parts[0], 16)) + " alarm:"
                + (parts[1].equals("2") ? "CORRUPT" : "NOSPACE") + " ";
    }

    /** Deactivating an alarm of any member and any kind is told by 0. */
    private CompletableFuture<Message> alarm(Call call, Message m) {
        long member = m.number("memberID");
        long kind = m.number("alarm");
        if (m.number("action") == 0) {
            return CompletableFuture.completedFuture(backend.readHere(store -> {
                backend.requireUser(call, store);
                Message answer = backend.answer("AlarmResponse", store.revision());
                alarms(store).keySet().forEach(name -> list(answer, name, kind));
                return answer;
            }));
        }
        if (kind != NOSPACE && kind != CORRUPT) {
            return CompletableFuture.completedFuture(backend.answer("AlarmResponse", backend.readHere(Store::revision)));
        }
        boolean raise = m.number("action") == 1;
        Command.Note note = alarm(member, kind, raise);
        boolean was = backend.readHere(MaintenanceCalls::alarms).containsKey(note.name());
        return backend.propose(call, note).thenApply(result -> {
            Message answer = backend.answer("AlarmResponse", result.revision());
            if (raise || was) {
                list(answer, note.name(), 0);
            }
            return answer;
        });
    }

    private static Command.Note alarm(long member, long kind, boolean raise) {
        return new Command.Note(Bytes.of(ALARM + Long.toHexString(member) + "/" + kind), raise ? Bytes.of("active") : Bytes.EMPTY);
    }

    /** The alarm of a member that there is no room for more. */
    static Command.Note noSpace(long member) {
        return alarm(member, NOSPACE, true);
    }

    /** @param kind the only kind that is listed; 0 for all */
    private void list(Message answer, Bytes name, long kind) {
        String[] parts = name.utf8().substring(ALARM.length()).split("/");
        long its = Long.parseLong(parts[1]);
        if (kind == 0 || kind == its) {
            answer.add("alarms", backend.fresh("AlarmMember").set("memberID", Long.parseUnsignedLong(parts[0], 16)).set("alarm", its));
        }
    }

    /** A checksum betrays nothing while everybody may read. */
    private void requireReader(Call call) {
        if (backend.readHere(store -> store.auth().enabled())) {
            backend.requireRoot(call);
        }
    }

    private CompletableFuture<Message> hash(Call call, Message m) {
        requireReader(call);
        return CompletableFuture.completedFuture(backend.readHere(store -> backend.answer("HashResponse", store.revision())
                .set("hash", store.digest(0).orElse(0) & 0xffff_ffffL)));
    }

    private CompletableFuture<Message> hashKv(Call call, Message m) {
        requireReader(call);
        long revision = m.number("revision");
        return CompletableFuture.completedFuture(backend.readHere(store -> {
            OptionalInt digest = store.digest(revision);
            if (digest.isEmpty()) {
                throw new CallRefused(Status.of(revision > store.revision() ? StoreError.FUTURE_REVISION : StoreError.COMPACTED));
            }
            return backend.answer("HashKVResponse", store.revision()).set("hash", digest.getAsInt() & 0xffff_ffffL)
                    .set("compact_revision", store.compactedRevision());
        }));
    }

    private CompletableFuture<Message> moveLeader(Call call, Message m) {
        backend.requireRoot(call);
        StoreGroup.Facts facts = backend.ports().group().facts();
        long target = m.number("targetID");
        if (facts.leaderId() != facts.memberId()) {
            throw new CallRefused(Status.NOT_LEADER);
        }
        if (facts.members().stream().noneMatch(member -> member.id() == target && !member.learner())) {
            throw new CallRefused(Status.BAD_TRANSFEREE);
        }
        return backend.ports().group().moveLeader(target, Backend.TIMEOUT).thenApply(moved -> {
            if (!moved) {
                throw new CallRefused(Status.TIMED_OUT);
            }
            return backend.fresh("MoveLeaderResponse");
        });
    }

    private Inbound snapshot(Call call) {
        return new Inbound() {
            @Override
            public void message(Message m) {
                backend.requireRoot(call);
                if (!snapshots.tryAcquire()) {
                    throw new CallRefused(Status.TOO_MANY_REQUESTS);
                }
                byte[] bytes;
                try {
                    bytes = backend.readHere(EtcdImage::of).encode(backend.schema());
                } catch (RuntimeException e) {
                    snapshots.release();
                    throw e;
                }
                SnapshotStream.begin(call, backend.schema(), bytes, snapshots::release);
            }

            @Override
            public void halfClosed() {
                // the answer goes on
            }
        };
    }
}
