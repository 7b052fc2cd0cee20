package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.MapMaker;
import com.google.common.collect.Streams;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.schema.structural.Pruning;
import dev.portolan.api.schema.structural.StructuralSchema;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSyntax;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.StoredObject;

import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The conversion webhook of one revision of a definition. Thread-safe. Calls block, and throw an
 * {@link ApiException} with the code 500 if the webhook fails.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning/#webhook-request-and-response">Webhook
 *     request and response</a>
 */
public final class ConversionWebhook {
    /** Leaves the objects of one review room to grow within the limit of a response. */
    private static final long BATCH_BYTES = 512 * 1024;

    private final Document definition;
    private final Map<String, StructuralSchema> schemas;
    private final ConversionClient client;
    private final String reviewVersion;

    /**
     * The results that are still in use, by version and by the identity of the stored content.
     * Lists that are read slowly thus share one converted copy of each object.
     */
    private final Map<String, Map<Document, Document>> inUse = new ConcurrentHashMap<>();

    ConversionWebhook(
            Document definition, Map<String, StructuralSchema> schemas, ConversionClient client) {
        this.definition = definition;
        this.schemas = schemas;
        this.client = client;
        reviewVersion =
                "apiextensions.k8s.io/"
                        + definition
                                .items("spec", "conversion", "webhook", "conversionReviewVersions")
                                .stream()
                                .map(JsonNode::asText)
                                .filter(Set.of("v1", "v1beta1")::contains)
                                .findFirst()
                                .orElse("v1");
    }

    /** Returns an object in a version, pruned but without its defaults. */
    public Document convert(Document object, String apiVersion) {
        return object.apiVersion().equals(apiVersion)
                ? object
                : call(List.of(object), apiVersion).getFirst();
    }

    /**
     * Converts stored objects in few calls.
     *
     * @param prepare gives the form in which the webhook gets an object
     */
    List<StoredObject> convertAll(
            List<StoredObject> objects, String apiVersion, UnaryOperator<Document> prepare) {
        Map<Document, Document> shared =
                inUse.computeIfAbsent(
                        apiVersion, _ -> new MapMaker().weakKeys().weakValues().makeMap());
        var results = new IdentityHashMap<Document, Document>();
        Iterator<StoredObject> remaining = objects.iterator();
        while (remaining.hasNext()) {
            List<Document> batch = new ArrayList<>();
            for (long bytes = 0; bytes < BATCH_BYTES && remaining.hasNext(); ) {
                Document content = remaining.next().content();
                if (results.computeIfAbsent(content, shared::get) == null
                        && !content.apiVersion().equals(apiVersion)) {
                    batch.add(content);
                    bytes += content.weight();
                }
            }
            List<Document> answers =
                    batch.isEmpty()
                            ? List.of()
                            : call(batch.stream().map(prepare).toList(), apiVersion);
            Streams.forEachPair(
                    batch.stream(),
                    answers.stream(),
                    (content, answer) ->
                            results.put(
                                    content, shared.computeIfAbsent(content, _ -> answer.pack())));
        }
        return objects.stream()
                .map(object ->
                        new StoredObject(
                                object.key(),
                                object.created(),
                                object.revision(),
                                results.getOrDefault(object.content(), object.content())))
                .toList();
    }

