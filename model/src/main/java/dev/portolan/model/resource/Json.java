package dev.portolan.model.resource;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The shared Jackson codec that converts between model records and JSON. As in Kubernetes, a
 * string, list, set or map that is absent or null is read as empty. A component that must tell
 * absent from empty has {@code @JsonSetter(nulls = Nulls.SET)}. Thread-safe.
 */
public final class Json {
    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            // A shared buffer pool: virtual threads are too numerous and
                            // short-lived for thread-local buffers.
                            new RenewingJsonFactory(
                                    new JsonFactoryBuilder()
                                            .recyclerPool(JsonRecyclerPools.sharedBoundedPool())
                                            // Estimates of a tree's size assume UTF-8 (RFC 8259).
                                            .disable(JsonFactory.Feature.CHARSET_DETECTION)))
                    .withConfigOverride(String.class, Json::readAbsentAsEmpty)
                    .withConfigOverride(List.class, Json::readAbsentAsEmpty)
                    .withConfigOverride(Set.class, Json::readAbsentAsEmpty)
                    .withConfigOverride(Map.class, Json::readAbsentAsEmpty)
                    .addModule(new Jdk8Module())
                    .addModule(new JavaTimeModule())
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .defaultPropertyInclusion(
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_EMPTY, JsonInclude.Include.ALWAYS))
                    .build();

    private Json() {}

    private static void readAbsentAsEmpty(MutableConfigOverride type) {
        type.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
    }

    /** Returns the shared mapper, which must not be reconfigured. */
    public static JsonMapper mapper() {
        return MAPPER;
    }

    /** Returns a new Kubernetes object that has only its type. */
    public static ObjectNode object(String apiVersion, String kind) {
        return mapper().createObjectNode().put("apiVersion", apiVersion).put("kind", kind);
    }

    /** Encodes a value as a document. */
    public static Document document(Object value) {
        return Document.wrap(tree(value));
    }

    /** Encodes a value as a new tree that the caller may modify. */
    public static ObjectNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Encodes a list as a new array node that the caller may modify. */
    public static JsonNode array(List<?> values) {
        return MAPPER.valueToTree(values);
    }

    /**
     * Decodes a tree. A missing node is treated as an empty object.
     *
     * @throws DocumentException if a field is invalid
     */
    public static <T> T read(JsonNode node, Class<T> type) {
        return read(
                type,
                () ->
                        MAPPER.treeToValue(
                                node.isMissingNode() ? MAPPER.createObjectNode() : node, type));
    }

    /** Decodes UTF-8 JSON, like {@link #read(JsonNode, Class)}. */
    static <T> T read(byte[] json, Class<T> type) {
        return read(type, () -> MAPPER.readValue(json, type));
    }

    /** A Jackson call whose exceptions are translated to {@link DocumentException}. */
    private interface Decoder<T> {
        @Nullable T read() throws IOException;
    }

    private static <T> T read(Class<T> type, Decoder<T> decoder) {
        try {
            T value = decoder.read();
            if (value == null) {
                throw new DocumentException("", "is null, not a " + type.getSimpleName());
            }
            return value;
        } catch (JsonMappingException e) {
            throw new DocumentException(fieldPath(e), problemMessage(e));
        } catch (JsonProcessingException e) {
            throw new DocumentException("", e.getOriginalMessage());
        } catch (IOException e) {
            throw new DocumentException("", String.valueOf(e.getMessage()));
        }
    }

    /** Parses exactly one JSON object, or throws {@link DocumentException}. */
    public static ObjectNode readObject(byte[] json) {
        try {
            JsonNode node = MAPPER.readTree(json);
            if (node instanceof ObjectNode object) {
                return object;
            }
            throw new DocumentException("", "is not a JSON object");
        } catch (JsonProcessingException e) {
            throw new DocumentException("", e.getOriginalMessage());
        } catch (IOException e) {
            throw new DocumentException("", String.valueOf(e.getMessage()));
        }
    }

    static byte[] write(JsonNode node) {
        try {
            return MAPPER.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize a JSON tree", e);
        }
    }

    private static String fieldPath(JsonMappingException e) {
        return e.getPath().stream()
                .map(step ->
                        step.getFieldName() != null
                                ? step.getFieldName()
                                : "[" + step.getIndex() + "]")
                .collect(Collectors.joining("."))
                .replace(".[", "[");
    }

    private static String problemMessage(JsonMappingException e) {
        Throwable cause = e.getCause();
        return cause instanceof IllegalArgumentException && cause.getMessage() != null
                ? cause.getMessage()
                : String.valueOf(e.getOriginalMessage());
    }
}
