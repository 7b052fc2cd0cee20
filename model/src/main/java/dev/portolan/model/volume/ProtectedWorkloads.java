package dev.portolan.model.volume;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the workloads that ProtectedApplications name. A custom workload is read as the StatefulSet
 * that its ResourceInterpreter describes, so all that follows knows only built-in kinds. Pure.
 *
 * @param definitions lists at least the CustomResourceDefinitions of an API group
 * @param objects looks up a stored object
 */
public record ProtectedWorkloads(
        Function<String, List<Document>> definitions,
        Function<ResourceKey, Optional<Document>> objects) {

    public static ProtectedWorkloads in(ResourceStore store) {
        return among(
                () -> store.listLocal(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, Namespace.NONE),
                store::localContent);
    }

    /** Returns a reader that leaves the large definitions of other API groups unparsed. */
    public static ProtectedWorkloads among(
            Supplier<List<StoredObject>> definitions,
            Function<ResourceKey, Optional<Document>> objects) {
        return new ProtectedWorkloads(
                group ->
                        definitions.get().stream()
                                .filter(found -> found.key().name().endsWith("." + group))
                                .map(StoredObject::content)
                                .toList(),
                objects);
    }

    public ResourceKey keyOf(ProtectedApplication application) {
        return application.workloadKey(definitions);
    }

    /** Returns the workload as it is stored. */
    public Optional<Document> templateOf(ProtectedApplication application) {
        return objects.apply(keyOf(application));
    }

    /** Returns the workload {@link #asBuiltIn}; empty if it is missing or cannot be protected. */
    public Optional<Document> find(ProtectedApplication application) {
        return templateOf(application)
                .flatMap(found -> ObjectFields.tryRead(found, _ -> asBuiltIn(application, found)));
    }

    /**
     * Returns a StatefulSet or Deployment with the pods and claims of a version of the workload.
     *
     * @throws DocumentException with the reason why it cannot be protected
     */
    public Document asBuiltIn(ProtectedApplication application, Document workload) {
        if (application.spec().workload().isBuiltIn()) {
            return workload;
        }
        WorkloadInterpreter interpreter = interpreterOf(application);
        Optional<String> reason = interpreter.reasonNotToProtect(workload);
        if (reason.isPresent()) {
            throw refusal(application, reason.get());
        }
        return interpreter.statefulSet(workload).orElseThrow();
    }

    /** Returns the reason why the stored workload cannot be protected, or any of its kind. */
    public Optional<String> refusalOf(ProtectedApplication application) {
        try {
            if (!application.spec().workload().isBuiltIn()) {
                var _ = interpreterOf(application);
                var _ = templateOf(application).map(found -> asBuiltIn(application, found));
            }
            return Optional.empty();
        } catch (DocumentException e) {
            return Optional.of(e.problem());
        }
    }

    /** Returns the replica count of a template or a copy. An unknown count is 1. */
    public int replicas(ProtectedApplication application, Document workload) {
        return application.spec().workload().isBuiltIn()
                ? workload.at("spec", "replicas").asInt(1)
                : kindOf(application)
                        .flatMap(CustomKind::interpreter)
                        .map(interpreter -> interpreter.replicas(workload).asInt(1))
                        .orElse(1);
    }

    private WorkloadInterpreter interpreterOf(ProtectedApplication application) {
        CustomKind kind =
                kindOf(application)
                        .orElseThrow(() ->
                                refusal(
                                        application,
                                        "name a StatefulSet, a Deployment or an object of a custom"
                                                + " kind"));
        WorkloadInterpreter interpreter =
                kind.interpreter()
                        .filter(found -> found.initContainersPath().isPresent())
                        .orElseThrow(() ->
                                refusal(
                                        application,
                                        "its pods cannot be fenced without a ResourceInterpreter %s that sets initContainersPath and statefulSet"
                                                .formatted(kind.type())));
        if (!interpreter.isScalable() || interpreter.runsOnce()) {
            throw refusal(
                    application,
                    "ResourceInterpreter %s must give a replica count, and not set finished"
                            .formatted(kind.type()));
        }
        if (!kind.takesInitContainers()) {
            throw refusal(
                    application,
                    "its pods cannot be fenced, because its schema lacks the initContainersPath of"
                            + " ResourceInterpreter "
                            + kind.type());
        }
        return interpreter;
    }

    private Optional<CustomKind> kindOf(ProtectedApplication application) {
        return objects.apply(CustomKind.definitionKey(keyOf(application).type()))
                .filter(definition ->
                        definition
                                .text("spec", "names", "kind")
                                .equals(application.spec().workload().kind()))
                .map(definition -> CustomKind.of(definition, objects));
    }

    private static DocumentException refusal(ProtectedApplication application, String reason) {
        return new DocumentException(
                "spec", application.workloadRef() + " cannot be protected: " + reason);
    }
}
