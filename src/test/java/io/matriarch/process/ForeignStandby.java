package io.matriarch.process;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A {@code pg_receivewal --synchronous} that is of no cluster and streams under the name of a member. */
final class ForeignStandby implements AutoCloseable {

    private final Process process;

    private ForeignStandby(Process process) {
        this.process = process;
    }

    /** @param dir where it may write */
    static ForeignStandby start(LocalAgent primary, String name, Path binDir, Path dir) {
        try {
            Path into = Files.createTempDirectory(dir, "foreign");
            ProcessBuilder builder = new ProcessBuilder(List.of(binDir.resolve("pg_receivewal").toString(), "--synchronous", "-D",
                    into.toString(), "-h", primary.site().host(), "-p", Integer.toString(primary.site().postgresPort()), "-U", "replicator"))
                    .redirectErrorStream(true).redirectOutput(into.resolveSibling(into.getFileName() + ".log").toFile());
            builder.environment().put("PGAPPNAME", name);
            builder.environment().put("PGPASSWORD", ClusterSettings.password(primary, "replication"));
            return new ForeignStandby(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
