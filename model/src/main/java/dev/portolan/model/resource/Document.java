package dev.portolan.model.resource;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.patch.JsonEquality;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The content of a Kubernetes-style object as an immutable JSON object. Thread-safe.
 *
 * <p>The nodes that accessors return are shared and must not be modified; {@link #edit} makes a
 * modified copy. A document is backed either by a tree or by bytes that are parsed on demand (see
 * {@link #packed}). Both forms behave identically.
 */
public abstract sealed class Document permits TreeDocument, PackedDocument {
    /**
     * The overhead of a tree node, its map entry and its string headers, in addition to {@link
     * #weight}.
     */
    static final int TREE_BYTES_PER_VALUE = 80;

    /**
     * The map or list of an object or array, with its table, beyond {@link #TREE_BYTES_PER_VALUE}.
     */
    static final int TREE_BYTES_PER_CONTAINER = 112;

    /** The cached last result of {@link #decodeCached}; volatile for safe publication. */
    private volatile @Nullable WeakReference<Object> decodedCache;

    /** Returns a document backed by a deep copy of {@code node}. */
    public static Document copyOf(ObjectNode node) {
        return new TreeDocument(node.deepCopy());
    }

    /** Wraps {@code node} without copying it. The caller must not use the node afterwards. */
    @JsonCreator
    public static Document wrap(ObjectNode node) {
        return new TreeDocument(node);
    }

    /** Returns an empty JSON object. */
    public static Document empty() {
        return new TreeDocument(Json.mapper().createObjectNode());
    }

    /**
     * Parses one JSON object.
     *
     * @throws DocumentException if the bytes are not exactly one JSON object
     */
    public static Document parse(byte[] json) {
        return new TreeDocument(Json.readObject(json));
    }

    /** Parses one JSON object from text, like {@link #parse(byte[])}. */
    public static Document parse(String json) {
        return parse(json.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Wraps the output of {@link #toBytes} without building a tree. Use {@link #parse} for external
     * input, because this method does not fully validate the JSON.
     *
     * @param json compact JSON, which is not copied and must not be modified afterwards
     * @throws DocumentException if the JSON structure is corrupt
     */
    public static Document packed(byte[] json) {
        return new PackedDocument(json);
    }

    /** Returns the same content as bytes, for a document that is kept long and read rarely. */
    public Document pack() {
        return new PackedDocument(toBytes(), root());
    }

    /** Returns the root node, which must not be modified. */
    @JsonValue
    public JsonNode node() {
        return root();
    }

    abstract ObjectNode root();

    /** Returns the value at a path of field names, or a missing node. */
    public JsonNode at(String... path) {
        JsonNode node = root();
        for (String field : path) {
            node = node.path(field);
        }
        return node;
    }

    /** Returns the scalar at a path as text, or an empty string if there is none. */
    public String text(String... path) {
        JsonNode node = at(path);
        return node.isValueNode() && !node.isNull() ? node.asText() : "";
    }

    /** Returns the scalar at a path as text, if there is one. */
    public Optional<String> optionalText(String... path) {
        JsonNode node = at(path);
        return node.isValueNode() && !node.isNull() ? Optional.of(node.asText()) : Optional.empty();
    }

    /**
     * Returns the string map at a path, such as the labels, in unspecified order; empty if there is
     * none.
     */
    public Map<String, String> textMap(String... path) {
        JsonNode node = at(path);
        Map<String, String> entries = new LinkedHashMap<>();
        node.properties()
                .forEach(entry -> {
                    if (!entry.getValue().isNull()) {
                        entries.put(entry.getKey(), entry.getValue().asText());
                    }
                });
        return ImmutableCopy.of(entries);
    }

    /** Returns the elements of the array at a path; empty if the path is missing. */
    public List<JsonNode> items(String... path) {
        List<JsonNode> items = new ArrayList<>();
        at(path).forEach(items::add);
        return List.copyOf(items);
    }

    public String apiVersion() {
        return text("apiVersion");
    }

    public String kind() {
        return text("kind");
    }

    public String name() {
        return text("metadata", "name");
    }

    public Namespace namespace() {
        return Namespace.of(text("metadata", "namespace"));
    }

    public String uid() {
        return text("metadata", "uid");
    }

    /** Returns {@code metadata.creationTimestamp}, if it is set. */
    public Optional<Instant> createdAt() {
        String text = text("metadata", "creationTimestamp");
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            throw new DocumentException(
                    "metadata.creationTimestamp", "is not a valid timestamp: " + text);
        }
    }

    public Map<String, String> labels() {
        return textMap("metadata", "labels");
    }

    public Map<String, String> annotations() {
        return textMap("metadata", "annotations");
    }

    /** Returns true if the path has a value other than null. */
    public boolean has(String... path) {
        JsonNode node = at(path);
        return !(node instanceof MissingNode) && !node.isNull();
    }

    /** Returns a new document made by applying {@code change} to a deep copy of the content. */
    public Document edit(Consumer<ObjectNode> change) {
        ObjectNode copy = mutableCopy();
        change.accept(copy);
        return new TreeDocument(copy);
    }

    /** Returns a deep copy of the content that the caller may modify. */
    public abstract ObjectNode mutableCopy();

    /**
     * Decodes the value at a path into a model type.
     *
     * @throws DocumentException if it is not a valid {@code type}; the field path starts at the
     *     document's root
     */
    public <T> T read(Class<T> type, String... path) {
        try {
            return Json.read(at(path), type);
        } catch (DocumentException e) {
            throw e.withPathPrefix(String.join(".", path));
        }
    }

    /**
     * Decodes the whole document and caches the result in a weak reference, so that the many
     * readers of one stored object share it.
     *
     * @param reader a deterministic decoder that returns a thread-safe value
     */
    public <T> T decodeCached(Class<T> type, Function<Document, T> reader) {
        WeakReference<Object> cached = decodedCache;
        Object value = cached == null ? null : cached.get();
        if (type.isInstance(value)) {
            return type.cast(value);
        }
        T decoded = reader.apply(this);
        decodedCache = new WeakReference<>(decoded);
        return decoded;
    }

    /** Returns compact UTF-8 JSON, with the fields in their stored order. */
    public abstract byte[] toBytes();

    /**
     * Returns the approximate size in bytes: the length of all keys and strings, plus a constant
     * for each value. It depends only on the JSON, so it is the same on every machine and in both
     * forms.
     */
    public abstract long weight();

    /**
     * Returns the larger of {@link #weight} and the length of {@link #toBytes}. Limits use this,
     * because escapes and long numbers take many times their weight. Replicas agree on it, since
     * log and snapshots carry the same bytes.
     */
    public abstract long memoryBytes();

    /** Returns the approximate memory of the document as a parsed tree, without parsing it. */
    public long treeBytes() {
        return weight() + treeOverheadBytes();
    }

    abstract int treeOverheadBytes();

    /**
     * Returns true if both documents have the same content. Unlike {@link #equals}, it compares
     * numbers by value, so 1 equals 1.0.
     */
    public boolean isSameJson(Document other) {
        return equals(other) || JsonEquality.equal(root(), other.root());
    }

    /** Returns true if the documents differ at most in their {@code status}. */
    public boolean equalsIgnoringStatus(Document other) {
        return equals(other) || fieldsWithoutStatus().equals(other.fieldsWithoutStatus());
    }

    private Map<String, JsonNode> fieldsWithoutStatus() {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        root().forEachEntry(fields::put);
        fields.remove("status");
        return fields;
    }

    /** Returns the JSON of {@link #toBytes()} as a string. */
    public String toJson() {
        return new String(toBytes(), StandardCharsets.UTF_8);
    }

    /**
     * Compares the content, ignoring field order. An integer never equals a floating-point number.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Document document && root().equals(document.root()));
    }

    @Override
    public int hashCode() {
        return root().hashCode();
    }

    /**
     * Returns the JSON for logs and messages, or only the name if the object is a Secret. Use
     * {@link #toJson()} to serialize.
     */
    @Override
    public String toString() {
        return kind().equals("Secret") || kind().equals("FederatedSecret")
                ? kind() + " " + namespace() + "/" + name() + ", values not shown"
                : root().toString();
    }
}
