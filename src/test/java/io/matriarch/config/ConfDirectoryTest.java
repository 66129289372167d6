package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfDirectoryTest {

    @TempDir
    private Path directory;

    private Map<String, String> parameters(String name) throws Exception {
        return ConfigLoader.load(Optional.of(Files.writeString(directory.resolve(name), Configs.SMALLEST)), Map.of()).config().postgresql().parameters();
    }

    @Test
    void filesInConfDOverrideOnlyMatriarchYml() throws Exception {
        Path additions = Files.createDirectory(directory.resolve("conf.d"));
        assertEquals(Map.of(), parameters("matriarch.yml"));
        Files.writeString(additions.resolve("1.yml"), "postgresql: {parameters: {work_mem: 1MB, jit: 'off'}}");
        Files.writeString(additions.resolve("2.yaml"), "postgresql: {parameters: {work_mem: 2MB}}");
        Files.writeString(additions.resolve("3.yml~"), "postgresql: {parameters: {work_mem: 3MB}}");
        assertEquals(Map.of("work_mem", "2MB", "jit", "off"), parameters("matriarch.yml"));
        assertEquals(Map.of(), parameters("patroni.yml"));
    }
}
