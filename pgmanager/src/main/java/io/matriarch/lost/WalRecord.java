package io.matriarch.lost;

import io.matriarch.cluster.Lsn;
import io.matriarch.config.Internal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * A WAL record with a valid checksum, as in {@code access/xlogrecord.h}.
 *
 * @param magic of its page, which grows with the major version
 * @param body  what follows the fixed header; only the beginning of a huge record. Valid until the next record is read
 */
@Internal
public record WalRecord(Lsn start, int magic, int xid, int manager, int info, ByteBuffer body, long bodyLength) {

    private static final int MAGIC_OF_15 = 0xD110;
    private static final int MAGIC_OF_18 = 0xD118;
    private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    private static final int TRANSACTION = 1;
    private static final int STORAGE = 2;
    private static final int TABLESPACE = 5;
    private static final int STANDBY = 8;
    private static final int HEAP2 = 9;
    private static final int HEAP = 10;
    private static final int OPERATION = 0x70;

    private static final int DATA_SHORT = 255;
    private static final int DATA_LONG = 254;
    private static final int ORIGIN = 253;
    private static final int HAS_IMAGE = 0x10;
    private static final int IMAGE_HAS_HOLE = 1;

    private static final int HAS_FLAGS = 0x80;
    private static final int HAS_DATABASE = 1;
    private static final int HAS_SUBTRANSACTIONS = 1 << 1;
    private static final int HAS_FILES = 1 << 2;
    private static final int HAS_INVALIDATIONS = 1 << 3;
    private static final int WAS_PREPARED = 1 << 4;
    private static final int HAS_STATISTICS = 1 << 8;

    enum Kind { COMMIT, ABORT, PREPARE, ROW_CHANGE, EXCLUSIVE_LOCK, NEW_FILE, OTHER }

    /** A relation by its file number, or by its OID if {@code tablespace} is 0. */
    record Relation(int tablespace, int database, int number) {
    }

    Kind kind() {
        int operation = info & OPERATION;
        return switch (manager) {
            case TRANSACTION -> switch (operation) {
                case 0x00, 0x30 -> Kind.COMMIT; // the second of each pair is for prepared transactions
                case 0x20, 0x40 -> Kind.ABORT;
                case 0x10 -> Kind.PREPARE;
                default -> Kind.OTHER;
            };
            case HEAP -> switch (operation) {
                case 0x00, 0x10, 0x20, 0x40 -> Kind.ROW_CHANGE; // INSERT, DELETE, UPDATE, HOT_UPDATE
                default -> Kind.OTHER;
            };
            case HEAP2 -> operation == 0x50 ? Kind.ROW_CHANGE : Kind.OTHER; // MULTI_INSERT
            case STANDBY -> operation == 0x00 ? Kind.EXCLUSIVE_LOCK : Kind.OTHER;
            case STORAGE -> operation == 0x10 ? Kind.NEW_FILE : Kind.OTHER;
            default -> Kind.OTHER;
        };
    }

    public boolean isCommit() {
        return kind() == Kind.COMMIT;
    }

    /** Returns the location of the tablespace that it creates, unless that is within the data directory. */
    public Optional<byte[]> newTablespace() {
        if (manager != TABLESPACE || (info & OPERATION) != 0) {
            return Optional.empty();
        }
        seekData();
        skip(Integer.BYTES); // the OID
        byte[] location = new byte[body.remaining() - 1]; // it ends with a zero
        body.get(location);
        return location.length == 0 ? Optional.empty() : Optional.of(location);
    }

    boolean isWhole() {
        return body.limit() == bodyLength;
    }

    /** Returns the relation of the first block of a row change. */
    Relation changed() {
        body.position(1);
        boolean hasImage = (body.get() & HAS_IMAGE) != 0;
        skip(Short.BYTES);
        if (hasImage) {
            skip(2 * Short.BYTES);
            int image = body.get();
            boolean isCompressed = (image & (magic >= MAGIC_OF_15 ? 0x1C : 0x02)) != 0;
            skip(isCompressed && (image & IMAGE_HAS_HOLE) != 0 ? Short.BYTES : 0);
        }
        return new Relation(body.getInt(), body.getInt(), body.getInt());
    }

    Relation created() {
        seekData();
        return new Relation(body.getInt(), body.getInt(), body.getInt());
    }

    /** Returns the relation that a transaction has locked. It logs each lock by itself. */
    Relation locked() {
        seekData();
        skip(2 * Integer.BYTES);
        return new Relation(0, body.getInt(), body.getInt());
    }

    /** Returns the time of a commit. */
    Instant time() {
        seekData();
        return EPOCH.plus(body.getLong(), ChronoUnit.MICROS);
    }

    /** Passes on the subtransactions of a commit or abort, and returns its transaction. See {@code access/xact.h}. */
    int ended(IntConsumer subtransactions) {
        if ((info & HAS_FLAGS) == 0 || !isWhole()) {
            return xid;
        }
        seekData();
        skip(Long.BYTES);
        int flags = body.getInt();
        skip((flags & HAS_DATABASE) != 0 ? 2 * Integer.BYTES : 0);
        for (int left = count(flags, HAS_SUBTRANSACTIONS); left > 0; left--) {
            subtransactions.accept(body.getInt());
        }
        if ((flags & WAS_PREPARED) == 0) {
            return xid;
        }
        skip(count(flags, HAS_FILES) * 12);
        skip(count(flags, HAS_STATISTICS) * (magic >= MAGIC_OF_18 ? 16 : 12));
        skip(count(flags, HAS_INVALIDATIONS) * 16);
        return body.getInt();
    }

    private int count(int flags, int array) {
        return (flags & array) != 0 ? body.getInt() : 0;
    }

    /** Skips the headers of a record without blocks. */
    private void seekData() {
        body.position(0);
        int id;
        do {
            id = Byte.toUnsignedInt(body.get());
            skip(switch (id) {
                case DATA_SHORT -> Byte.BYTES;
                case ORIGIN -> Short.BYTES;
                default -> Integer.BYTES;
            });
        } while (id < DATA_LONG);
    }

    private void skip(int bytes) {
        body.position(body.position() + bytes);
    }
}
