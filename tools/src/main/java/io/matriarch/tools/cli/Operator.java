package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Who runs this command, by the word of the command's own machine. */
@Internal
public record Operator(String user, String host) {

    /** Under {@code sudo} the user is the one who typed it. */
    public static Operator of(Map<String, String> environment) {
        return new Operator(environment.getOrDefault("SUDO_USER", System.getProperty("user.name")), hostName());
    }

    private static String hostName() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
        } catch (IOException e) {
            return "an unknown host";
        }
    }
}
