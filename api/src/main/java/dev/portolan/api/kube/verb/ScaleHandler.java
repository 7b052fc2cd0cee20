package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The handler for the {@code scale} subresource, which exposes a replica count as an {@code
 * autoscaling/v1} Scale.
 */
final class ScaleHandler {
    /** The count that a change sees if a custom object has none, as in Kubernetes. */
    private static final int NO_REPLICAS = Integer.MIN_VALUE;

    private final OptimisticStore store;
    private final UpdateHandler updateHandler;

    ScaleHandler(OptimisticStore store, UpdateHandler updateHandler) {
        this.store = store;
        this.updateHandler = updateHandler;
    }

    ApiResponse.Buffered get(ResourceRequest request) {
        StoredObject object =
                store.readForAttempt(request.key(), 1)
                        .orElseThrow(() -> ApiErrors.notFound(request.key()));
        Document served = VersionConversion.served(request.kind(), object).render();
        if (request.kind().lacksReplicas(served)) {
            throw ApiErrors.badRequest(aboutReplicas(request, "does not exist"));
        }
        return ApiResponse.json(200, scaleOf(request, served));
    }

    private static String aboutReplicas(ResourceRequest request, String problem) {
        return "the spec replicas field \"%s\" %s"
                .formatted(request.kind().scale().orElseThrow().specReplicas(), problem);
    }

    /**
     * Updates the replica count.
     *
     * @param change a change of the Scale, not of its parent object
     */
    ApiResponse.Buffered update(ResourceRequest request, UnaryOperator<ObjectNode> change) {
        ServedKind.ScalePaths paths = request.kind().scale().orElseThrow(ApiErrors::pathNotFound);
        UnaryOperator<ObjectNode> changeParent =
                current -> {
                    JsonNode scale = change.apply(scaleOf(request, Document.copyOf(current)));
                    setReplicas(request, current, scale);
                    String expectedVersion =
                            scale.path("metadata").path("resourceVersion").asText();
                    current.withObject("/metadata").put("resourceVersion", expectedVersion);
                    return current;
                };
        WriteResult result =
                updateHandler.updateWithRetry(
                        request, new ObjectMutation(changeParent, _ -> namedReplicas(paths)));
        return ApiResponse.json(
                        200,
                        scaleOf(
                                request,
                                VersionConversion.served(request.kind(), result.object()).render()))
                .withWarnings(result.warnings());
    }

    private static ObjectNode namedReplicas(ServedKind.ScalePaths paths) {
        ObjectNode named = ResponseJson.newObject();
        putAtPath(named, splitPath(paths.specReplicas()), 0);
        return named;
    }

    /** Handles a server-side apply of the Scale, as an apply of the replica count to its parent. */
    ApiResponse.Buffered apply(ResourceRequest request, ApplyHandler applyHandler) {
        ObjectNode scale = ApplyHandler.parseConfig(request);
        if (!scale.path("apiVersion").asText().equals("autoscaling/v1")
                || !scale.path("kind").asText().equals("Scale")) {
            throw ApiErrors.badRequest("the applied object must be a Scale of autoscaling/v1");
        }
        ObjectNode config = ResponseJson.newObject();
        config.set(
                "metadata",
                MetadataRules.objectField(scale, "metadata")
                        .retain("name", "namespace", "uid", "resourceVersion"));
        MetadataRules.reconcileWithPath(request, request.name(), config);
        if (scale.path("spec").hasNonNull("replicas")) {
            setReplicas(request, config, scale);
        }
        WriteResult result = applyHandler.applyWithRetry(request, config);
        return ApiResponse.json(
                        200,
                        scaleOf(
                                request,
                                VersionConversion.served(request.kind(), result.object()).render()))
                .withWarnings(result.warnings());
    }

    /** Completes the merged parent of an applied Scale. A count that nobody owns any more is 0. */
    static Document withReplicas(ResourceRequest request, Document before, Document merged) {
        String[] path = splitPath(request.kind().scale().orElseThrow().specReplicas());
        if (!merged.has(path) && !before.has(path)) {
            throw ApiErrors.badRequest(aboutReplicas(request, "cannot be empty"));
        }
        return merged.has(path) ? merged : merged.edit(root -> putAtPath(root, path, 0));
    }

