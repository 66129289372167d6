package io.matriarch.tools.deploy.hosts;

import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The commands that bring the files of a node to its machine. Pure. */
@Internal
public final class NodeArchive {

    public static final String UNPACKING = "tar -C /etc --backup -x";

    private NodeArchive() {
    }

    /**
     * Returns the command that packs a node's files.
     *
     * @param files names in the node's subdirectory; all of them if there is none
     */
    public static String packing(Path directory, Node node, Instance instance, List<String> files) {
        return "tar -C " + ShellWord.of(directory.toString()) + " --owner=postgres --group=postgres --transform 's,^"
                + node.name() + "," + instance.directoryName() + ",' -c "
                + (files.isEmpty() ? node.name()
                : files.stream().map(file -> node.name() + "/" + file).collect(Collectors.joining(" ")));
    }
}
