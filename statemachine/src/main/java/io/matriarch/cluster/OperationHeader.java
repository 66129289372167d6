package io.matriarch.cluster;

import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.config.Internal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The fields that every record of an operation has, whatever its kind and format. Their names and meanings never
 * change, and each is read by itself, so that a version can obey an operation that it cannot carry out.
 *
 * @param id    empty if unknown, as are {@code by} and {@code begun}
 * @param floor the lowest timeline that may lead, which outlasts the operation
 */
@Internal
public record OperationHeader(String kind, String id, String by, String begun, String step, boolean forbidsPromotions,
                              Optional<Floor> floor) {

    private static final String STEP = "step";
    private static final String FLOOR = "floor";
    private static final String FORBIDS_PROMOTIONS = "forbids_promotions";
    /** An operator has ended the operation without its command. Nothing is reverted or removed. */
    public static final String DISCARDED = "DISCARDED";
    private static final Set<String> ENDED = Set.of("ABORTED", "FINISHED", DISCARDED);
    /** A record with one of these steps need not have the field {@link #FORBIDS_PROMOTIONS}; a restore has none. */
    private static final Set<String> CUTOVER = Set.of("STOPPING", "REVERTING");

    /** Returns empty unless the text is a JSON object with a kind and a step. */
    static Optional<OperationHeader> read(String text) {
        Map<?, ?> fields = Json.object(text).orElse(Map.of());
        String kind = text(fields, "kind");
        String step = text(fields, STEP);
        if (kind.isEmpty() || step.isEmpty()) {
            return Optional.empty();
        }
        boolean forbids = CUTOVER.contains(step) || String.valueOf(fields.get(FORBIDS_PROMOTIONS)).equals("true");
        return Optional.of(new OperationHeader(kind, text(fields, "id"), text(fields, "by"), text(fields, "begun"),
                step, forbids && !ENDED.contains(step), RecordJson.read(fields.get(FLOOR), Floor.class)));
    }

    /** Returns the text of a record as discarded, with all unknown fields; empty without a header. */
    public static Optional<String> discarded(String text, boolean keepsFloor) {
        if (read(text).isEmpty()) {
            return Optional.empty();
        }
        Map<Object, Object> fields = new LinkedHashMap<>(Json.object(text).orElseThrow());
        fields.put(STEP, DISCARDED);
        fields.remove(FORBIDS_PROMOTIONS);
        if (!keepsFloor) {
            fields.remove(FLOOR);
        }
        return Optional.of(Json.write(fields));
    }

    public boolean isOpen() {
        return !ENDED.contains(step);
    }

    private static String text(Map<?, ?> fields, String name) {
        return Json.text(fields.get(name)).orElse("");
    }
}
