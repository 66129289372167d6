package io.matriarch.process;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A file system of its own for each node, with its data, Raft log and logs on it, so that one node's can be full. Needs root. */
final class NodeDisks implements AutoCloseable {

    /** A size at which the doctor sees room; a tmpfs takes only the memory that is used. */
    private static final String ROOMY = "2g";
    private static final long SLACK = 32L << 20;

    private final List<Path> mounted = new ArrayList<>();

    /** Moves an agent that has not run yet onto its disk. */
    void mount(LocalAgent agent) throws IOException {
        Path dir = agent.site().dir();
        String config = Files.readString(agent.site().configFile());
        Shell.must(List.of("mount", "-t", "tmpfs", "-o", "mode=700,size=" + ROOMY, "tmpfs", dir.toString()));
        mounted.add(dir);
        ServerAccount.choose().give(dir);
        ServerAccount.choose().give(Files.writeString(agent.site().configFile(), config));
    }

    /** Leaves no byte free. */
    void fill(LocalAgent agent) throws IOException {
        Path dir = agent.site().dir();
        resize(dir, String.valueOf(Files.getFileStore(dir).getTotalSpace() - Files.getFileStore(dir).getUnallocatedSpace() + SLACK));
        Shell.must(List.of("sh", "-c", "! cat /dev/zero >\"$1\"", "sh", dir.resolve("filler").toString()));
    }

    /** Makes room again. */
    void enlarge(LocalAgent agent) {
        resize(agent.site().dir(), ROOMY);
    }

    private static void resize(Path dir, String size) {
        Shell.must(List.of("mount", "-o", "remount,size=" + size, dir.toString()));
    }

    @Override
    public void close() {
        mounted.forEach(dir -> Shell.must(List.of("umount", "--lazy", dir.toString())));
    }
}
