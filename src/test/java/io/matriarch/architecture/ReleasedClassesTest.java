package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.Internal;
import io.matriarch.harness.Releases;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * A program that was written against the public classes of a released version still compiles, and no class or member
 * joins that promise by accident. {@code released/list-classes} made the lists.
 */
class ReleasedClassesTest {

    private static final Pattern PUBLIC_TYPE = Pattern.compile("public .*?(?:class|interface) ([\\w.$]+).*\\{");
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.matriarch\\.[\\w.]*\\.[A-Z][\\w$]*");

    @ParameterizedTest
    @FieldSource("io.matriarch.harness.Releases#COMMITS")
    void everyPublicMemberIsStillThereAndNoInterfaceAsksForMore(String release) throws IOException {
        Map<String, Set<String>> released = listed(release);
        Map<String, Set<String>> today = members(javap(released.keySet()));
        List<String> breaks = new ArrayList<>();
        released.forEach((type, members) -> {
            if (!today.containsKey(type)) {
                breaks.add(type + " is gone, or not public");
                return;
            }
            members.stream().filter(member -> !today.get(type).contains(member)).forEach(member -> breaks.add(type + " lacks " + member));
            today.get(type).stream().filter(member -> member.contains(" abstract ") && !members.contains(member))
                    .forEach(member -> breaks.add(type + " has no default for " + member));
        });
        assertEquals("", String.join("\n", breaks));
    }

    /** A caller must be able to name the types of a member's parameters and result, even if they are marked {@code @Internal}. */
    @ParameterizedTest
    @FieldSource("io.matriarch.harness.Releases#COMMITS")
    void everyTypeThatAPublicMemberNamesIsStillPublicAndInPlace(String release) throws IOException {
        Set<String> named = new TreeSet<>();
        for (Set<String> members : listed(release).values()) {
            members.forEach(member -> OWN_TYPE.matcher(member).results().forEach(type -> named.add(type.group())));
        }
        assertTrue(named.size() > 100, "only " + named.size() + " types are named");
        named.removeAll(members(javap(named)).keySet());
        assertEquals(Set.of(), named, "gone, moved or not public");
    }

    @Test
    void aPublicClassIsEitherReleasedOrMarkedInternal() throws IOException, ClassNotFoundException {
        Set<String> released = new TreeSet<>();
        for (String release : Releases.COMMITS) {
            released.addAll(listed(release).keySet());
        }
        List<String> faults = new ArrayList<>();
        for (Sources.SourceFile file : Sources.main()) {
            if (!file.path().endsWith("/package-info.java")) {
                String name = file.path().replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
                checkMarker(Class.forName(name, false, getClass().getClassLoader()), released, faults);
            }
        }
        assertEquals("", String.join("\n", faults));
    }

    @Test
    void aPublicMemberIsEitherReleasedOrMarkedInternal() throws IOException, ClassNotFoundException {
        Map<String, Set<String>> released = new TreeMap<>();
        for (String release : Releases.COMMITS) {
            listed(release).forEach((type, members) ->
                    released.computeIfAbsent(type, name -> new TreeSet<>()).addAll(members));
        }
        assertEquals("", String.join("\n", memberFaults(released)));
    }

    /** An override needs no marker if callers can name the supertype: it is promised if the overridden method is. */
    static List<String> memberFaults(Map<String, Set<String>> released) throws ClassNotFoundException {
        List<String> faults = new ArrayList<>();
        for (ClassListing listing : ClassListing.of(released.keySet())) {
            String type = listing.type().getName();
            listing.members().forEach((declaration, member) -> {
                boolean isReleased = released.get(type).contains(signature(declaration));
                boolean isMarked = ClassListing.isMarked((AnnotatedElement) member);
                if (isReleased && isMarked) {
                    faults.add(type + " has released '" + declaration + "': remove @Internal from it");
                } else if (!isReleased && !isMarked && ClassListing.overridden(member).isEmpty()) {
                    faults.add(type + " has '" + declaration + "', which is in no release: " + remedy(member));
                }
            });
        }
        return faults;
    }

    private static String remedy(Member member) {
        String marker = "@Internal (" + Internal.class.getName() + ")";
        Class<?> type = member.getDeclaringClass();
        if (type.isRecord() && member instanceof Constructor) {
            return "mark it " + marker + "; if it is implicit, declare it as '@Internal public "
                    + type.getSimpleName() + " { }'";
        }
        if (type.isRecord() && Stream.of(type.getRecordComponents()).anyMatch(c -> c.getAccessor().equals(member))) {
            return "mark the component " + marker + ", or the accessor if the record declares it";
        }
        boolean mustBePublic = type.isInterface() || (member instanceof Field field && field.isEnumConstant());
        return (mustBePublic ? "mark it " : "make it package-private, or mark it ") + marker;
    }

    /** Checks a class and the classes nested in it, as far as code outside its package can name them. */
    private static void checkMarker(Class<?> type, Set<String> released, List<String> faults) {
        if (!Modifier.isPublic(type.getModifiers()) && !Modifier.isProtected(type.getModifiers())) {
            return;
        }
        boolean marked = type.isAnnotationPresent(Internal.class);
        if (released.contains(type.getName())) {
            if (marked) {
                faults.add(type.getName() + " is released: remove @Internal");
            }
            for (Class<?> nested : type.getDeclaredClasses()) {
                checkMarker(nested, released, faults);
            }
        } else if (!marked) {
            faults.add(type.getName() + " is public and in no release: make it package-private, or mark it @Internal (" + Internal.class.getName() + ")");
        }
    }

    /** Returns the public classes of a release with their members. */
    private static Map<String, Set<String>> listed(String release) throws IOException {
        Map<String, Set<String>> released;
        try (InputStream list = new GZIPInputStream(ReleasedClassesTest.class.getResourceAsStream("/released/" + release + "-classes.gz"))) {
            released = members(new String(list.readAllBytes(), StandardCharsets.UTF_8));
        }
        Set<String> types = Set.copyOf(released.keySet());
        released.keySet().removeIf(type -> !types.contains(type.replaceFirst("\\$.*", ""))); // nested in a type that nobody outside can name
        assertTrue(released.size() > 400, "only " + released.size() + " classes are listed");
        return released;
    }

    private static String javap(Set<String> types) {
        List<String> arguments = new ArrayList<>(List.of("-protected", "-classpath", System.getProperty("java.class.path")));
        arguments.addAll(types);
        StringWriter listing = new StringWriter();
        try (PrintWriter out = new PrintWriter(listing)) {
            ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new)); // a missing class is missing in the listing
        }
        return listing.toString();
    }

    /** No caller depends on whether a method is synchronized. */
    private static String signature(String declaration) {
        return declaration.strip().replace(" synchronized ", " ");
    }

    static Map<String, Set<String>> members(String listing) {
        Map<String, Set<String>> types = new TreeMap<>();
        Set<String> members = new TreeSet<>();
        for (String line : listing.lines().toList()) {
            if (line.endsWith("{")) {
                members = new TreeSet<>();
                Matcher type = PUBLIC_TYPE.matcher(line);
                if (type.matches()) {
                    types.put(type.group(1), members);
                }
            } else if (line.startsWith("  ")) {
                members.add(signature(line));
            }
        }
        return types;
    }
}
