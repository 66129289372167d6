package io.matriarch.architecture;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * A class with its public and protected members. {@code released/list-classes} runs this source file with the jars of a
 * release, so it uses only the JDK.
 *
 * @param header  the declaration of the class, as {@code javap} prints it
 * @param members by their declarations, as {@code javap} prints them
 */
record ClassListing(Class<?> type, String header, Map<String, Member> members) {

    private static final String MARKER = "io.matriarch.config.Internal";
    private static final String DESCRIPTOR = "    descriptor: ";

    /** Prints what a release promises of the named classes. */
    public static void main(String[] names) throws ClassNotFoundException {
        System.out.print(promised(List.of(names)));
    }

    static String promised(Collection<String> names) throws ClassNotFoundException {
        StringBuilder text = new StringBuilder();
        for (ClassListing listing : of(names)) {
            if (isOffered(listing.type)) {
                text.append(listing.header).append('\n');
                listing.members.forEach((declaration, member) -> {
                    if (!isMarked((AnnotatedElement) member)
                            && overridden(member).stream().noneMatch(ClassListing::isMarked)) {
                        text.append("  ").append(declaration).append('\n');
                    }
                });
                text.append("}\n");
            }
        }
        return text.toString();
    }

    static List<ClassListing> of(Collection<String> names) throws ClassNotFoundException {
        List<ClassListing> listings = new ArrayList<>();
        Iterator<String> name = names.iterator();
        Map<String, Member> declared = Map.of();
        String previous = "";
        for (String line : javap(names).lines().toList()) {
            if (line.endsWith("{")) {
                Class<?> type = Class.forName(name.next(), false, ClassLoader.getSystemClassLoader());
                listings.add(new ClassListing(type, line, new LinkedHashMap<>()));
                declared = byNameAndDescriptor(type);
            } else if (line.startsWith(DESCRIPTOR)) {
                String memberName = previous.replaceFirst("[(;].*", "").replaceFirst(".* ", "");
                Member member = declared.get(memberName + " " + line.substring(DESCRIPTOR.length()));
                listings.get(listings.size() - 1).members.put(previous, Objects.requireNonNull(member, previous));
            }
            previous = line.strip();
        }
        return listings;
    }

    static boolean isMarked(AnnotatedElement element) {
        return Stream.of(element.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals(MARKER));
    }

    /** Returns the methods of offered supertypes that a member overrides, itself or through a bridge method. */
    static List<Method> overridden(Member member) {
        List<Method> found = new ArrayList<>();
        if (member instanceof Method method) {
            for (Method own : method.getDeclaringClass().getDeclaredMethods()) {
                if (own.equals(method) || isBridgeTo(own, method)) {
                    supertypes(method.getDeclaringClass()).filter(ClassListing::isOffered)
                            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                            .filter(inherited -> overrides(own, inherited)).forEach(found::add);
                }
            }
        }
        return found;
    }

    /** Reflection does not name the target of a bridge. The compiler makes one only for an override. */
    private static boolean isBridgeTo(Method bridge, Method method) {
        if (!bridge.isBridge() || !bridge.getName().equals(method.getName())
                || bridge.getParameterCount() != method.getParameterCount()) {
            return false;
        }
        for (int i = 0; i < method.getParameterCount(); i++) {
            if (!bridge.getParameterTypes()[i].isAssignableFrom(method.getParameterTypes()[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean overrides(Method own, Method inherited) {
        return isVisible(inherited.getModifiers()) && !Modifier.isStatic(inherited.getModifiers())
                && own.getName().equals(inherited.getName())
                && Arrays.equals(own.getParameterTypes(), inherited.getParameterTypes());
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(direct -> Stream.concat(Stream.of(direct), supertypes(direct)));
    }

    private static boolean isOffered(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return isVisible(type.getModifiers()) && !isMarked(type) && (outer == null || isOffered(outer));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Map<String, Member> byNameAndDescriptor(Class<?> type) {
        Map<String, Member> members = new HashMap<>();
        for (Field field : type.getDeclaredFields()) {
            members.put(field.getName() + " " + field.getType().descriptorString(), field);
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            MethodType signature = MethodType.methodType(void.class, constructor.getParameterTypes());
            members.put(constructor.getName() + " " + signature.descriptorString(), constructor);
        }
        for (Method method : type.getDeclaredMethods()) {
            MethodType signature = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
            members.put(method.getName() + " " + signature.descriptorString(), method);
        }
        return members;
    }

    private static String javap(Collection<String> names) {
        List<String> arguments =
                new ArrayList<>(List.of("-protected", "-s", "-classpath", System.getProperty("java.class.path")));
        arguments.addAll(names);
        StringWriter listing = new StringWriter();
        StringWriter errors = new StringWriter();
        int status = ToolProvider.findFirst("javap").orElseThrow()
                .run(new PrintWriter(listing), new PrintWriter(errors), arguments.toArray(String[]::new));
        if (status != 0) {
            throw new IllegalStateException("javap failed: " + errors + listing.toString().lines()
                    .filter(line -> line.startsWith("Error")).toList());
        }
        return listing.toString();
    }
}
