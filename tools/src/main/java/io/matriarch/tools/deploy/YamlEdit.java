package io.matriarch.tools.deploy;

import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.PythonJson;
import io.matriarch.tools.cli.YamlText;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Changes single keys of a YAML file, and keeps its other text and comments. A key is a path such as {@code raft.self_addr}. Pure. */
final class YamlEdit {

    private final String text;
    private final Node root;

    /** @throws CtlError if the text is not valid YAML; the message does not quote it, since it may contain passwords */
    YamlEdit(String text) {
        this.text = text;
        try {
            root = new Yaml().compose(new StringReader(text));
        } catch (YAMLException e) {
            throw new CtlError("the configuration file is not valid YAML, or uses an anchor for a value that must change");
        }
    }

    String text() {
        return text;
    }

    /** Returns the value of a key if it is a scalar. */
    Optional<String> get(String key) {
        return find(key).filter(ScalarNode.class::isInstance).map(node -> ((ScalarNode) node).getValue());
    }

    /** Replaces the value of a key, or adds the key to its section, which must exist. */
    YamlEdit set(String key, Object value) {
        MappingNode section = section(key).filter(found -> !found.getValue().isEmpty())
                .orElseThrow(() -> new CtlError("the configuration file has no section for " + key));
        Node last = section.getValue().get(section.getValue().size() - 1).getKeyNode();
        String indent = " ".repeat(last.getStartMark().getColumn());
        boolean block = !isFlow(section) && ((value instanceof Map<?, ?> map && !map.isEmpty()) || (value instanceof Collection<?> list && !list.isEmpty()));
        String written = block ? ":\n" + YamlText.block(value).indent(indent.length() + 2).stripTrailing() : ": " + PythonJson.write(value);
        Optional<NodeTuple> present = entry(section, name(key));
        if (present.isPresent()) {
            return replace(key, present.get().getKeyNode().getEndMark(), end(present.get().getValueNode()), written);
        }
        return replace(key, last.getStartMark(), last.getStartMark(), name(key) + written + (isFlow(section) ? ", " : "\n" + indent));
    }

    /** Replaces a path, without quotes if it needs none. */
    YamlEdit setPath(String key, Path path) {
        Optional<Node> present = find(key);
        if (present.isEmpty() || !path.toString().matches("/[\\w./-]*")) {
            return set(key, path.toString());
        }
        return replace(key, present.get().getStartMark(), end(present.get()), path.toString());
    }

    /** Removes a key, if it is present. A section that has no other key is removed with it. */
    YamlEdit remove(String key) {
        Optional<NodeTuple> present = section(key).flatMap(section -> entry(section, name(key)));
        if (present.isEmpty()) {
            return this;
        }
        List<NodeTuple> all = section(key).orElseThrow().getValue();
        if (all.size() == 1) {
            return key.contains(".") ? remove(key.substring(0, key.lastIndexOf('.'))) : new YamlEdit("");
        }
        int index = all.indexOf(present.get());
        return index + 1 < all.size() ? replace(key, present.get().getKeyNode().getStartMark(), all.get(index + 1).getKeyNode().getStartMark(), "")
                : replace(key, end(all.get(index - 1).getValueNode()), end(present.get().getValueNode()), "");
    }

    private YamlEdit replace(String key, Mark from, Mark to, String replacement) {
        if (to.getIndex() < from.getIndex()) {
            throw new CtlError(key + " is a YAML alias in the configuration file; write its value instead");
        }
        return new YamlEdit(text.substring(0, text.offsetByCodePoints(0, from.getIndex())) + replacement
                + text.substring(text.offsetByCodePoints(0, to.getIndex())));
    }

    /** Returns the end of the last value. The end mark of a block collection lies after the comments that follow it. */
    private static Mark end(Node node) {
        if (node instanceof MappingNode mapping && !isFlow(mapping)) {
            return end(mapping.getValue().get(mapping.getValue().size() - 1).getValueNode());
        }
        return node instanceof SequenceNode list && !isFlow(list) ? end(list.getValue().get(list.getValue().size() - 1)) : node.getEndMark();
    }

    private static boolean isFlow(CollectionNode<?> node) {
        return node.getFlowStyle() == FlowStyle.FLOW;
    }

    private Optional<Node> find(String key) {
        return section(key).flatMap(section -> entry(section, name(key))).map(NodeTuple::getValueNode);
    }

    private Optional<MappingNode> section(String key) {
        int dot = key.lastIndexOf('.');
        return (dot < 0 ? Optional.ofNullable(root) : find(key.substring(0, dot))).filter(MappingNode.class::isInstance).map(MappingNode.class::cast);
    }

    private static String name(String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    /** If a key occurs twice, the last one takes effect. */
    private static Optional<NodeTuple> entry(MappingNode section, String name) {
        return section.getValue().stream().filter(entry -> entry.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name))
                .reduce((earlier, later) -> later);
    }
}
