package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The facts about a kind that placement and propagation take from its CustomResourceDefinition and
 * its {@link ResourceInterpreter}.
 *
 * @param name the name of the kind, such as {@code Proxy}
 * @param storageApiVersion the version in which objects are stored and propagated; empty if each
 *     keeps the version in which it was written
 * @param replicasPath the field names that lead to the replica count; empty if there is none
 * @param hasStatus whether the kind has the status subresource
 * @param takesInitContainers whether the schema has the interpreter's {@code initContainersPath}
 * @param interpreter present if objects of the kind are workloads
 */
public record CustomKind(
        ResourceType type,
        String name,
        Optional<String> storageApiVersion,
        boolean hasConversionWebhook,
        List<String> replicasPath,
        boolean hasStatus,
        boolean takesInitContainers,
        Optional<WorkloadInterpreter> interpreter) {
    public CustomKind {
        replicasPath = List.copyOf(replicasPath);
    }

    /** Returns the key of the CustomResourceDefinition that would define a type. */
    public static ResourceKey definitionKey(ResourceType type) {
        return ResourceKey.of(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, type.toString());
    }

    /** Returns true if the definition is that of a kind, in any version of its group. */
    public static boolean defines(Document definition, String apiVersion, String kind) {
        return definition.text("spec", "names", "kind").equals(kind)
                && definition.text("spec", "group").equals(ResourceType.groupOf(apiVersion));
    }

    /**
     * Reads a definition. Subresources are those of the storage version.
     *
     * @param objects looks up the kind's ResourceInterpreter
     */
    public static CustomKind of(
            Document definition, Function<ResourceKey, Optional<Document>> objects) {
        var type =
                new ResourceType(
                        definition.text("spec", "group"),
                        definition.text("spec", "names", "plural"));
        boolean hasWebhook = definition.text("spec", "conversion", "strategy").equals("Webhook");
        // Members get the stored form, so it must be in a version that they serve.
        JsonNode storage =
                definition.items("spec", "versions").stream()
                        .filter(version -> !hasWebhook || version.path("served").asBoolean())
                        .max(Comparator.comparing(version -> version.path("storage").asBoolean()))
                        .orElseGet(MissingNode::getInstance);
        String apiVersion = type.group() + "/" + storage.path("name").asText();
        JsonNode scale = storage.at("/subresources/scale");
        JsonNode schema = storage.at("/schema/openAPIV3Schema");
        Optional<WorkloadInterpreter> interpreter =
                objects.apply(ResourceInterpreter.key(type))
                        .map(source ->
                                WorkloadInterpreter.of(ResourceInterpreter.read(source), scale))
                        .map(found -> hasWebhook ? found.onlyFor(apiVersion, schema) : found);
        return new CustomKind(
                type,
                definition.text("spec", "names", "kind"),
                Optional.of(apiVersion).filter(_ -> storage.path("served").asBoolean()),
                hasWebhook,
                interpreter
                        .map(WorkloadInterpreter::replicasPath)
                        .orElseGet(() ->
                                WorkloadInterpreter.fields(
                                        scale.path("specReplicasPath").asText())),
                storage.path("subresources").has("status"),
                interpreter
                        .flatMap(WorkloadInterpreter::initContainersPath)
                        .filter(path -> WorkloadInterpreter.hasField(schema, path))
                        .isPresent(),
                interpreter);
    }

    /** Returns true if only the webhook can give an object the fields of the storage version. */
    public boolean needsConversion(Document object) {
        return hasConversionWebhook && !storageApiVersion.equals(Optional.of(object.apiVersion()));
    }
}
