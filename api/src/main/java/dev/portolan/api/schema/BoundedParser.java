package dev.portolan.api.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;

import dev.portolan.interpreters.patch.JsonTreeLimits;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.RenewingJsonFactory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses JSON and YAML from clients, and stops at {@link JsonTreeLimits} before the tree is built.
 * A whole number such as {@code 1.0} becomes {@code 1}, since Go cannot decode the former into an
 * integer field. The static methods are thread-safe.
 */
public final class BoundedParser {
    /** SnakeYAML's time grows with the square of a token's length. */
    private static final int MAX_YAML_LINE_BYTES = 128 * 1024;

    private static final int MAX_NUMBER_LENGTH = 100;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory JSON =
            new RenewingJsonFactory(
                    new JsonFactoryBuilder()
                            .recyclerPool(JsonRecyclerPools.sharedBoundedPool())
                            .streamReadConstraints(
                                    StreamReadConstraints.builder()
                                            .maxNameLength(4 * JsonTreeLimits.MAX_NAME_LENGTH)
                                            .build()));
    private static final YAMLFactory YAML = new YAMLFactory();

    private final JsonParser parser;
    private int valueCount;

    /** Receives a message for each repeated field; null refuses them. */
    private final @Nullable List<String> duplicates;

    private BoundedParser(JsonParser parser, @Nullable List<String> duplicates) {
        this.parser = parser;
        this.duplicates = duplicates;
    }

    /**
     * Parses a single JSON value. Returns a missing node for empty input.
     *
     * @throws IOException if the text is malformed or exceeds a limit
     */
    public static JsonNode parseJson(byte[] text) throws IOException {
        return parseJson(text, null);
    }

    /**
     * Like {@link #parseJson(byte[])}, but the last value of a repeated field wins, and a message
     * is added to {@code duplicates}.
     */
    public static JsonNode parseJson(byte[] text, @Nullable List<String> duplicates)
            throws IOException {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonNode value =
                    parser.nextToken() == null
                            ? NODES.missingNode()
                            : new BoundedParser(parser, duplicates).readDocument();
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "more text follows the first value");
            }
            return value;
        }
    }

    /**
     * Parses a YAML stream and returns its non-empty documents.
     *
     * @param duplicates as for JSON; null refuses repeated fields
     * @throws IOException if the text is malformed, exceeds a limit or contains an alias
     */
    public static List<JsonNode> parseYaml(byte[] text, @Nullable List<String> duplicates)
            throws IOException {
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
            var reader = new BoundedParser(parser, duplicates);
            List<JsonNode> documents = new ArrayList<>();
            while (parser.nextToken() != null) {
                documents.add(reader.readDocument());
            }
            documents.removeIf(JsonNode::isNull);
            return documents;
        }
    }

    private JsonNode readDocument() throws IOException {
        JsonNode tree = readValue(0);
        Optional<String> problem = new JsonTreeLimits().check(tree);
        if (problem.isPresent()) {
            throw parseError(problem.get());
        }
        return tree;
    }

    private JsonNode readValue(int depth) throws IOException {
        if (++valueCount > JsonTreeLimits.MAX_VALUES) {
            throw parseError("has more than " + JsonTreeLimits.MAX_VALUES + " values");
        }
        if (depth > JsonTreeLimits.MAX_DEPTH) {
            throw parseError("has more than " + JsonTreeLimits.MAX_DEPTH + " levels of nesting");
        }
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw parseError(
                    "has a YAML alias; write the value out, or use kubectl, which expands aliases");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(depth);
            case START_ARRAY -> readArray(depth);
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> readNumber();
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            case null, default -> throw parseError("has a value that JSON cannot express");
        };
    }

    private JsonNode readObject(int depth) throws IOException {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            JsonStreamContext context = parser.getParsingContext();
            parser.nextToken();
            if (object.has(name)) {
                onDuplicate(context);
            }
            object.set(name, readValue(depth + 1));
        }
        return object;
    }

    private void onDuplicate(JsonStreamContext context) throws JsonParseException {
        String byLine =
                "line %d: key \"%s\" already set in map"
                        .formatted(
                                parser.currentTokenLocation().getLineNr(),
                                MessageText.abbreviate(context.getCurrentName()));
        if (duplicates == null || duplicates.size() == SchemaValidator.MAX_PROBLEMS) {
            throw new JsonParseException(parser, byLine);
        }
        String path = "";
        for (JsonStreamContext level = context; !level.inRoot(); level = level.getParent()) {
            path =
                    (level.inArray()
                                    ? "[" + level.getCurrentIndex() + "]"
                                    : "." + level.getCurrentName())
                            + path;
        }
        String byPath =
                "duplicate field \"" + MessageText.abbreviate(path.replaceFirst("^\\.", "")) + "\"";
        duplicates.add(parser instanceof YAMLParser ? byLine : byPath);
    }

    private JsonNode readArray(int depth) throws IOException {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(readValue(depth + 1));
        }
        return array;
    }

    private JsonNode readNumber() throws IOException {
        if (parser.getTextLength() > MAX_NUMBER_LENGTH) {
            throw parseError("has a number of more than " + MAX_NUMBER_LENGTH + " characters");
        }
        if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT) {
            return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    ? NODES.numberNode(parser.getBigIntegerValue())
                    : integerNode(parser.getLongValue());
        }
        double value = parser.getDoubleValue();
        return value == Math.rint(value) && Math.abs(value) < 0x1p63
                ? integerNode((long) value)
                : NODES.numberNode(value);
    }

    private static JsonNode integerNode(long value) {
        return value == (int) value ? NODES.numberNode((int) value) : NODES.numberNode(value);
    }

    private JsonParseException parseError(String problem) {
        return new JsonParseException(parser, "the document " + problem);
    }
}
