package io.matriarch.doctor;

import io.matriarch.cluster.RecordJson;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Records of facts as JSON objects: maps, lists, texts, numbers and truth values. Members of different versions read each other: what a
 * document lacks is empty, zero or false, and what it has besides is left out.
 */
public final class FactsDocument {

    private FactsDocument() {
    }

    /** The object for a record. */
    public static Map<String, Object> write(Record facts) {
        return RecordJson.write(facts);
    }

    /** The record of an object. Jackson has no such leniency, and is slow to start. */
    public static <T extends Record> T read(Class<T> type, Map<?, ?> object) {
        RecordComponent[] parts = type.getRecordComponents();
        Class<?>[] types = new Class<?>[parts.length];
        Object[] values = new Object[parts.length];
        for (int i = 0; i < parts.length; i++) {
            types[i] = parts[i].getType();
            values[i] = value(parts[i].getGenericType(), object.get(key(parts[i])));
        }
        try {
            return type.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("not a facts document: " + type, e);
        }
    }

    private static String key(RecordComponent part) {
        return part.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }

    private static Object value(Type type, Object json) {
        if (type instanceof ParameterizedType generic) {
            Type[] of = generic.getActualTypeArguments();
            Type inner = of[of.length - 1];
            if (generic.getRawType() == Optional.class) {
                return json == null ? Optional.empty() : Optional.of(value(inner, json));
            }
            if (generic.getRawType() == List.class) {
                List<?> items = json instanceof List<?> list ? list : List.of();
                return new ArrayList<>(items.stream().map(item -> value(inner, item)).toList());
            }
            Map<String, Object> map = new LinkedHashMap<>();
            if (json instanceof Map<?, ?> object) {
                object.forEach((key, item) -> map.put(key.toString(), value(inner, item)));
            }
            return map;
        }
        if (type == long.class || type == Long.class) {
            return json instanceof Number number ? number.longValue() : 0L;
        }
        if (type == boolean.class) {
            return Boolean.TRUE.equals(json);
        }
        if (type == String.class) {
            return json == null ? "" : json.toString();
        }
        return read(((Class<?>) type).asSubclass(Record.class), json instanceof Map<?, ?> map ? map : Map.of());
    }
}
