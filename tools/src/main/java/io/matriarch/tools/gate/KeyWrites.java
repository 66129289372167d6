package io.matriarch.tools.gate;

import io.matriarch.cluster.Operations;
import io.matriarch.cluster.Revision;
import io.matriarch.store.Bytes;
import io.matriarch.store.Compare;
import io.matriarch.store.Op;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.StoreKeys;
import io.matriarch.tools.cli.StoreKeys.Reply;
import java.util.ArrayList;
import java.util.List;

/** Changes the keys of operations, provided that none of them has changed since they were read. */
final class KeyWrites {

    private KeyWrites() {
    }

    static Reply write(CtlSession session, Operations seen, List<Compare> conditions, Op... changes) {
        List<Compare> unchanged = new ArrayList<>(conditions);
        for (String key : Operations.keys(session.keys())) {
            Revision modified = seen.entries().stream().filter(entry -> entry.stored().key().equals(key))
                    .map(entry -> entry.stored().modified()).findFirst().orElse(Revision.ABSENT);
            unchanged.add(Compare.modified(Bytes.of(key), modified.value()));
        }
        return new StoreKeys(session.store().replicated(), session.timeout().orElse(CommandTimeout.BRIEF))
                .write(unchanged, changes);
    }

    static String text(Reply reply) {
        return switch (reply.status()) {
            case DONE -> "the store confirmed the write";
            case CONFLICT -> "an operation has changed meanwhile";
            case REFUSED -> "the store refused the write: " + reply.why();
            case UNKNOWN -> "the store did not confirm the write: " + reply.why();
        };
    }

    static Op put(String key, String value, long lease) {
        return StoreKeys.put(Bytes.of(key), Bytes.of(value), lease);
    }
}