    private List<Document> call(List<Document> objects, String apiVersion) {
        String uid = UUID.randomUUID().toString();
        ObjectNode review = Json.object(reviewVersion, "ConversionReview");
        review.putObject("request")
                .put("uid", uid)
                .put("desiredAPIVersion", apiVersion)
                .putArray("objects")
                .addAll(objects.stream().map(Document::node).toList());
        try {
            return client.send(
                    definition,
                    Document.wrap(review),
                    answer -> read(answer, uid, objects, apiVersion));
        } catch (IOException e) {
            throw failure(objects.getFirst(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(objects.getFirst(), "the call was cancelled");
        }
    }

    private List<Document> read(
            Document answer, String uid, List<Document> objects, String apiVersion)
            throws IOException {
        // Kubernetes does not check these fields in v1beta1, so old webhooks omit them.
        if (reviewVersion.endsWith("/v1")) {
            requireEqual("apiVersion", reviewVersion, answer.apiVersion());
            requireEqual("kind", "ConversionReview", answer.kind());
            requireEqual("response.uid", uid, answer.text("response", "uid"));
        }
        if (!answer.text("response", "result", "status").equals("Success")) {
            throw new IOException(
                    answer.optionalText("response", "result", "message")
                            .orElse("response.result.status is not Success"));
        }
        List<JsonNode> items = answer.items("response", "convertedObjects");
        requireEqual("the number of objects", objects.size(), items.size());
        List<Document> converted = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            converted.add(accept(objects.get(i), items.get(i), apiVersion));
        }
        return converted;
    }

    /** Of the metadata, a webhook may change only labels and annotations. */
    private Document accept(Document original, JsonNode answer, String apiVersion)
            throws IOException {
        requireEqual("an object's apiVersion", apiVersion, answer.path("apiVersion").asText());
        requireEqual("an object's kind", original.kind(), answer.path("kind").asText());
        for (String field : List.of("name", "namespace", "uid")) {
            requireEqual(
                    "metadata." + field,
                    original.text("metadata", field),
                    answer.path("metadata").path(field).asText(""));
        }
        ObjectNode converted = answer.deepCopy();
        converted.remove("metadata");
        if (original.at("metadata") instanceof ObjectNode metadata) {
            converted.set(
                    "metadata", metadata.deepCopy().without(List.of("labels", "annotations")));
        }
        for (String field : List.of("labels", "annotations")) {
            JsonNode entries = answer.path("metadata").path(field);
            if (entries.isObject() && entries.valueStream().allMatch(JsonNode::isTextual)) {
                converted.withObjectProperty("metadata").set(field, entries);
            } else if (answer.path("metadata").hasNonNull(field)) {
                throw new IOException(
                        "metadata." + field + " in the response is not a map of strings");
            }
            requireEqual(
                    "the portolan.dev part of metadata." + field,
                    controls(original.at("metadata", field)),
                    controls(entries));
        }
        for (Map.Entry<String, JsonNode> label : answer.at("/metadata/labels").properties()) {
            if (!label.getValue().equals(original.at("metadata", "labels", label.getKey()))
                    && !(LabelSyntax.isKey(label.getKey())
                            && LabelSyntax.isValue(label.getValue().asText()))) {
                throw new IOException("the label " + label + " in the response is invalid");
            }
        }
        requireValidAnnotations(
                original.at("metadata", "annotations"), answer.at("/metadata/annotations"));
        var _ = Pruning.prune(Objects.requireNonNull(schemas.get(apiVersion)), converted);
        return Document.wrap(converted);
    }

    private static void requireValidAnnotations(JsonNode before, JsonNode after)
            throws IOException {
        if (after.equals(before)) {
            return;
        }
        long bytes = 0;
        for (Map.Entry<String, JsonNode> annotation : after.properties()) {
            String key = annotation.getKey();
            if (!before.has(key) && !LabelSyntax.isKey(key.toLowerCase(Locale.ROOT))) {
                throw new IOException("the annotation " + key + " in the response is invalid");
            }
            bytes += key.length() + annotation.getValue().asText().length();
        }
        if (bytes > LabelSyntax.MAX_ANNOTATIONS_BYTES) {
            throw new IOException(
                    "the annotations in the response have more than %d bytes"
                            .formatted(LabelSyntax.MAX_ANNOTATIONS_BYTES));
        }
    }

    /** These entries can delete or keep an object, and some need a permission of their writer. */
    private static Set<Map.Entry<String, JsonNode>> controls(JsonNode entries) {
        return entries.propertyStream()
                .filter(entry -> entry.getKey().startsWith("portolan.dev/"))
                .collect(Collectors.toSet());
    }

    private static void requireEqual(String field, Object expected, Object actual)
            throws IOException {
        if (!expected.equals(actual)) {
            throw new IOException(
                    "%s in the response is \"%s\", not \"%s\"".formatted(field, actual, expected));
        }
    }

    private static ApiException failure(Document object, String reason) {
        return new ApiException(
                500,
                "InternalError",
                "conversion webhook for %s, Kind=%s failed: %s"
                        .formatted(
                                object.apiVersion(),
                                object.kind(),
                                MessageText.abbreviate(reason)));
    }
}
