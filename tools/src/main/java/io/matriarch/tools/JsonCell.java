package io.matriarch.tools;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.cluster.Jackson;

/**
 * A JSON document in a row.
 *
 * @param text  as PostgreSQL writes it
 * @param value maps, lists, strings, numbers, booleans and null
 */
record JsonCell(String text, Object value) {

    private static final ObjectMapper READER = Jackson.withExactNumbers();

    static JsonCell of(String text) {
        try {
            return new JsonCell(text, READER.readValue(text, Object.class));
        } catch (JsonProcessingException e) {
            // PostgreSQL has taken it for JSON; deeper than any reader goes
            return new JsonCell(text, text);
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
