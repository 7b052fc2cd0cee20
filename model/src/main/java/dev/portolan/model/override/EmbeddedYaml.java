package dev.portolan.model.override;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Json;

import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.comments.CommentLine;
import org.yaml.snakeyaml.composer.Composer;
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
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A YAML document under a patch. It edits the syntax tree and constructs no values, so that scalars
 * such as {@code on}, {@code 0755} and {@code 1.10} keep their spelling, and aliases are not
 * expanded. Only the opening comments stay. Methods throw {@link OverrideException}. Not
 * thread-safe.
 */
final class EmbeddedYaml {
    /** The emitter would quote and tag a number with a leading zero, unless a word precedes it. */
    private static final String ZERO_MARK = "portolanLeadingZero";

    /** The parser repeats the directive's prefix for every tag, which takes quadratic memory. */
    private static final Pattern TAG_DIRECTIVE = Pattern.compile("(?m)^\\x{FEFF}*%TAG");

    private static final Pattern LINE_BREAK = Pattern.compile("\\R");

    /** Indentation can make the result thousands of times as long as the source. */
    private static final int MAX_LENGTH = 1 << 20;

    private final String header;
    private final LongConsumer charge;
    private Node root;

    /**
     * @param charge receives the number of entries that a step copies
     */
    EmbeddedYaml(String text, LongConsumer charge) {
        this.charge = charge;
        if (TAG_DIRECTIVE.matcher(text).find()) {
            throw new OverrideException("the TAG directive is not supported");
        }
        header = headerOf(text);
        try {
            Node parsed = new TreeReader(text).getSingleNode();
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

    /**
     * Programs recognize their files by lines such as {@code #cloud-config} and {@code %YAML 1.1}.
     */
    private static String headerOf(String text) {
        String lines =
                LINE_BREAK
                        .splitAsStream(text)
                        .filter(line -> !line.isBlank())
                        .takeWhile(line -> line.startsWith("#") || line.startsWith("%YAML"))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining());
        return lines.lines().anyMatch(line -> line.startsWith("%")) ? lines + "---\n" : lines;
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
        var text = new BoundedText();
        var options = new DumperOptions();
        options.setSplitLines(false);
        Set<String> anchors = new HashSet<>();
        options.setAnchorGenerator(node -> uniqueAnchor(node, anchors));
        var emitter = new Emitter(text, options);
        try {
            for (Event event : new Yaml(options).serialize(root)) {
                emitter.emit(markLeadingZero(event));
            }
        } catch (YAMLException | IOException e) {
            throw new OverrideException("the result cannot be written");
        }
        return header + text.written.toString().replace(ZERO_MARK, "");
    }

    /** A repeated name would redirect the aliases that follow it. */
    private static String uniqueAnchor(Node node, Set<String> used) {
        String name = node.getAnchor() == null ? "id" + used.size() : node.getAnchor();
        while (!used.add(name)) {
            name += "-" + used.size();
        }
        return name;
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
        int index = entries.stream().map(entry -> hasKey(entry, name)).toList().lastIndexOf(true);
        boolean isLast = path.tail().matches();
        if (index < 0 && isLast && op.equals("add")) {
            entries.add(new NodeTuple(string(name), value));
        } else if (index < 0) {
            return Optional.empty();
        } else if (isLast && op.equals("remove")) {
            entries.removeIf(entry -> hasKey(entry, name));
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

    private static boolean hasKey(NodeTuple entry, String name) {
        return entry.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name);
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

    /** Reads a tree that keeps its meaning when it is written. */
    private static final class TreeReader extends Composer {
        TreeReader(String text) {
            super(
                    new ParserImpl(new StreamReader(text), new LoaderOptions()),
                    new Resolver(),
                    new LoaderOptions());
        }

        @Override
        protected Node composeKeyNode(MappingNode map) {
            if (super.composeKeyNode(map) instanceof ScalarNode key) {
                return key;
            }
            throw new OverrideException(
                    "a key is a map or a list; quote placeholders such as {{ name }}");
        }

        /**
         * The emitter would drop the tag of {@code !!str y}, which is then true to many parsers.
         */
        @Override
        protected Node composeScalarNode(String anchor, List<CommentLine> comments) {
            Event event = parser.peekEvent();
            Node node = super.composeScalarNode(anchor, comments);
            return event instanceof ScalarEvent scalar
                            && scalar.isPlain()
                            && Tag.STR.getValue().equals(scalar.getTag())
                    ? string(scalar.getValue())
                    : node;
        }
    }

    private static final class BoundedText extends Writer {
        private final StringBuilder written = new StringBuilder();

        @Override
        public void write(char[] characters, int offset, int length) {
            if (written.length() + length > MAX_LENGTH) {
                throw new OverrideException("the result is too long");
            }
            written.append(characters, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
