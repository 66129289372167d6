package io.matriarch.architecture;

import io.matriarch.harness.Memory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDirFactory;
import org.opentest4j.TestAbortedException;

/**
 * Prints how the logs of a test's processes end when the test fails: its directories are gone by the time that somebody
 * reads of it. JUnit finds this class by itself, and makes the directories of all tests through it.
 */
public final class LastWords implements TempDirFactory, TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {

    private static final Set<Path> DIRECTORIES = new ConcurrentSkipListSet<>();
    private static final int DEPTH = 3;
    private static final int LINES = 40;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws Exception {
        if (Memory.suits(context.getRequiredTestClass())) {
            return lookInto(Memory.createDirectory());
        }
        return lookInto(TempDirFactory.Standard.INSTANCE.createTempDirectory(element, context));
    }

    /** For those who make a directory by themselves. */
    public static Path lookInto(Path directory) {
        DIRECTORIES.add(directory);
        return directory;
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        print(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        print(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        print(context, failure);
        throw failure;
    }

    private static void print(ExtensionContext context, Throwable failure) throws IOException {
        if (failure instanceof TestAbortedException) {
            return; // what cannot be tested here has not failed
        }
        StringBuilder out = new StringBuilder("---- ").append(context.getTestClass().map(Class::getSimpleName).orElse("")).append(", ")
                .append(context.getDisplayName()).append(" failed; its logs end so:\n");
        Set<Path> logs = new TreeSet<>();
        DIRECTORIES.removeIf(directory -> !Files.isDirectory(directory));
        for (Path directory : DIRECTORIES) {
            Files.walkFileTree(directory, Set.of(), DEPTH, new Logs(logs));
        }
        for (Path log : logs) {
            List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
            out.append("---- ").append(log).append('\n');
            lines.subList(Math.max(0, lines.size() - LINES), lines.size()).forEach(line -> out.append(line).append('\n'));
        }
        System.out.println(out.append("----"));
    }

    /** Collects files by their names; what cannot be read is passed over. */
    private static final class Logs extends SimpleFileVisitor<Path> {

        private final Set<Path> found;

        Logs(Set<Path> found) {
            this.found = found;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile() && file.getFileName().toString().matches("(.*\\.)?log") && Files.isReadable(file)) {
                found.add(file);
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
        }
    }
}
