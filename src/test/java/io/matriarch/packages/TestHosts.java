package io.matriarch.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** The machines of {@code src/test/hosts}. All tests of a run share one package and one system image. */
final class TestHosts implements AutoCloseable {

    /** Gives a test the shared instance as a parameter. JUnit closes it after the last test. */
    static final class Shared implements ParameterResolver {

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == TestHosts.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).getOrComputeIfAbsent(TestHosts.class);
        }
    }

    private final Path directory;
    private boolean built;

    TestHosts() throws IOException {
        directory = Files.createTempDirectory(Path.of("/var/tmp"), "matriarch-hosts.");
    }

    /** Returns the directory with the Debian package of this build. */
    synchronized Path packages() throws IOException, InterruptedException {
        Path packages = directory.resolve("packages");
        if (!built) {
            build("1.0", "", packages);
            built = true;
        }
        return packages;
    }

    /** Builds an uncompressed Debian package. An empty {@code jdk} selects the newest one. */
    static void build(String version, String jdk, Path to) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of("JAVA_HOME", System.getProperty("java.home"),
                "MATRIARCH_PACKAGE_JDK", jdk, "MATRIARCH_DEB_COMPRESSION", "none");
        execute("packages", environment,
                "packaging/deb/build-packages", System.getProperty("matriarch.home"), version, to.toString());
    }

    /** Runs a group of phases on new machines, and fails if one of its checks does. */
    synchronized void run(String group) throws IOException, InterruptedException {
        String work = System.getProperty("matriarch.test.hosts", directory.resolve("work").toString());
        execute(group, Map.of("BUSY", "1"), "src/test/hosts/three-nodes", packages().toString(), work, group);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        execute("cleanup", Map.of(), "rm", "-rf", "--one-file-system", directory.toString());
    }

    /** Runs a command that must succeed. Its output is returned, and kept in {@code target/hosts-NAME.log}. */
    static String execute(String name, Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        Path log = Path.of("target/hosts-" + name + ".log");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            int status = process.waitFor();
            String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            assertEquals(0, status, output);
            return output;
        } finally {
            // After a timeout, SIGTERM makes three-nodes remove its machines.
            process.destroy();
            process.waitFor(1, TimeUnit.MINUTES);
        }
    }
}
