package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A preloaded library with WAL records of its own and a background job. It needs PostgreSQL 15 or later. */
public record OwnWalLibrary(Path directory) {

    /** Creates {@code write_record()}. */
    public static final String FUNCTION = "CREATE FUNCTION write_record() RETURNS void LANGUAGE c AS 'own_wal'";

    /** Compiles it into a directory that the server can write. */
    public static OwnWalLibrary build(Path directory) throws IOException {
        Path pgConfig = Program.POSTGRES.path().resolveSibling("pg_config");
        Path headers = Path.of(run(pgConfig.toString(), "--includedir-server").strip());
        Program.require(Files.exists(headers.resolve("postgres.h")), "postgres.h", "postgresql-server-dev-all");
        // a server that was built against an old glibc includes this header, which no longer exists
        Files.writeString(directory.resolve("xlocale.h"), "#include <locale.h>\n");
        run(Program.CC.command(), "-shared", "-fPIC", "-D_GNU_SOURCE", "-I" + headers, "-I" + headers.getParent(),
                "-I" + directory, "-o", directory.resolve("own_wal.so").toString(),
                "src/test/resources/extension/own_wal.c");
        return new OwnWalLibrary(directory);
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.onExit().join().exitValue(), output);
        return output;
    }

    public Map<String, String> parameters() {
        return Map.of("shared_preload_libraries", "own_wal", "dynamic_library_path", "$libdir:" + directory,
                "own_wal.job_file", directory.resolve("jobs").toString());
    }

    /** Returns each {@code cluster_name} under which the job has run. */
    public List<String> jobs() throws IOException {
        return Files.readAllLines(directory.resolve("jobs")).stream().distinct().toList();
    }
}