    /** Handles a {@code PUT} of the Scale. */
    ApiResponse.Buffered replace(ResourceRequest request) {
        ObjectNode body = RequestBodyParser.parseObject(request.request());
        return update(request, current -> body);
    }

    private static int parseReplicas(ResourceRequest request, JsonNode replicas) {
        if (replicas.isMissingNode() || replicas.isNull()) {
            return 0;
        }
        if (replicas.intValue() == NO_REPLICAS) {
            throw ApiErrors.badRequest(aboutReplicas(request, "cannot be empty"));
        }
        if (!replicas.isInt() || replicas.intValue() < 0) {
            throw invalid(request, replicas + ": must be a non-negative integer");
        }
        return replicas.intValue();
    }

    private static ApiException invalid(ResourceRequest request, String message) {
        return ApiErrors.invalid(
                "autoscaling",
                "Scale",
                request.name(),
                List.of(StatusCause.invalid("spec.replicas", message)));
    }

    /** Writes the replica count of a Scale into its parent. */
    static void setReplicas(ResourceRequest request, ObjectNode parent, JsonNode scale) {
        putAtPath(
                parent,
                splitPath(request.kind().scale().orElseThrow().specReplicas()),
                parseReplicas(request, scale.path("spec").path("replicas")));
    }

    static ObjectNode scaleOf(ResourceRequest request, Document object) {
        ServedKind.ScalePaths paths = request.kind().scale().orElseThrow(ApiErrors::pathNotFound);
        ObjectNode scale = ResponseJson.newTypedObject("autoscaling/v1", "Scale");
        ObjectNode metadata = (ObjectNode) scale.get("metadata");
        for (String field :
                List.of("name", "namespace", "uid", "resourceVersion", "creationTimestamp")) {
            object.optionalText("metadata", field).ifPresent(value -> metadata.put(field, value));
        }
        int replicas =
                request.kind().lacksReplicas(object) ? NO_REPLICAS : paths.desiredReplicas(object);
        ObjectNode spec = scale.putObject("spec");
        if (replicas != 0) {
            spec.put("replicas", replicas);
        }
        ObjectNode status = scale.putObject("status");
        status.put("replicas", object.at(splitPath(paths.statusReplicas())).asInt(0));
        if (!paths.labelSelector().isEmpty()) {
            ResponseJson.putUnlessEmpty(
                    status, "selector", selectorText(object.at(splitPath(paths.labelSelector()))));
        }
        return scale;
    }

    /** Formats a label selector in the syntax of {@code kubectl -l}. */
    private static String selectorText(JsonNode selector) {
        if (selector.isTextual()) {
            return selector.asText();
        }
        Stream<String> labels =
                selector.path("matchLabels").properties().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue().asText());
        Stream<String> expressions =
                selector.path("matchExpressions").valueStream().map(ScaleHandler::expressionText);
        return Stream.concat(labels, expressions).collect(Collectors.joining(","));
    }

    private static String expressionText(JsonNode expression) {
        String key = expression.path("key").asText();
        String values = String.join(",", ObjectFields.strings(expression.path("values")));
        return switch (expression.path("operator").asText()) {
            case "In" -> key + " in (" + values + ")";
            case "NotIn" -> key + " notin (" + values + ")";
            case "DoesNotExist" -> "!" + key;
            default -> key;
        };
    }

    private static String[] splitPath(String dotted) {
        return Arrays.stream(dotted.split("\\."))
                .filter(segment -> !segment.isEmpty())
                .toArray(String[]::new);
    }

    private static void putAtPath(ObjectNode root, String[] path, int value) {
        ObjectNode parent = root;
        for (int i = 0; i < path.length - 1; i++) {
            parent =
                    parent.path(path[i]) instanceof ObjectNode child
                            ? child
                            : parent.putObject(path[i]);
        }
        parent.put(path[path.length - 1], value);
    }
}
