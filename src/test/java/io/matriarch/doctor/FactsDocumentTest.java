package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Members of different versions exchange these documents, so reading accepts whatever it gets. */
class FactsDocumentTest {

    public record Part(String name, long size) {

        public Part(String name) {
            this(name, -1);
        }

        public Part {
            if (name.equals("refused")) {
                throw new IllegalStateException();
            }
        }

        public boolean isLarge() {
            return size > 1;
        }
    }

    public record Whole(String someText, long count, boolean on, Part part, List<Part> parts, Map<String, String> words,
            Optional<Long> age, Optional<String> note, Optional<List<String>> names) {
    }

    private static final Part BLANK = new Part("", 0);
    private static final Whole EMPTY = new Whole("", 0, false, BLANK, List.of(), Map.of(),
            Optional.empty(), Optional.empty(), Optional.empty());
    private static final Whole FULL = new Whole("a", 1, true, new Part("b", 5_000_000_000L), List.of(new Part("c", 2)),
            Map.of("someKey", "d"), Optional.of(0L), Optional.of(""), Optional.of(List.of()));

    private static Whole withEveryField(Object value) {
        Map<String, Object> document = new HashMap<>();
        FactsDocument.write(FULL).keySet().forEach(key -> document.put(key, value));
        return FactsDocument.read(Whole.class, document);
    }

    @Test
    void componentsAreWrittenInOrderAndInSnakeCase() {
        assertEquals("{some_text=a, count=1, on=true, part={name=b, size=5000000000}, parts=[{name=c, size=2}],"
                + " words={someKey=d}, age=0, note=, names=[]}", FactsDocument.write(FULL).toString());
        assertEquals(1L, FactsDocument.write(FULL).get("count"));
        assertEquals(FULL, FactsDocument.read(Whole.class, FactsDocument.write(FULL)));
    }

    @Test
    @SuppressWarnings("NullOptional") // a caller of the released class may pass it
    void anEmptyOptionalAndNullAreLeftOut() {
        assertEquals("{some_text=, count=0, on=false, part={name=, size=0}, parts=[], words={}}",
                FactsDocument.write(EMPTY).toString());
        assertEquals(Map.of("count", 0L, "on", false),
                FactsDocument.write(new Whole(null, 0, false, null, null, null, null, null, null)));
    }

    @Test
    void whatIsMissingIsEmptyAndWhatIsUnknownIsIgnored() {
        assertEquals(EMPTY, FactsDocument.read(Whole.class, Map.of("later", List.of(1), "someText", "a")));
        assertEquals(EMPTY, withEveryField(null));
    }

    @Test
    void aWrongTypeIsEmptyExceptThatEverythingIsAText() {
        for (Object wrong : List.of("7", "true", List.of(), Map.of(), false)) {
            assertEquals(new Whole(wrong.toString(), 0, false, BLANK, List.of(), Map.of(), Optional.of(0L),
                    Optional.of(wrong.toString()), Optional.of(List.of())), withEveryField(wrong));
        }
    }

    @Test
    void everyNumberIsALongAndNoneIsTrue() {
        for (Number one : List.<Number>of(1, 1L, 1.9, BigInteger.ONE)) {
            assertEquals(new Whole(one.toString(), 1, false, BLANK, List.of(), Map.of(), Optional.of(1L),
                    Optional.of(one.toString()), Optional.of(List.of())), withEveryField(one));
        }
    }

    @Test
    void elementsAreReadAsLenientlyAsFields() {
        Map<Object, Object> words = new HashMap<>(Map.of(1, 2));
        words.put("none", null);
        Whole read = FactsDocument.read(Whole.class,
                Map.of("parts", Arrays.asList(null, "x", Map.of("size", 3)), "words", words));
        assertEquals(List.of(BLANK, BLANK, new Part("", 3)), read.parts());
        assertEquals(Map.of("1", "2", "none", ""), read.words());
    }

    @Test
    void aRecordMayRefuseItsValues() {
        assertThrows(IllegalArgumentException.class, () -> FactsDocument.read(Part.class, Map.of("name", "refused")));
    }
}
