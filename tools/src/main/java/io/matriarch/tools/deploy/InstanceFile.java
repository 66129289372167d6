package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Invocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The file in a cluster's directory that names its instance. A cluster of the plain unit has none. */
@Internal
public final class InstanceFile {

    private static final String NAME = "instance.cfg";

    private InstanceFile() {
    }

    /** Returns the default of {@code --dir}. */
    public static Path usualDirectory(Instance instance) {
        return Path.of("matriarch-cluster" + (instance.isPlain() ? "" : "-" + instance.name()));
    }

    /** Returns the directory for a command on a running cluster, which the configuration file selects. */
    static Path directory(Invocation root, Optional<Path> named) {
        Optional<Path> file = root.file();
        Instance instance = file.map(Instance::ofFile).orElse(Instance.PLAIN);
        Path directory = named.orElse(usualDirectory(instance));
        // Any other file may be for either cluster. The procedures then compare the Raft addresses.
        boolean isOfUnit = file.isPresent() && file.get().toAbsolutePath().normalize().equals(instance.agentFile());
        if (isOfUnit && Files.isReadable(directory)) {
            require(directory, instance);
        }
        return directory;
    }

    /** Refuses the directory of another cluster on the same hosts. */
    static void require(Path directory, Instance expected) {
        Instance found = read(directory);
        if (!found.equals(expected)) {
            throw new CtlError(directory + " belongs to the unit " + found.unit() + ", but this command is for "
                    + expected.unit() + ", so nothing was changed. Name another directory with --dir, or select its"
                    + " cluster with: matriarch -c " + found.agentFile() + " (for a new cluster, with --instance)");
        }
    }

    public static Instance read(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return Instance.PLAIN;
        }
        String name = ClusterDirectory.read(file).strip();
        if (!Instance.isName(name)) {
            throw new CtlError(file + " must contain only the NAME of the cluster's unit matriarch@NAME. Correct it");
        }
        return new Instance(name);
    }

    public static void write(Path directory, Instance instance) {
        if (!instance.isPlain()) {
            ClusterDirectory.write(directory.resolve(NAME), instance.name() + "\n");
        }
    }
}
