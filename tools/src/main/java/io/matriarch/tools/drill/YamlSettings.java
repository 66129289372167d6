package io.matriarch.tools.drill;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A configuration whose settings are read and changed by key path, such as {@code bootstrap.dcs.ttl}. An operation
 * that does not find what it expects throws a {@link DrillException}.
 *
 * <p>A value is null, a number, a Boolean, a list, a map or an instance of this class. Any other object stands for its
 * text. Other settings keep their spelling, so {@code off} does not become {@code false}. Comments are lost.
 */
@Internal
public final class YamlSettings {

    private final MappingNode root;

    private YamlSettings(MappingNode root) {
        this.root = root;
    }

    /** Parses a mapping in block or flow style. */
    public static YamlSettings parse(String text) {
        if (yaml().compose(new StringReader(text)) instanceof MappingNode mapping) {
            return new YamlSettings(mapping);
        }
        throw new DrillException("the configuration is not a mapping");
    }

    /** Reads a file. Changes to the result do not reach the file. */
    public static YamlSettings read(Path file) {
        try {
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new DrillException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Reads the file of an agent. Changes to the result do not reach the file. */
    public static YamlSettings of(LocalAgent agent) {
        return read(agent.site().configFile());
    }

    /** Changes the file of an agent. A running agent needs a reload afterwards. */
    public static void edit(LocalAgent agent, Consumer<YamlSettings> change) {
        YamlSettings settings = of(agent);
        change.accept(settings);
        settings.write(agent.site().configFile());
    }

    /** Writes a file. An existing file keeps its owner and mode. */
    public void write(Path file) {
        try {
            Files.writeString(file, text());
        } catch (IOException e) {
            throw new DrillException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns the settings as YAML. */
    public String text() {
        StringWriter text = new StringWriter();
        yaml().serialize(root, text);
        return text.toString();
    }

    /** Returns whether a key is in its section, which must exist. */
    public boolean has(String path) {
        return indexIn(entriesAround(path), lastKey(path)) >= 0;
    }

    /** Returns the text of a single value. */
    public String get(String path) {
        return textOf(find(path), path);
    }

    /** Returns a copy of a section. */
    public YamlSettings section(String path) {
        return parse(new YamlSettings(mapping(path)).text());
    }

    /** Adds a key that is not there yet to a section that is. */
    public YamlSettings add(String path, Object value) {
        if (has(path)) {
            throw new DrillException("the configuration already has " + path);
        }
        entriesAround(path).add(new NodeTuple(node(lastKey(path)), node(value)));
        return this;
    }

    /** Adds or changes a key, for a caller that cannot know whether it is there. Its section must exist. */
    public YamlSettings put(String path, Object value) {
        return has(path) ? change(path, value) : add(path, value);
    }

    /** Adds all top-level keys of other settings, none of which may be there yet. */
    public YamlSettings addAll(YamlSettings other) {
        for (NodeTuple entry : parse(other.text()).root.getValue()) {
            add(textOf(entry.getKeyNode(), "a key"), entry.getValueNode());
        }
        return this;
    }

    /** Gives an existing key another value. */
    public YamlSettings change(String path, Object value) {
        entriesAround(path).set(indexOf(path), new NodeTuple(node(lastKey(path)), node(value)));
        return this;
    }

    /** Removes an existing key. */
    public YamlSettings remove(String path) {
        entriesAround(path).remove(indexOf(path));
        return this;
    }

    /** Returns the items of a list of single values. */
    public List<String> items(String path) {
        return sequence(path).getValue().stream().map(item -> textOf(item, "an item of " + path)).toList();
    }

    /** Adds an item to the end of an existing list. */
    public YamlSettings addItem(String path, Object item) {
        sequence(path).getValue().add(node(item));
        return this;
    }

    /** Removes an existing item from a list of single values. */
    public YamlSettings removeItem(String path, String item) {
        int index = items(path).indexOf(item);
        if (index < 0) {
            throw new DrillException(path + " has no item " + item);
        }
        sequence(path).getValue().remove(index);
        return this;
    }

    /** Changes the directory of every value that is a path in it. There must be such a value. */
    public YamlSettings moveDirectory(Path from, Path to) {
        String before = text();
        mapValues(root, value -> (value + "/").startsWith(from + "/")
                ? to + value.substring(from.toString().length()) : value);
        if (text().equals(before)) {
            throw new DrillException("the configuration has no path in " + from);
        }
        return this;
    }

    private static Node mapValues(Node node, UnaryOperator<String> change) {
        if (node instanceof MappingNode mapping) {
            mapping.getValue().replaceAll(
                    entry -> new NodeTuple(entry.getKeyNode(), mapValues(entry.getValueNode(), change)));
        } else if (node instanceof SequenceNode sequence) {
            sequence.getValue().replaceAll(item -> mapValues(item, change));
        } else if (node instanceof ScalarNode scalar) {
            return new ScalarNode(scalar.getTag(), change.apply(scalar.getValue()), null, null,
                    scalar.getScalarStyle());
        }
        return node;
    }

    private Node find(String path) {
        return entriesAround(path).get(indexOf(path)).getValueNode();
    }

    private MappingNode mapping(String path) {
        if (find(path) instanceof MappingNode mapping) {
            return mapping;
        }
        throw new DrillException(path + " is not a section");
    }

    private SequenceNode sequence(String path) {
        if (find(path) instanceof SequenceNode sequence) {
            return sequence;
        }
        throw new DrillException(path + " is not a list");
    }

    private List<NodeTuple> entriesAround(String path) {
        int dot = path.lastIndexOf('.');
        return (dot < 0 ? root : mapping(path.substring(0, dot))).getValue();
    }

    private int indexOf(String path) {
        int index = indexIn(entriesAround(path), lastKey(path));
        if (index < 0) {
            throw new DrillException("the configuration has no " + path);
        }
        return index;
    }

    private static int indexIn(List<NodeTuple> entries, String key) {
        return entries.stream().map(entry -> textOf(entry.getKeyNode(), "a key")).toList().lastIndexOf(key);
    }

    private static String lastKey(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static String textOf(Node node, String what) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        throw new DrillException(what + " is not a single value");
    }

    private static Node node(Object value) {
        if (value instanceof Node node) {
            return node;
        }
        if (value instanceof YamlSettings settings) {
            return parse(settings.text()).root;
        }
        if (value instanceof Map<?, ?> map) {
            List<NodeTuple> entries = new ArrayList<>();
            new TreeMap<Object, Object>(map).forEach((key, each) -> entries.add(new NodeTuple(node(key), node(each))));
            return new MappingNode(Tag.MAP, entries, DumperOptions.FlowStyle.BLOCK);
        }
        if (value instanceof List<?> list) {
            List<Node> items = new ArrayList<>(list.stream().map(YamlSettings::node).toList());
            return new SequenceNode(Tag.SEQ, items, DumperOptions.FlowStyle.BLOCK);
        }
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return yaml().represent(value);
        }
        return new ScalarNode(Tag.STR, value.toString(), null, null, DumperOptions.ScalarStyle.PLAIN);
    }

    private static Yaml yaml() {
        DumperOptions options = new DumperOptions();
        options.setSplitLines(false);
        return new Yaml(options);
    }
}
