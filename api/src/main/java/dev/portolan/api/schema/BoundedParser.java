package dev.portolan.api.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses JSON and YAML from clients, and stops at {@link TreeLimits} before the tree is built. A
 * whole number such as {@code 1.0} becomes {@code 1}, since Go cannot decode the former into an
 * integer field. The static methods are thread-safe.
 */
public final class BoundedParser {
    /** SnakeYAML's time grows with the square of a token's length. */
    private static final int MAX_YAML_LINE_BYTES = 128 * 1024;

    private static final int MAX_NUMBER_LENGTH = 100;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.sharedBoundedPool())
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNameLength(4 * TreeLimits.MAX_NAME_LENGTH)
                                    .build())
                    .build();
    private static final YAMLFactory YAML = new YAMLFactory();

    private final JsonParser parser;
    private int values;

    private BoundedParser(JsonParser parser) {
        this.parser = parser;
    }

    /**
 * Parses a single JSON value. Returns a missing node for empty input.
 * @throws IOException if the text is malformed or exceeds a limit
 */
    public static JsonNode json(byte[] text) throws IOException {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonNode value =
                    parser.nextToken() == null
                            ? NODES.missingNode()
                            : new BoundedParser(parser).document();
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "more text follows the first value");
            }
            return value;
        }
    }

    /**
 * Parses a YAML stream and returns its non-empty documents.
 * @throws IOException if the text is malformed, exceeds a limit or contains an alias
 */
    public static List<JsonNode> yaml(byte[] text) throws IOException {
        int lineLength = 0;
        for (byte character : text) {
            lineLength = character == '\n' ? 0 : lineLength + 1;
            if (lineLength > MAX_YAML_LINE_BYTES) {
                throw new IOException(
                        "a YAML line has more than " + MAX_YAML_LINE_BYTES + " bytes; send JSON");
            }
        }
        // Decode with the JDK: Jackson's YAML reader fails on some truncated UTF-8 sequences.
        try (JsonParser parser =
                YAML.createParser(
                        StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(text))
                                .toString())) {
            var reader = new BoundedParser(parser);
            List<JsonNode> documents = new ArrayList<>();
            while (parser.nextToken() != null) {
                documents.add(reader.document());
            }
            documents.removeIf(JsonNode::isNull);
            return documents;
        }
    }

    private JsonNode document() throws IOException {
        JsonNode tree = value(0);
        Optional<String> problem = new TreeLimits().check(tree);
        if (problem.isPresent()) {
            throw refusal(problem.get());
        }
        return tree;
    }

    private JsonNode value(int depth) throws IOException {
        if (++values > TreeLimits.MAX_VALUES) {
            throw refusal("has more than " + TreeLimits.MAX_VALUES + " values");
        }
        if (depth > TreeLimits.MAX_DEPTH) {
            throw refusal("has more than " + TreeLimits.MAX_DEPTH + " levels of nesting");
        }
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw refusal(
                    "has a YAML alias; write the value out, or use kubectl, which expands aliases");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(depth);
            case START_ARRAY -> array(depth);
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number();
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            case null, default -> throw refusal("has a value that JSON cannot express");
        };
    }

    private JsonNode object(int depth) throws IOException {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            if (object.replace(name, value(depth + 1)) != null) {
                throw new JsonParseException(parser, "Duplicate field '" + name + "'");
            }
        }
        return object;
    }

    private JsonNode array(int depth) throws IOException {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(depth + 1));
        }
        return array;
    }

    private JsonNode number() throws IOException {
        if (parser.getTextLength() > MAX_NUMBER_LENGTH) {
            throw refusal("has a number of more than " + MAX_NUMBER_LENGTH + " characters");
        }
        if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT) {
            return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    ? NODES.numberNode(parser.getBigIntegerValue())
                    : integer(parser.getLongValue());
        }
        double value = parser.getDoubleValue();
        return value == Math.rint(value) && Math.abs(value) < 0x1p63
                ? integer((long) value)
                : NODES.numberNode(value);
    }

    private static JsonNode integer(long value) {
        return value == (int) value ? NODES.numberNode((int) value) : NODES.numberNode(value);
    }

    private JsonParseException refusal(String problem) {
        return new JsonParseException(parser, "the document " + problem);
    }
}
