package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.cel.CelException;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the objects of one custom kind as workloads. Immutable and pure.
 *
 * <p>A method that evaluates an expression throws a {@link DocumentException} that names the
 * interpreter and the expression if it fails, exceeds its cost limit or returns the wrong type.
 *
 * @param replicasPath the field names that lead to the replica count; empty if an object is one
 *     replica
 * @param statusReplicasPath the field names that lead to the observed count, or empty
 * @param onlyVersion present if the versions of the kind have different fields
 */
public record WorkloadInterpreter(
        ResourceInterpreter source,
        List<String> replicasPath,
        List<String> statusReplicasPath,
        Optional<StorageVersion> onlyVersion) {
    /** The version whose fields the interpreter names. */
    public record StorageVersion(String apiVersion, boolean hasReplicasField) {}

    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");
    private static final int MAX_PARTS = 32;
    private static final long MAX_PART_AMOUNT = 1L << 49;
    private static final int MAX_PODS_PER_PART = 10_000;

    private static final Map<String, ResourceType> DEPENDENCY_TYPES =
            Map.of(
                    "ConfigMap", ResourceType.CONFIG_MAPS,
                    "Secret", ResourceType.SECRETS,
                    "PersistentVolumeClaim", ResourceType.VOLUME_CLAIMS,
                    "Service", ResourceType.SERVICES,
                    "ServiceAccount", ResourceType.SERVICE_ACCOUNTS);

    public WorkloadInterpreter {
        replicasPath = List.copyOf(replicasPath);
        statusReplicasPath = List.copyOf(statusReplicasPath);
    }

    /**
     * @param scale the kind's scale subresource, or a missing node
     */
    public static WorkloadInterpreter of(ResourceInterpreter source, JsonNode scale) {
        // The scale subresource of a kind with parts may count only one of them.
        String path =
                source.spec()
                        .replicasPath()
                        .orElse(
                                source.spec().parts().isEmpty()
                                        ? scale.path("specReplicasPath").asText()
                                        : "");
        return new WorkloadInterpreter(
                source,
                fields(path),
                fields(scale.path("statusReplicasPath").asText()),
                Optional.empty());
    }

    /** Returns an interpreter that refuses the templates of other versions. */
    WorkloadInterpreter onlyFor(String apiVersion, JsonNode schema) {
        return new WorkloadInterpreter(
                source,
                replicasPath,
                statusReplicasPath,
                Optional.of(new StorageVersion(apiVersion, hasField(schema, replicasPath))));
    }

    /** Returns true if a schema does not prune a field. */
    static boolean hasField(JsonNode schema, List<String> path) {
        JsonNode field = schema;
        for (String name : path) {
            if (field.path("properties").has(name)) {
                field = field.path("properties").path(name);
            } else if (!field.has("x-kubernetes-preserve-unknown-fields")) {
                field = field.path("additionalProperties");
            }
        }
        return !field.isMissingNode();
    }

    /**
     * A count that is looked up in the wrong field would be 1, and the other replicas would stop.
     */
    private void requireReadable(Document template) {
        onlyVersion.ifPresent(version -> {
            if (!version.apiVersion().equals(template.apiVersion())) {
                throw new DocumentException(
                        "apiVersion",
                        "the conversion webhook has not yet converted the object to "
                                + version.apiVersion());
            }
            if (!version.hasReplicasField()) {
                throw new DocumentException(
                        "",
                        "%s has no field .%s; correct replicasPath in ResourceInterpreter %s"
                                .formatted(
                                        version.apiVersion(),
                                        String.join(".", replicasPath),
                                        source.name()));
            }
        });
    }

    static List<String> fields(String path) {
        return Arrays.stream(path.split("\\.", -1)).filter(field -> !field.isEmpty()).toList();
    }

    /** Returns true if a member's share can be written into its copy. */
    public boolean isScalable() {
        return !replicasPath.isEmpty();
    }

    /** Returns the replica count of a template or a copy; a missing node if it has none. */
    public JsonNode replicas(Document object) {
        return isScalable()
                ? object.at(replicasPath.toArray(String[]::new))
                : MissingNode.getInstance();
    }

    /** Writes a member's share into the manifest of a scalable kind. */
    public void putReplicas(ObjectNode manifest, int replicas) {
        requireReadable(Document.wrap(manifest));
        putCount(manifest, replicasPath, replicas);
    }

    /** Writes a count at a path of field names, and creates the missing parents. */
    public static void putCount(ObjectNode manifest, List<String> path, int count) {
        ObjectNode parent = manifest;
        for (String field : path.subList(0, path.size() - 1)) {
            parent = parent.withObjectProperty(field);
        }
        parent.put(path.getLast(), count);
    }

    /**
     * Returns the pod template of one replica, or of its first part. It has no priority class,
     * because admission checks the right to use one only in the fields of built-in kinds.
     */
    public JsonNode podTemplate(Document template) {
        ObjectNode pods =
                evaluate(InterpreterExpression.POD_TEMPLATE, authored(template))
                        .or(() ->
                                partEntries(template).stream()
                                        .findFirst()
                                        .map(part -> part.path("template")))
                        .map(found -> (ObjectNode) found.deepCopy())
                        .orElseGet(Json.mapper()::createObjectNode);
        if (pods.get("spec") instanceof ObjectNode spec) {
            spec.remove("priorityClassName");
        }
        return pods;
    }

    /** Returns the requests of one replica, whose {@link #podTemplate} is given. */
    public ResourceVector request(Document template, JsonNode podSpec) {
        if (source.spec().parts().isPresent()) {
            // A replica without pods of its own still goes to one member.
            return parts(template).stream()
                    .map(part -> part.request().times(part.count()))
                    .reduce(ResourceVector::plus)
                    .orElse(ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO));
        }
        Optional<JsonNode> requests = evaluate(InterpreterExpression.REQUESTS, authored(template));
        if (requests.isEmpty()) {
            return PodRequest.of(podSpec);
        }
        ObjectNode spec = Json.mapper().createObjectNode();
        spec.putArray("containers")
                .addObject()
                .put("name", template.name())
                .putObject("resources")
                .set("requests", requests.get());
        try {
            return PodRequest.of(spec);
        } catch (DocumentException e) {
            throw failure(InterpreterExpression.REQUESTS, e.problem());
        }
    }

    /** Returns the pods of a replica that has several; none for any other. */
    public List<NodeConstraints.Part> parts(Document template) {
        List<NodeConstraints.Part> parts = new ArrayList<>();
        for (JsonNode part : partEntries(template)) {
            JsonNode spec = part.at("/template/spec");
            ResourceVector pod = PodRequest.of(spec);
            if (!pod.atMost(MAX_PART_AMOUNT / Math.max(1, part.path("count").asInt()))
                    .equals(pod)) {
                throw failure(
                        InterpreterExpression.PARTS,
                        "a part may request at most 512Ti of a resource");
            }
            if (part.path("count").asInt() > 0) {
                parts.add(
                        new NodeConstraints.Part(
                                part.path("count").asInt(),
                                pod,
                                NodeConstraints.of(
                                        spec, PodTraits.of(part.at("/template/metadata"), spec))));
            }
        }
        return parts;
    }

    /** Returns the result of the expression {@code parts}: maps with a count and a template. */
    public List<JsonNode> partEntries(Document template) {
        List<JsonNode> parts =
                evaluate(InterpreterExpression.PARTS, authored(template)).stream()
                        .flatMap(JsonNode::valueStream)
                        .toList();
        if (parts.size() > MAX_PARTS || !parts.stream().allMatch(WorkloadInterpreter::isPart)) {
            throw failure(
                    InterpreterExpression.PARTS,
                    "it may list %d parts, each with a template and a count from 0 to %d"
                            .formatted(MAX_PARTS, MAX_PODS_PER_PART));
        }
        return parts;
    }

    private static boolean isPart(JsonNode part) {
        JsonNode count = part.path("count");
        return part.path("template").isObject()
                && count.isIntegralNumber()
                && count.asLong() >= 0
                && count.asLong() <= MAX_PODS_PER_PART;
    }

    /**
     * Returns the StatefulSet that the operator creates for an object, with its name, claim
     * templates, replica count and {@link #podTemplate}; empty if no expression describes one.
     */
    public Optional<Document> statefulSet(Document template) {
        return evaluate(InterpreterExpression.STATEFUL_SET, authored(template))
                .map(found -> {
                    JsonNode claims = found.at("/spec/volumeClaimTemplates");
                    if (!claims.isArray()
                            || !Stream.concat(Stream.of(found), claims.valueStream())
                                    .map(named -> named.at("/metadata/name").asText())
                                    .allMatch(DNS_NAME.asMatchPredicate())) {
                        throw failure(
                                InterpreterExpression.STATEFUL_SET,
                                "it needs spec.volumeClaimTemplates, and a valid metadata.name for"
                                        + " itself and each of them");
                    }
                    ObjectNode set = Json.object("apps/v1", "StatefulSet");
                    set.putObject("metadata").put("name", found.at("/metadata/name").asText());
                    ObjectNode spec = found.path("spec").deepCopy();
                    spec.put("replicas", replicas(template).asInt(1))
                            .set("template", podTemplate(template));
                    return Document.wrap(set.set("spec", spec));
                });
    }

    /**
     * Returns the field names that lead to the init containers which the operator gives its pods.
     */
    public Optional<List<String>> initContainersPath() {
        return source.spec().initContainersPath().map(WorkloadInterpreter::fields);
    }

    /** Returns the setting of an object, if any, with which its pods could not be fenced. */
    public Optional<String> reasonNotToProtect(Document template) {
        return evaluate(InterpreterExpression.UNPROTECTABLE, authored(template))
                .map(reason -> MessageText.abbreviate(reason.asText()))
                .filter(reason -> !reason.isEmpty());
    }

    /** Returns true if the objects run to completion, so that a move would repeat their work. */
    public boolean runsOnce() {
        return source.spec().finished().isPresent();
    }

    /** Returns true if a member's copy has completed, or failed for good. */
    public boolean isFinished(Document copy) {
        return !copy.at("status").isEmpty()
                && evaluate(
                                InterpreterExpression.FINISHED,
                                Map.of(InterpreterExpression.OBJECT, copy.node()))
                        .filter(JsonNode::asBoolean)
                        .isPresent();
    }

    /** Returns the dependencies that the pod template does not name. An empty name is skipped. */
    public List<ResourceKey> dependencies(Document template) {
        List<ResourceKey> keys = new ArrayList<>();
        partEntries(template)
                .forEach(part ->
                        keys.addAll(
                                ObjectReferences.inPodSpec(
                                        part.at("/template/spec"), template.namespace())));
        for (JsonNode entry :
                evaluate(InterpreterExpression.DEPENDENCIES, authored(template))
                        .orElseGet(MissingNode::getInstance)) {
            ResourceType type = DEPENDENCY_TYPES.get(entry.path("kind").asText());
            if (type == null || !entry.path("name").isTextual()) {
                throw failure(
                        InterpreterExpression.DEPENDENCIES,
                        "each entry needs a name and a kind among "
                                + MessageText.list(new TreeSet<>(DEPENDENCY_TYPES.keySet())));
            }
            if (!entry.path("name").asText().isEmpty()) {
                keys.add(new ResourceKey(type, template.namespace(), entry.path("name").asText()));
            }
        }
        return keys;
    }

    /**
     * Returns the ready replicas of a member's copy; empty if no expression says, so that its pods
     * decide. A copy without a status has none.
     */
    public Optional<Integer> readyReplicas(Document copy) {
        ResourceInterpreter.Spec spec = source.spec();
        if (spec.readyReplicas().isEmpty() && spec.healthy().isEmpty()) {
            return Optional.empty();
        }
        Map<String, JsonNode> variables = Map.of(InterpreterExpression.OBJECT, copy.node());
        if (copy.at("status").isEmpty()
                || !evaluate(InterpreterExpression.HEALTHY, variables)
                        .map(JsonNode::asBoolean)
                        .orElse(true)) {
            return Optional.of(0);
        }
        JsonNode ready =
                evaluate(InterpreterExpression.READY_REPLICAS, variables)
                        .orElseGet(() -> replicas(copy));
        return Optional.of(Math.clamp(ready.asLong(1), 0, Integer.MAX_VALUE));
    }

    /** Returns the fields that the interpreter sets in the template's status, if any. */
    public Optional<ObjectNode> status(Document template, Collection<Document> copies) {
        ArrayNode list = Json.mapper().createArrayNode();
        copies.forEach(copy -> list.add(copy.node()));
        Map<String, JsonNode> variables = new HashMap<>(authored(template));
        variables.put(InterpreterExpression.COPIES, list);
        return evaluate(InterpreterExpression.STATUS, variables).map(ObjectNode.class::cast);
    }

    /**
     * Binds the fields of a template whose changes admission checks and the scheduler sees. An
     * expression over any other field could raise the requests unnoticed.
     */
    private Map<String, JsonNode> authored(Document template) {
        requireReadable(template);
        ObjectNode object = Json.object(template.apiVersion(), template.kind());
        ObjectNode metadata = object.putObject("metadata");
        for (String field : List.of("name", "namespace", "labels", "annotations")) {
            if (template.has("metadata", field)) {
                metadata.set(field, template.at("metadata", field));
            }
        }
        object.set("spec", template.has("spec") ? template.at("spec") : object.objectNode());
        return Map.of(InterpreterExpression.OBJECT, object);
    }

    private Optional<JsonNode> evaluate(
            InterpreterExpression expression, Map<String, JsonNode> variables) {
        try {
            return expression.evaluate(source.spec(), variables);
        } catch (CelException.NoSuchField e) {
            throw failure(expression, e.path() + " is not set");
        } catch (CelException e) {
            throw failure(expression, String.valueOf(e.getMessage()));
        }
    }

    private DocumentException failure(InterpreterExpression expression, String problem) {
        return new DocumentException(
                "",
                MessageText.abbreviate(
                        "%s of ResourceInterpreter %s failed: %s"
                                .formatted(expression.field(), source.name(), problem)));
    }
}
