package io.matriarch.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher starts a real Java, whose {@code jspawnhelper} is then replaced, as by the distribution's update. */
@Tag(Part.DEFAULT)
class JavaUpdateIT {

    private static final Path JAVA = Path.of(System.getProperty("java.home"));
    private static final String HELPER = "lib/jspawnhelper";
    private static final Pattern NEEDED_TO_RUN = Pattern.compile("release|bin/java|conf/.*|lib/.*(?<!\\.zip|\\.jsa)");

    /** Stands in for the agent. */
    static final class Updated {

        private Updated() {
        }

        public static void main(String[] arguments) throws IOException, InterruptedException {
            // It refuses, as that of another version does.
            Files.writeString(Path.of(System.getenv("JAVA_HOME"), HELPER), "#!/bin/sh\nexit 1\n");
            System.exit(new ProcessBuilder("echo", "started").inheritIO().start().waitFor());
        }
    }

    @Test
    void aRunningAgentStillStartsProgramsAndJavaPrintsNoWarning(@TempDir Path dir) throws Exception {
        Path launcher = Files.createDirectories(dir.resolve("matriarch/bin")).resolve("matriarch");
        Files.copy(Path.of("tools/matriarch"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        writeJar(Files.createDirectories(dir.resolve("matriarch/lib")).resolve("matriarch.jar"));
        Path java = dir.resolve("java");
        copyJava(java);

        Shell.Outcome outcome = Shell.run(dir, Map.of("JAVA_HOME", java.toString()),
                List.of(launcher.toString(), "agent", "a.yml"));

        assertEquals(new Shell.Outcome(0, "started\n"), outcome);
    }

    private static void writeJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(Attributes.Name.MAIN_CLASS, Updated.class.getName());
        main.put(Attributes.Name.CLASS_PATH,
                Updated.class.getProtectionDomain().getCodeSource().getLocation().toString());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    private static void copyJava(Path target) throws IOException {
        try (Stream<Path> files = Files.walk(JAVA)) {
            for (Path file : files.filter(Files::isRegularFile).map(JAVA::relativize).toList()) {
                if (NEEDED_TO_RUN.matcher(file.toString()).matches()) {
                    Files.createDirectories(target.resolve(file).getParent());
                    Files.copy(JAVA.resolve(file), target.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }
}
