package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.dcs.ReplicatedStore.Consistency;
import io.matriarch.dcs.ReplicatedStore.Outcome;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Compare;
import io.matriarch.store.KeyValue;
import io.matriarch.store.Op;
import io.matriarch.store.RangeRequest;
import io.matriarch.store.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads and writes keys for a command, where {@code Dcs} has no operation for it. Each call is one attempt. */
@Internal
public record StoreKeys(ReplicatedStore store, Duration timeout) {

    /** After {@code UNKNOWN}, a write may have been applied, or may still be, even if a read does not show it yet. */
    public enum Status { DONE, CONFLICT, REFUSED, UNKNOWN }

    /** The reply of the store. {@code why} explains a refusal or an unknown outcome; a read fills {@code key}. */
    public record Reply(Status status, String why, Optional<KeyValue> key) {

        public static Reply of(Outcome outcome) {
            if (outcome instanceof Outcome.Unknown unknown) {
                return new Reply(Status.UNKNOWN, unknown.why(), Optional.empty());
            }
            Result result = ((Outcome.Done) outcome).applied().result();
            if (result instanceof Result.ErrorResult refusal) {
                return new Reply(Status.REFUSED, refusal.error().text(), Optional.empty());
            }
            if (result instanceof Result.TxnResult txn) {
                return new Reply(txn.succeeded() ? Status.DONE : Status.CONFLICT, "", Optional.empty());
            }
            return new Reply(Status.DONE, "", ((Result.RangeResult) result).kvs().stream().findFirst());
        }

        public boolean isDone() {
            return status == Status.DONE;
        }
    }

    public Reply read(Bytes key) {
        return Reply.of(store.range(RangeRequest.of(key, Bytes.EMPTY), Consistency.LINEARIZABLE, timeout).join());
    }

    public Reply write(List<Compare> conditions, Op... changes) {
        return Reply.of(store.propose(new Command.Txn(conditions, List.of(changes), List.of()), timeout).join());
    }

    public static Op put(Bytes key, Bytes value, long lease) {
        return new Op.PutOp(new Command.Put(key, value, lease, false));
    }

    public static Op delete(Bytes key) {
        return new Op.DeleteOp(new Command.DeleteRange(key, Bytes.EMPTY, false));
    }
}
