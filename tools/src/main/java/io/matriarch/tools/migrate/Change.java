package io.matriarch.tools.migrate;

import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Compare;
import io.matriarch.store.KeyValue;
import io.matriarch.store.Op;
import io.matriarch.tools.cli.StoreKeys;
import java.util.ArrayList;
import java.util.List;

/** A transaction on what a picture shows. Every key it touches is compared, so that it is harmless when late. */
final class Change {

    /** As many operations as etcd takes in one transaction. */
    private static final int MOST = 128;

    private final Picture picture;
    private final List<Compare> compares = new ArrayList<>();
    private final List<Op> operations = new ArrayList<>();

    Change(Picture picture) {
        this.picture = picture;
    }

    /** Only if this key is as the picture shows it. */
    Change given(String name) {
        Bytes key = picture.path(name);
        compares.add(Compare.modified(key, picture.key(name).map(KeyValue::modRevision).orElse(0L)));
        return this;
    }

    /** Puts a key without a lease. */
    Change put(String name, Bytes value) {
        operations.add(StoreKeys.put(picture.path(name), value, 0));
        return given(name);
    }

    Change delete(String name) {
        operations.add(StoreKeys.delete(picture.path(name)));
        return given(name);
    }

    boolean isEmpty() {
        return operations.isEmpty();
    }

    Command.Txn command() {
        if (operations.size() > MOST || compares.size() > MOST) {
            throw new MigrationException("the cluster has more keys than can be migrated in one step (" + operations.size() + ")");
        }
        return new Command.Txn(compares, operations, List.of());
    }
}
