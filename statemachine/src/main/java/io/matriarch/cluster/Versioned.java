package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A key that holds one record and is changed only by comparing its revision.
 *
 * @param value    empty if the key is absent or cannot be read, as after a write by a later version
 * @param modified {@link Revision#ABSENT} if the key is absent
 * @param fault    why the key cannot be read, without any stored value; otherwise empty
 */
@Internal
public record Versioned<T extends Record>(Optional<T> value, Revision modified, String fault) {

    private static final String FORMAT = "format";
    private static final long VERSION = 1;

    public Versioned(Optional<T> value, Revision modified) {
        this(value, modified, "");
    }

    public static <T extends Record> Versioned<T> absent() {
        return new Versioned<>(Optional.empty(), Revision.ABSENT);
    }

    /** Checks whether the key exists and cannot be read. It must then not be replaced. */
    public boolean isUnreadable() {
        return value.isEmpty() && !modified.equals(Revision.ABSENT);
    }

    /** Returns the text of a key with this value. */
    public static String text(Record value) {
        return Json.write(fields(value));
    }

    static Map<Object, Object> fields(Record value) {
        Map<Object, Object> fields = new LinkedHashMap<>(Map.of(FORMAT, VERSION));
        fields.putAll(RecordJson.write(value));
        return fields;
    }

    static <T extends Record> Versioned<T> read(Optional<StoredKey> key, Class<T> type) {
        if (key.isEmpty()) {
            return absent();
        }
        return read(Json.object(key.get().value()).orElse(Map.of()), key.get().modified(), type);
    }

    static <T extends Record> Versioned<T> read(Map<?, ?> fields, Revision modified, Class<T> type) {
        if (!Json.number(fields.get(FORMAT)).equals(Optional.of(VERSION))) {
            return new Versioned<>(Optional.empty(), modified, "its format is unknown");
        }
        return RecordJson.read(fields, type, modified);
    }
}
