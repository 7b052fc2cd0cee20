package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.NewerField;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields that newer members add to the built-in kinds. The ConfigMap {@link #KEY} has an entry
 * for each version of Kubernetes, such as {@code 1.35}. Its JSON maps the name of a definition to
 * the schemas of its new fields. Immutable.
 */
public final class NewerSchemas {
    public static final ResourceKey KEY =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, "newer-schemas");

    private static final Logger LOG = LoggerFactory.getLogger(NewerSchemas.class);
    private static final int MAX_DEPTH = 12;
    private static final int MAX_COPIED_SCHEMAS = 5000;

    /** The version of each new field, by definition and name. */
    private final Table<String, String, Integer> minors = HashBasedTable.create();

    private final KindRegistry kinds;

    /**
     * Extends the kinds. An entry that does not parse is logged and left out, so that it cannot
     * stop the API.
     */
    NewerSchemas(KindRegistry bundled, Map<String, String> entries) {
        ObjectNode definitions =
                entries.isEmpty() ? ResponseJson.newObject() : KubernetesSchemas.rawDefinitions();
        new TreeMap<>(entries)
                .forEach((version, json) -> {
                    try {
                        add(
                                definitions,
                                NewerField.minorOf(version)
                                        .orElseThrow(() ->
                                                new IllegalArgumentException(
                                                        "the key must be a version, such as 1.35")),
                                Document.parse(json).node());
                    } catch (DocumentException | IllegalArgumentException e) {
                        LOG.warn(
                                "event=newer-schema-ignored version={} reason=\"{}\"",
                                version,
                                e.getMessage());
                    }
                });
        Function<String, Schema> resolver = SchemaReader.cachingResolver(definitions);
        kinds =
                minors.isEmpty()
                        ? bundled
                        : KindRegistry.of(
                                bundled.kinds().stream()
                                        .map(kind ->
                                                isExtensible(kind)
                                                        ? kind.withSchema(
                                                                resolver.apply(
                                                                        kind.definitionName()))
                                                        : kind)
                                        .toList());
    }

    private void add(ObjectNode definitions, int minor, JsonNode additions) {
        additions.forEach(fields -> fields.forEach(NewerSchemas::requireReadable));
        additions.forEachEntry((definition, fields) ->
                fields.forEachEntry((name, schema) -> {
                    if (definitions.path(definition).get("properties") instanceof ObjectNode known
                            && (!known.has(name) || minors.contains(definition, name))) {
                        known.set(name, schema);
                        minors.row(definition).putIfAbsent(name, minor);
                    }
                }));
    }

    private static void requireReadable(JsonNode schema) {
        if (schema.findValue("$ref") != null) {
            throw new IllegalArgumentException("a schema may not have $ref");
        }
        var _ = new SchemaReader(KubernetesSchemas::schema).read(schema);
    }

    /** A CustomResourceDefinition has handlers of its own, which know its fields. */
    private static boolean isExtensible(ServedKind kind) {
        return kind.origin() == ServedKind.Origin.BUILT_IN
                && !kind.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
    }

    KindRegistry kinds() {
        return kinds;
    }

    /**
     * Returns the field of an object that needs the newest Kubernetes. Its status stays in the
     * control cluster, and does not count.
     */
    Optional<NewerField> newestIn(ServedKind kind, JsonNode object) {
        return minors.isEmpty() || !isExtensible(kind)
                ? Optional.empty()
                : fieldsIn(kind.definitionName(), kind.schema(), object, "")
                        .max(Comparator.comparingInt(NewerField::minor));
    }

    private Stream<NewerField> fieldsIn(
            String definition, Schema schema, JsonNode value, String path) {
        return switch (schema.resolved()) {
            case Schema.ArraySchema list ->
                    value.valueStream()
                            .flatMap(item ->
                                    fieldsIn(nameOf(list.items()), list.items(), item, path));
            case Schema.ObjectSchema object ->
                    value.propertyStream()
                            .filter(field ->
                                    object.fields().containsKey(field.getKey())
                                            && !field.getKey().equals("status"))
                            .flatMap(field -> {
                                Integer minor = minors.get(definition, field.getKey());
                                Schema inner = object.field(field.getKey()).orElseThrow();
                                return minor == null
                                        ? fieldsIn(
                                                nameOf(inner),
                                                inner,
                                                field.getValue(),
                                                path + field.getKey() + ".")
                                        : Stream.of(new NewerField(minor, path + field.getKey()));
                            });
            default -> Stream.empty();
        };
    }

    private static String nameOf(Schema schema) {
        return schema instanceof Schema.Ref ref ? ref.name() : "";
    }

    /**
     * Compares a member's schemas with the bundled ones, and returns the JSON of an entry.
     *
     * @param documents returns the member's OpenAPI v3 document for a path such as {@code
     *     apis/apps/v1}; an empty one if it has none
     * @throws IllegalArgumentException if the new fields are too many, or their schemas are invalid
     */
    public static ObjectNode additions(Function<String, Document> documents) {
        ObjectNode additions = ResponseJson.newObject();
        var copied = new AtomicInteger();
        BuiltInKinds.all().stream()
                .filter(NewerSchemas::isExtensible)
                .collect(
                        Collectors.groupingBy(
                                kind ->
                                        OpenApiRenderer.groupVersionPath(
                                                kind.group(), kind.version()),
                                TreeMap::new,
                                Collectors.toList()))
                .forEach((path, kinds) -> {
                    var comparison =
                            new Comparison(
                                    documents.apply(path).at("components", "schemas"),
                                    additions,
                                    new HashSet<>(),
                                    copied);
                    kinds.forEach(comparison::compare);
                });
        additions.forEach(fields -> fields.forEach(NewerSchemas::requireReadable));
        return additions;
    }

    /** Walks our definitions and a member's side by side, because their names differ. */
    private record Comparison(
            JsonNode theirs, ObjectNode additions, Set<String> visited, AtomicInteger copied) {
        void compare(ServedKind kind) {
            theirs.valueStream()
                    .filter(definition ->
                            definition
                                    .path("x-kubernetes-group-version-kind")
                                    .valueStream()
                                    .anyMatch(type ->
                                            type.path("kind").asText().equals(kind.kind())
                                                    && type.path("group")
                                                            .asText()
                                                            .equals(kind.group())
                                                    && type.path("version")
                                                            .asText()
                                                            .equals(kind.version())))
                    .forEach(definition ->
                            compare(KubernetesSchemas.ref(kind.definitionName()), definition));
        }

        private void compare(Schema ours, JsonNode reference) {
            JsonNode other = resolve(reference);
            if (ours.resolved() instanceof Schema.ArraySchema list) {
                compare(list.items(), other.path("items"));
            } else if (ours instanceof Schema.Ref ref
                    && ref.resolved() instanceof Schema.ObjectSchema object
                    && visited.add(ref.name())) {
                other.path("properties")
                        .forEachEntry((name, field) ->
                                object.field(name)
                                        .ifPresentOrElse(
                                                known -> compare(known, field),
                                                () ->
                                                        additions
                                                                .withObjectProperty(ref.name())
                                                                .set(name, copy(field, 0))));
            }
        }

        /**
         * Returns a schema without references or defaults. What lies too deep accepts any value.
         */
        private ObjectNode copy(JsonNode reference, int depth) {
            if (copied.incrementAndGet() > MAX_COPIED_SCHEMAS) {
                throw new IllegalArgumentException(
                        "it has more than " + MAX_COPIED_SCHEMAS + " new fields");
            }
            ObjectNode copy =
                    ResponseJson.newObject()
                            .put(
                                    "description",
                                    MessageText.abbreviate(reference.path("description").asText()));
            JsonNode schema = depth < MAX_DEPTH ? resolve(reference) : MissingNode.getInstance();
            schema.forEachEntry((key, value) -> {
                if (key.equals("properties")) {
                    value.forEachEntry((name, field) ->
                            copy.withObjectProperty(key).set(name, copy(field, depth + 1)));
                } else if (key.equals("items") || key.equals("additionalProperties")) {
                    copy.set(key, copy(value, depth + 1));
                } else if (key.equals("type")
                        || key.equals("format")
                        || key.matches("x-kubernetes-(list|map|patch)-.*")) {
                    copy.set(key, value);
                }
            });
            return copy;
        }

        private JsonNode resolve(JsonNode schema) {
            String ref = schema.path("$ref").asText(schema.at("/allOf/0/$ref").asText());
            return ref.isEmpty() ? schema : theirs.path(ref.substring(ref.lastIndexOf('/') + 1));
        }
    }
}
