package dev.portolan.scheduler.loop.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.DefaultServiceAccount;
import dev.portolan.model.workload.DeviceRequest;
import dev.portolan.model.workload.NewerField;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.ObjectReferences;
import dev.portolan.model.workload.PodTraits;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.model.workload.VolumeRequirement;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadGang;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Parses a manifest into a {@link Workload}: its replicas, resource requests, volumes, priority and
 * dependencies. Pure.
 *
 * @param services lists the Services of a namespace
 * @param objects looks up a referenced object
 * @param priorityClasses lists the PriorityClasses of the control cluster
 * @param customKinds looks up the kind of an object, if a CustomResourceDefinition defines it
 */
public record WorkloadReader(
        Function<Namespace, Collection<Document>> services,
        Function<ResourceKey, Optional<Document>> objects,
        Supplier<Collection<Document>> priorityClasses,
        Function<Document, Optional<CustomKind>> customKinds) {

    /** Returns a reader that does not look at the other objects of the namespace. */
    public WorkloadReader manifestOnly() {
        return new WorkloadReader(
                _ -> List.of(), _ -> Optional.empty(), priorityClasses, customKinds);
    }

    /** Returns a reader that does not scan the Services of the namespace. */
    WorkloadReader withoutServices() {
        return new WorkloadReader(_ -> List.of(), objects, priorityClasses, customKinds);
    }

    /**
     * Returns true if a workload may depend on an object that its pod spec does not name: a Service
     * that selects or governs its pods, or the default ServiceAccount.
     */
    public static boolean mayUseImplicitly(Document workload, StoredObject object) {
        ResourceKey key = object.key();
        if (key.type().equals(ResourceType.SERVICES)) {
            // The pod labels of a custom kind are known only after evaluating an expression.
            return !PodTemplate.existsIn(workload)
                    || key.name().equals(workload.text("spec", "serviceName"))
                    || selects(object.content(), PodTemplate.of(workload).labels());
        }
        return key.equals(DefaultServiceAccount.keyIn(key.namespace()));
    }

    /**
     * Parses a manifest. An object without pods gets zero replicas and no requests.
     *
     * @throws DocumentException if a field is invalid or exceeds a limit
     */
    public Workload read(Document object) {
        Optional<CustomKind> customKind = customKind(object);
        Optional<WorkloadInterpreter> interpreter = customKind.flatMap(CustomKind::interpreter);
        boolean hasPods = PodTemplate.existsIn(object) || interpreter.isPresent();
        PodTemplate pods = pods(object, interpreter);
        WorkloadLimits.checkSelectorSizes(object, pods);
        interpreter.stream()
                .flatMap(custom -> custom.partEntries(object).stream())
                .map(part ->
                        new PodTemplate(part.at("/template/metadata"), part.at("/template/spec")))
                .forEach(part -> WorkloadLimits.checkSelectorSizes(object, part));
        List<Document> ownServices = hasPods ? selectingServices(object, pods) : List.of();
        SortedSet<ResourceKey> references =
                ObjectReferences.of(
                        object,
                        hasPods ? Optional.of(pods.spec()) : Optional.empty(),
                        interpreter.map(custom -> custom.dependencies(object)).orElse(List.of()),
                        objects);
        List<NodeConstraints.Part> parts =
                interpreter.map(custom -> custom.parts(object)).orElse(List.of());
        PodTraits traits = traits(object, pods, interpreter);
        Document claimOwner =
                interpreter.flatMap(custom -> custom.statefulSet(object)).orElse(object);
        var workload =
                new Workload(
                        WorkloadRef.of(object),
                        object.labels(),
                        hasPods
                                ? replicas(
                                        interpreter
                                                .map(custom -> custom.replicas(object))
                                                .orElseGet(() -> builtInReplicas(object)))
                                : 0,
                        StatefulSetOrdinals.start(claimOwner),
                        WorkloadRef.of(object).isStatefulSet()
                                ? StatefulSetOrdinals.partition(object)
                                : 0,
                        interpreter
                                .map(custom -> custom.request(object, pods.spec()))
                                .orElseGet(() -> hasPods ? pods.request() : ResourceVector.ZERO),
                        parts.isEmpty()
                                ? NodeConstraints.of(pods.spec(), traits)
                                : NodeConstraints.NONE.withParts(parts),
                        traits,
                        // A stored definition follows its objects, so no member has to serve them
                        // yet.
                        customKind.isPresent() ? Set.of() : apisOf(object),
                        hasPods ? volumes(claimOwner, references) : List.of(),
                        ServiceRef.calledBy(object),
                        ownServices.stream()
                                .map(service -> new ServiceRef(service.namespace(), service.name()))
                                .sorted()
                                .toList(),
                        PropagationAnnotations.bringsDependencies(object)
                                ? dependencies(references, ownServices)
                                : List.of(),
                        hasPods ? priority(pods.priorityClass()) : Priority.NORMAL,
                        hasPods ? gang(object.annotations()) : Optional.empty(),
                        Map.of());
        return WorkloadLimits.checkCounts(workload);
    }

    /** If an interpreter computes the requests, no one template tells what a member adds. */
    private PodTraits traits(
            Document object, PodTemplate pods, Optional<WorkloadInterpreter> interpreter) {
        boolean isComputed =
                interpreter
                        .map(custom -> custom.source().spec())
                        .filter(spec -> spec.parts().isPresent() || spec.requests().isPresent())
                        .isPresent();
        PodTraits traits =
                isComputed
                        ? PodTraits.NONE
                        : PodTraits.of(pods.metadata(), pods.spec())
                                .withDevices(
                                        DeviceRequest.of(pods.spec(), object.namespace(), objects));
        return traits.withRunsOnce(interpreter.filter(WorkloadInterpreter::runsOnce).isPresent());
    }

    /**
     * Returns the pod template of a built-in or custom workload, or an empty template.
     *
     * @throws DocumentException if the interpreter's expression fails
     */
    public PodTemplate pods(Document object) {
        return pods(object, customKind(object).flatMap(CustomKind::interpreter));
    }

    private static PodTemplate pods(Document object, Optional<WorkloadInterpreter> interpreter) {
        return interpreter
                .map(custom -> custom.podTemplate(object))
                .map(template -> new PodTemplate(template.path("metadata"), template.path("spec")))
                .orElseGet(() -> PodTemplate.of(object));
    }

    /** The group of every CustomResourceDefinition has a dot, so most objects need no lookup. */
    public Optional<CustomKind> customKind(Document object) {
        return ResourceType.groupOf(object.apiVersion()).contains(".")
                ? customKinds.apply(object)
                : Optional.empty();
    }

    private static Optional<WorkloadGang> gang(Map<String, String> annotations) {
        String name = annotations.getOrDefault(WorkloadGang.NAME_ANNOTATION, "");
        String size = annotations.getOrDefault(WorkloadGang.SIZE_ANNOTATION, "0");
        if (name.isEmpty()) {
            return Optional.empty();
        }
        if (!size.matches("\\d{1,4}")) {
            throw new DocumentException(
                    "metadata.annotations[" + WorkloadGang.SIZE_ANNOTATION + "]",
                    "must be the number of workloads in the gang, not " + size);
        }
        return Optional.of(new WorkloadGang(name, Integer.parseInt(size)));
    }

    /**
     * Resolves a PriorityClass as Kubernetes does. A class that exists only in member clusters is
     * ignored.
     */
    public Priority priority(String className) {
        for (Document priorityClass : priorityClasses.get()) {
            if (className.isEmpty()
                    ? priorityClass.at("globalDefault").asBoolean()
                    : priorityClass.name().equals(className)) {
                return new Priority(
                        priorityClass.at("value").asInt(),
                        !priorityClass.text("preemptionPolicy").equals("Never"));
            }
        }
        return Priority.builtIn(className);
    }

    /**
     * Returns the field with the number of pods to schedule. A DaemonSet or a Pod has no replica
     * count, so it reads a field that does not exist and gets the default.
     */
    private static JsonNode builtInReplicas(Document object) {
        return switch (object.kind()) {
            case "Job" -> parallelism(object.at("spec"));
            case "CronJob" -> parallelism(object.at("spec", "jobTemplate", "spec"));
            case "DaemonSet", "Pod" -> object.at("spec", "none");
            default -> object.at("spec", "replicas");
        };
    }

    private static int replicas(JsonNode count) {
        if (count.isMissingNode() || count.isNull()) {
            return 1;
        }
        if (!count.canConvertToInt() || count.asInt() < 0) {
            throw new DocumentException(
                    "spec.replicas", "must be a whole number of 0 or more, not " + count);
        }
        return count.asInt();
    }

    /** A Job never runs more pods at once than it has completions. */
    private static JsonNode parallelism(JsonNode job) {
        int completions = job.path("completions").asInt();
        return job.path(
                completions > 0 && completions < job.path("parallelism").asInt()
                        ? "completions"
                        : "parallelism");
    }

    private List<Document> selectingServices(Document object, PodTemplate pods) {
        Map<String, String> labels = pods.labels();
        String governingService = object.text("spec", "serviceName");
        return services.apply(object.namespace()).stream()
                .filter(service ->
                        selects(service, labels) || service.name().equals(governingService))
                .toList();
    }

    private static boolean selects(Document service, Map<String, String> labels) {
        // Runs for each pair of Service and workload, so it stops at the first difference and
        // copies nothing.
        boolean selects = false;
        for (Map.Entry<String, JsonNode> term : service.at("spec", "selector").properties()) {
            if (!term.getValue().isNull()) {
                if (!term.getValue().asText().equals(labels.get(term.getKey()))) {
                    return false;
                }
                selects = true;
            }
        }
        return selects;
    }

    private List<VolumeRequirement> volumes(Document object, SortedSet<ResourceKey> references) {
        List<VolumeRequirement> requirements = new ArrayList<>();
        for (JsonNode template : object.items("spec", "volumeClaimTemplates")) {
            String name =
                    template.path("metadata").path("name").asText()
                            + "-"
                            + object.name()
                            + "-"
                            + StatefulSetOrdinals.start(object);
            requirements.add(volumeRequirement(name, template));
        }
        references.stream()
                .filter(key -> key.type().equals(ResourceType.VOLUME_CLAIMS))
                .flatMap(key -> objects.apply(key).stream())
                .forEach(claim -> requirements.add(volumeRequirement(claim.name(), claim.node())));
        return requirements;
    }

    private static VolumeRequirement volumeRequirement(String name, JsonNode claim) {
        String size =
                claim.path("spec").path("resources").path("requests").path("storage").asText("0");
        try {
            return new VolumeRequirement(
                    name, VolumeRequirement.storageClass(claim).orElse(""), Bytes.parse(size));
        } catch (IllegalArgumentException e) {
            throw new DocumentException(
                    "claim " + name + ": storage", String.valueOf(e.getMessage()));
        }
    }

    private static List<ResourceKey> dependencies(
            SortedSet<ResourceKey> references, List<Document> ownServices) {
        SortedSet<ResourceKey> keys = new TreeSet<>(references);
        ownServices.forEach(service ->
                keys.add(
                        new ResourceKey(
                                ResourceType.SERVICES, service.namespace(), service.name())));
        return List.copyOf(keys);
    }

    private static Set<String> apisOf(Document object) {
        String kind = object.apiVersion() + "/" + object.kind();
        return NewerField.parse(object.text("metadata", "annotations", NewerField.ANNOTATION))
                .map(field -> Set.of(kind, field.toString()))
                .orElseGet(() -> Set.of(kind));
    }
}
