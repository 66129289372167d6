package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.matriarch.config.ServerParameter;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The parameters that are said to wait for a restart are those of the PostgreSQL on this machine. */
@Needs(Program.POSTGRES)
class ServerParameterTest {

    @Test
    void whatOnlyAStartReads() throws Exception {
        PostgresBinaries programs = PostgresBinaries.find(Optional.empty(), java.util.Map.of());
        Path server = programs.directory().resolve("postgres");
        Process process = new ProcessBuilder(server.toString(), "--describe-config").redirectError(ProcessBuilder.Redirect.DISCARD).start();
        List<String[]> described = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().map(line -> line.split("\t")).toList();
        assertFalse(described.isEmpty());
        int version = Integer.parseInt(programs.version().replaceFirst("\\D.*", "")) * 10_000;
        described.stream().filter(parameter -> !ServerParameter.isOfTheAgent(parameter[0])).forEach(parameter ->
                assertEquals(parameter[1].equals("postmaster"), ServerParameter.needsRestart(parameter[0], version), parameter[0]));
    }
}
