package io.matriarch.tools.deploy.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.cli.CtlError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Machines whose file systems are subdirectories, named after their addresses. The real scripts write the files. */
public final class FileHosts implements Hosts {

    public final Set<String> down = new HashSet<>();
    /** Runs after every change. */
    public Runnable invariant = () -> { };
    private final Path root;

    public FileHosts(Path root) {
        this.root = root;
    }

    public Path path(String host, Object file) {
        return root.resolve(host + file);
    }

    public void put(String host, String file, String text) {
        try {
            Files.createDirectories(path(host, file).getParent());
            Files.writeString(path(host, file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void reach(ClusterNode node) {
        if (down.contains(node.host())) {
            throw new CtlError(node.name() + ": no route to host");
        }
    }

    @Override
    public List<HostFile> read(ClusterNode node, List<String> patterns) {
        String top = path(node.host(), "").toString();
        return Hosts.super.read(node, patterns.stream().map(pattern -> top + pattern).toList()).stream()
                .map(file -> new HostFile(Path.of(file.toString().substring(top.length())), file.mode(), file.owner(),
                        file.base64())).toList();
    }

    @Override
    public boolean isSameFile(ClusterNode node, Path one, Path other) {
        return Hosts.super.isSameFile(node, path(node.host(), one), path(node.host(), other));
    }

    @Override
    public void replace(ClusterNode node, List<HostFile> files, String instruction) {
        Hosts.super.replace(node, files.stream().map(file -> new HostFile(path(node.host(), file), file.mode(),
                System.getProperty("user.name"), file.base64())).toList(), instruction);
        invariant.run();
    }

    @Override
    public Optional<String> query(ClusterNode node, String script) {
        return query(node, script, "");
    }

    @Override
    public Optional<String> query(ClusterNode node, String script, String input) {
        reach(node);
        return Optional.of(ShellHosts.local(script, input));
    }

    @Override
    public void run(ClusterNode node, String script) {
        reach(node);
        assertEquals(node.reloadCommand(), script);
    }

    @Override
    public void copy(HostFile file, ClusterNode from, ClusterNode to) {
        throw new AssertionError("unexpected copy of " + file);
    }

    @Override
    public void send(Path directory, ClusterNode node, List<String> files) {
        throw new AssertionError("sent to a place that the configuration may not name: " + files);
    }

    @Override
    public void edit(ClusterNode node, UnaryOperator<YamlEdit> change, String instruction) {
        throw new AssertionError("unexpected change of the configuration: " + instruction);
    }
}
