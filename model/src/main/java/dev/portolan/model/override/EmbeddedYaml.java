package dev.portolan.model.override;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Json;

import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.emitter.Emitter;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A YAML document under a patch. It edits the syntax tree and constructs no values, so that scalars
 * such as {@code on}, {@code 0755} and {@code 1.10} keep their spelling, and aliases are not
 * expanded. Comments are dropped. Methods throw {@link OverrideException}. Not thread-safe.
 */
final class EmbeddedYaml {
    /** The emitter would quote and tag a number with a leading zero, unless a word precedes it. */
    private static final String ZERO_MARK = "portolanLeadingZero";

    private final Yaml yaml = new Yaml();
    private final LongConsumer charge;
    private Node root;

    /**
     * @param charge receives the number of entries that a step copies
     */
    EmbeddedYaml(String text, LongConsumer charge) {

        this.charge = charge;
        try {
            Node parsed = yaml.compose(new StringReader(text));
            root = parsed == null ? toNode(Json.mapper().createObjectNode()) : parsed;
        } catch (YAMLException | IllegalArgumentException e) {
            throw new OverrideException(
                    e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                            ? "line "
                                    + (marked.getProblemMark().getLine() + 1)
                                    + " is invalid, or starts a second document"
                            : "the text has an invalid character, or too many levels or aliases");
        }
    }

    /** Applies an {@code add}, {@code remove} or {@code replace}. The path must not be empty. */
    void apply(String op, String path, JsonNode value) {
        root =
                edit(root, JsonPointer.compile(path), op, toNode(value))
                        .orElseThrow(() ->
                                new OverrideException(
                                        op + " " + path + " failed: the path does not exist"));
    }

    String text() {
        var text = new StringWriter();
        var options = new DumperOptions();
        options.setSplitLines(false);
        var emitter = new Emitter(text, options);
        try {
            for (Event event : yaml.serialize(root)) {
                emitter.emit(markLeadingZero(event));
            }
        } catch (YAMLException | IOException e) {
            throw new OverrideException("the result cannot be written");
        }
        return text.toString().replace(ZERO_MARK, "");
    }

    private static Event markLeadingZero(Event event) {
        return event instanceof ScalarEvent scalar
                        && scalar.isPlain()
                        && scalar.getValue().startsWith("0")
                ? new ScalarEvent(
                        scalar.getAnchor(),
                        scalar.getTag(),
                        scalar.getImplicit(),
                        ZERO_MARK + scalar.getValue(),
                        null,
                        null,
                        ScalarStyle.PLAIN)
                : event;
    }

    /** Returns a changed copy, because aliases may share the node; empty if the path is missing. */
    private Optional<Node> edit(Node node, JsonPointer path, String op, Node value) {
        return switch (node) {
            case MappingNode map -> editMap(map, path, op, value);
            case SequenceNode list -> editList(list, path, op, value);
            default -> Optional.empty();
        };
    }

    private Optional<Node> editMap(MappingNode map, JsonPointer path, String op, Node value) {
        List<NodeTuple> entries = new ArrayList<>(map.getValue());
        charge.accept(entries.size());
        entries.replaceAll(
                entry -> new NodeTuple(unshared(entry.getKeyNode()), entry.getValueNode()));
        String name = path.getMatchingProperty();
        int index =
                entries.stream()
                        .map(entry ->
                                entry.getKeyNode() instanceof ScalarNode key
                                        && key.getValue().equals(name))
                        .toList()
                        .lastIndexOf(true);
        boolean isLast = path.tail().matches();
        if (index < 0 && isLast && op.equals("add")) {
            entries.add(new NodeTuple(string(name), value));
        } else if (index < 0) {
            return Optional.empty();
        } else if (isLast && op.equals("remove")) {
            entries.remove(index);
        } else {
            NodeTuple entry = entries.get(index);
            Optional<Node> child =
                    isLast
                            ? Optional.of(value)
                            : edit(entry.getValueNode(), path.tail(), op, value);
            if (child.isEmpty()) {
                return child;
            }
            entries.set(index, new NodeTuple(entry.getKeyNode(), child.get()));
        }
        return Optional.of(new MappingNode(map.getTag(), entries, map.getFlowStyle()));
    }

    private Optional<Node> editList(SequenceNode list, JsonPointer path, String op, Node value) {
        List<Node> items = new ArrayList<>(list.getValue());
        charge.accept(items.size());
        int index = path.getMatchingProperty().equals("-") ? items.size() : path.getMatchingIndex();
        boolean isLast = path.tail().matches();
        boolean inserts = isLast && op.equals("add");
        if (index < 0 || index > (inserts ? items.size() : items.size() - 1)) {
            return Optional.empty();
        } else if (inserts) {
            items.add(index, value);
        } else if (isLast && op.equals("remove")) {
            items.remove(index);
        } else {
            Optional<Node> child =
                    isLast ? Optional.of(value) : edit(items.get(index), path.tail(), op, value);
            if (child.isEmpty()) {
                return child;
            }
            items.set(index, child.get());
        }
        return Optional.of(new SequenceNode(list.getTag(), items, list.getFlowStyle()));
    }

    /** A key that two maps share would be written as an alias, which many parsers misread. */
    private static Node unshared(Node key) {
        return key instanceof ScalarNode scalar && scalar.getAnchor() == null
                ? new ScalarNode(
                        scalar.getTag(), scalar.getValue(), null, null, scalar.getScalarStyle())
                : key;
    }

    private static Node toNode(JsonNode value) {
        if (value.isObject()) {
            return new MappingNode(
                    Tag.MAP,
                    value.properties().stream()
                            .map(field ->
                                    new NodeTuple(string(field.getKey()), toNode(field.getValue())))
                            .toList(),
                    FlowStyle.BLOCK);
        }
        if (value.isArray()) {
            return new SequenceNode(
                    Tag.SEQ,
                    value.valueStream().map(EmbeddedYaml::toNode).toList(),
                    FlowStyle.BLOCK);
        }
        if (value.isTextual()) {
            return string(value.textValue());
        }
        Tag number = value.isIntegralNumber() ? Tag.INT : Tag.FLOAT;
        Tag other = value.isBoolean() ? Tag.BOOL : Tag.NULL;
        return new ScalarNode(
                value.isNumber() ? number : other, value.asText(), null, null, ScalarStyle.PLAIN);
    }

    /**
     * Parsers disagree on texts such as {@code y} and {@code 0o7}. The emitter quotes the other
     * ambiguous ones.
     */
    private static Node string(String text) {
        boolean isWord = text.length() > 1 && Character.isLetter(text.charAt(0));
        return new ScalarNode(
                Tag.STR, text, null, null, isWord ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
    }
}
