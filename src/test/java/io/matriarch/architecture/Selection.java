package io.matriarch.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Leaves out all tests but those that {@code src/test/selections} lists for the names given to {@code .ci/run}. */
public final class Selection implements PostDiscoveryFilter {

    private static final Path FILE = Path.of("src/test/selections");

    private final List<Glob> globs = new ArrayList<>();
    private final String execution;

    /** One pattern of the file. */
    record Glob(String execution, String testClass, String method) {

        static Glob parse(String text) {
            int slash = text.indexOf('/');
            String[] test = text.substring(slash + 1).split("#", 2);
            return new Glob(slash < 0 ? "*" : text.substring(0, slash), test[0], test.length < 2 ? "*" : test[1]);
        }

        boolean hasExecution(String id) {
            return matches(execution, id);
        }

        boolean hasClass(String name) {
            return matches(testClass, name);
        }

        boolean hasMethod(String name) {
            return matches(method, name);
        }

        private static boolean matches(String glob, String name) {
            return name.matches(Pattern.quote(glob).replace("*", "\\E.*\\Q"));
        }
    }

    public Selection() {
        this(System.getProperty("matriarch.test.select", ""), System.getProperty("matriarch.test.execution", ""));
    }

    /** @param names separated by blanks; without any, all tests are selected */
    Selection(String names, String execution) {
        this.execution = execution;
        if (names.isBlank()) {
            return;
        }
        Map<String, List<Glob>> defined = defined();
        for (String name : words(names)) {
            if (!defined.containsKey(name)) {
                throw new IllegalArgumentException(FILE + " does not define " + name + ", only " + defined.keySet());
            }
            globs.addAll(defined.get(name));
        }
    }

    /** Returns the patterns of each name. */
    static Map<String, List<Glob>> defined() {
        Map<String, List<Glob>> defined = new TreeMap<>();
        try {
            for (String line : Files.readAllLines(FILE)) {
                if (line.isBlank() || line.startsWith("#")) {
                    continue;
                }
                String[] parts = line.split(":", 2);
                List<Glob> ofName = defined.computeIfAbsent(parts[0], name -> new ArrayList<>());
                words(parts[1]).forEach(word -> ofName.add(Glob.parse(word)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return defined;
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+", -1));
    }

    boolean includes(String testClass, String method) {
        // Maven first lists the classes for its forks in its own JVM, which does not know the execution.
        return globs.isEmpty() || globs.stream().filter(glob -> execution.isEmpty() || glob.hasExecution(execution))
                .anyMatch(glob -> glob.hasClass(testClass) && glob.hasMethod(method));
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        // JUnit drops a class that is left without a method.
        return FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || includes(RunReport.className(test.getUniqueId()), method.getMethodName()));
    }
}
