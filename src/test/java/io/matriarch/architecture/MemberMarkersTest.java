package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.Internal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The check of members in {@link ReleasedClassesTest}, and the list of the next release, on sample classes. */
public class MemberMarkersTest {

    private static final String OWN = MemberMarkersTest.class.getName() + "$";
    private static final String MARKER = "@Internal (io.matriarch.config.Internal)";

    public interface Port {
        @Internal
        default void marked() {
        }

        default void unmarked() {
        }
    }

    public static class Plain implements Port, Hidden, Comparable<Plain> {
        @Internal
        public static final int MARKED = 1;
        protected int unmarked;

        @Internal
        public Plain() {
        }

        @Override
        public void marked() {
        }

        public void marked(int overload) {
        }

        @Override
        public void hidden() {
        }

        @Override
        public int compareTo(Plain other) {
            return Integer.compare(unmarked, other.unmarked);
        }
    }

    public record Grown(@Internal int marked, int unmarked) {
    }

    public enum Kind { @Internal MARKED, UNMARKED }

    @Internal
    public interface Hidden {
        void hidden();

        interface Nested {
        }
    }

    @Test
    void eachNewMemberWithoutAMarkerIsReportedWithItsRemedy() throws ClassNotFoundException {
        assertEquals(List.of(unmarked("Port", "public default void unmarked();", "mark it " + MARKER)), faults("Port"));
        String remedy = "make it package-private, or mark it " + MARKER;
        assertEquals(List.of(unmarked("Plain", "protected int unmarked;", remedy),
                unmarked("Plain", "public void marked(int);", remedy),
                unmarked("Plain", "public void hidden();", remedy)), faults("Plain"));
        assertEquals(List.of(
                unmarked("Grown", "public " + OWN + "Grown(int, int);",
                        "mark it " + MARKER + "; if it is implicit, declare it as '@Internal public Grown { }'"),
                unmarked("Grown", "public int unmarked();",
                        "mark the component " + MARKER + ", or the accessor if the record declares it")),
                faults("Grown"));
        assertEquals(
                List.of(unmarked("Kind", "public static final " + OWN + "Kind UNMARKED;", "mark it " + MARKER)),
                faults("Kind", "public static " + OWN + "Kind[] values();",
                        "public static " + OWN + "Kind valueOf(java.lang.String);"));
    }

    @Test
    void aReleasedMemberCannotBeMarked() throws ClassNotFoundException {
        assertEquals(List.of(OWN + "Port has released 'public default void marked();': remove @Internal from it"),
                faults("Port", "public default void marked();", "public default void unmarked();"));
    }

    @Test
    void aReleasePromisesNothingThatIsMarkedOrOverridesAMarkedMethod() throws ClassNotFoundException {
        String list = ClassListing.promised(List.of(OWN + "Hidden", OWN + "Hidden$Nested", OWN + "Plain"));
        assertEquals(Map.of(OWN + "Plain", Set.of("protected int unmarked;", "public void marked(int);",
                "public void hidden();", "public int compareTo(" + OWN + "Plain);",
                "public int compareTo(java.lang.Object);")),
                ReleasedClassesTest.members(list));
    }

    private static List<String> faults(String type, String... released) throws ClassNotFoundException {
        return ReleasedClassesTest.memberFaults(Map.of(OWN + type, Set.of(released)));
    }

    private static String unmarked(String type, String declaration, String remedy) {
        return OWN + type + " has '" + declaration + "', which is in no release: " + remedy;
    }
}
