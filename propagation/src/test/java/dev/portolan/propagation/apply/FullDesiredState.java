package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The oracle of {@link DesiredObjectFactory} and its indexes: it merges all Placements in one pass.
 */
public record FullDesiredState(
        Map<ResourceKey, DesiredObject> byKey,
        Predicate<ResourceKey> templateExists,
        Map<Namespace, StoredObject> namespaces,
        Map<ResourceType, StoredObject> definitions,
        NamespaceHolds holds) {
    public FullDesiredState {
        byKey = ImmutableCopy.of(byKey);
        namespaces = Map.copyOf(namespaces);
        definitions = Map.copyOf(definitions);
    }

    public FullDesiredState withObjects(Map<ResourceKey, DesiredObject> objects) {
        return new FullDesiredState(objects, templateExists, namespaces, definitions, holds);
    }

    /**
     * Marks the workloads of the applications that have a primary. Before that, no volume agent
     * would admit their pods.
     *
     * @param substituteClasses returns an application's {@link DesiredObject#substituteClasses}
     */
    public FullDesiredState withProtection(
            List<ProtectedApplication> applications,
            Function<ProtectedApplication, Map<String, String>> substituteClasses) {
        Map<ResourceKey, DesiredObject> marked = new TreeMap<>();
        for (ProtectedApplication application : applications) {
            ProtectedApplication.Target workload = application.spec().workload();
            DesiredObject desired =
                    byKey.get(
                            new ResourceKey(
                                    ResourceTypeResolver.resolve(
                                            workload.apiVersion(), workload.kind(), List.of()),
                                    application.namespace(),
                                    workload.name()));
            if (desired != null
                    && desired.isWorkload()
                    && application.status().primary().isPresent()) {
                Map<String, String> classes = substituteClasses.apply(application);
                marked.put(
                        desired.key(),
                        new DesiredObject(
                                desired.template(),
                                desired.template().content().uid(),
                                desired.asked(),
                                mountableShares(desired, application.status()),
                                /* isProtected= */ true,
                                classes,
                                desired.custom(),
                                desired.overrides(),
                                desired.lacksPolicy(),
                                desired.limits(),
                                desired.pins(),
                                Map.of()));
                for (String claim :
                        desired.template()
                                .content()
                                .at("spec", "template", "spec", "volumes")
                                .findValuesAsText("claimName")) {
                    DesiredObject found =
                            byKey.get(
                                    new ResourceKey(
                                            ResourceType.VOLUME_CLAIMS,
                                            application.namespace(),
                                            claim));
                    if (found != null) {
                        marked.put(found.key(), found.withProtection(/* gated= */ false, classes));
                    }
                }
            }
        }
        if (marked.isEmpty()) {
            return this;
        }
        byKey.forEach(marked::putIfAbsent);
        return new FullDesiredState(marked, templateExists, namespaces, definitions, holds);
    }

    /** Takes the replicas from members that must not mount volumes which the storage mirrors. */
    private static Map<ClusterName, Integer> mountableShares(
            DesiredObject desired, ProtectedApplication.Status status) {
        Map<ClusterName, Integer> shares = new HashMap<>(desired.shares());
        for (Condition condition : status.conditions()) {
            if (condition.type().equals(ExternalStorage.SUSPENDED)) {
                shares.replaceAll((member, replicas) ->
                        !condition.isTrue() && status.primary().equals(Optional.of(member))
                                ? replicas
                                : 0);
            }
        }
        return shares;
    }

    /**
     * Adds what the pods of a drill need to the member that runs them: the workload's
     * configuration, and its Namespace, whose labels set the pod security level.
     */
    public FullDesiredState withDrill(Placement placement, ClusterName member) {
        Map<ResourceKey, DesiredObject> extended = new TreeMap<>(byKey);
        Stream.concat(
                        placement.configuration().stream()
                                .flatMap(key -> Stream.ofNullable(byKey.get(key)))
                                .map(DesiredObject::template),
                        Stream.ofNullable(namespaces.get(placement.namespace())))
                .forEach(template -> add(extended, template, 0, Map.of(member, 0)));
        return new FullDesiredState(extended, templateExists, namespaces, definitions, holds);
    }

    /**
     * Merges the Placements. A template that is both placed and a dependency goes to the union of
     * the members. Templates that no longer exist, only reserve capacity, or are in {@code
     * portolan-system} are skipped.
     *
     * @param definitions the CustomResourceDefinitions stored in the control cluster
     */
    public static FullDesiredState of(
            List<Placement> placements,
            List<Document> definitions,
            Function<ResourceKey, Optional<StoredObject>> templates) {
        Map<ResourceKey, DesiredObject> byKey = new TreeMap<>();
        for (Placement placement : placements) {
            Map<ClusterName, Integer> shares = new HashMap<>();
            for (ClusterReplicas share : placement.spec().clusters()) {
                shares.put(share.cluster(), share.replicas());
            }
            ResourceKey workload = workloadKey(placement, definitions);
            templates
                    .apply(workload)
                    .filter(template -> ReservationAnnotation.expiry(template.content()).isEmpty())
                    .ifPresent(
                            template -> add(byKey, template, requestedReplicas(placement), shares));
            for (Placement.Dependency dependency : placement.spec().dependencies()) {
                templates
                        .apply(dependency.key(placement.namespace()))
                        .filter(template -> !template.key().equals(workload))
                        .ifPresent(
                                template -> add(byKey, template, 0, targets(dependency, shares)));
            }
        }
        byKey.keySet()
                .removeIf(key ->
                        key.namespace().equals(Namespace.SYSTEM) || RolloutSnapshot.isKey(key));
        Map<Namespace, StoredObject> namespaces = new HashMap<>();
        byKey.keySet().stream()
                .map(ResourceKey::namespace)
                .distinct()
                .forEach(namespace ->
                        templates
                                .apply(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                                .ifPresent(template -> namespaces.put(namespace, template)));
        Map<ResourceType, StoredObject> used = new HashMap<>();
        byKey.keySet().stream()
                .map(ResourceKey::type)
                .distinct()
                .forEach(type ->
                        templates
                                .apply(CustomKind.definitionKey(type))
                                .ifPresent(definition -> used.put(type, definition)));
        interpret(
                byKey,
                placements,
                definitions,
                used,
                key -> templates.apply(key).map(StoredObject::content));
        return new FullDesiredState(
                byKey,
                key -> templates.apply(key).isPresent(),
                namespaces,
                used,
                NamespaceHolds.NONE);
    }

    /**
     * Marks the custom objects that the scheduler has placed as workloads. A Placement that
     * predates the interpreter has shares of 0, which must not reach the copies.
     */
    private static void interpret(
            Map<ResourceKey, DesiredObject> byKey,
            List<Placement> placements,
            List<Document> definitions,
            Map<ResourceType, StoredObject> used,
            Function<ResourceKey, Optional<Document>> objects) {
        Map<ResourceType, WorkloadInterpreter> interpreters = new HashMap<>();
        used.forEach((type, definition) ->
                CustomKind.of(definition.content(), objects)
                        .interpreter()
                        .ifPresent(interpreter -> interpreters.put(type, interpreter)));
        if (interpreters.isEmpty()) {
            return;
        }
        for (Placement placement : placements) {
            ResourceKey key = workloadKey(placement, definitions);
            WorkloadInterpreter interpreter = interpreters.get(key.type());
            if (interpreter != null && placement.spec().request().pods() > 0) {
                boolean mountsClaims =
                        placement.spec().dependencies().stream()
                                .anyMatch(dependency ->
                                        dependency
                                                .key(key.namespace())
                                                .type()
                                                .equals(ResourceType.VOLUME_CLAIMS));
                byKey.computeIfPresent(
                        key,
                        (_, desired) ->
                                desired.withCustom(
                                        new DesiredObject.CustomWorkload(
                                                interpreter, mountsClaims)));
            }
        }
    }

    /**
     * Returns the replica count that a move must preserve. Unplaced replicas normally keep running
     * on their old member. After a preemption the result is 0, so that only assigned replicas
     * remain.
     */
    private static int requestedReplicas(Placement placement) {
        return placement.status().preempted() > 0 ? 0 : placement.spec().replicas();
    }

    /** Returns the key of the template that a Placement refers to. */
    public static ResourceKey workloadKey(Placement placement, List<Document> definitions) {
        Placement.Target target = placement.spec().workload();
        return new ResourceKey(
                ResourceTypeResolver.resolve(target.apiVersion(), target.kind(), definitions),
                placement.namespace(),
                target.name());
    }

    /**
     * Returns the targets of a dependency: the members of its workload that need it, with zero
     * replicas each.
     */
    private static Map<ClusterName, Integer> targets(
            Placement.Dependency dependency, Map<ClusterName, Integer> shares) {
        Map<ClusterName, Integer> targets = new HashMap<>();
        shares.keySet().forEach(cluster -> targets.put(cluster, 0));
        if (!dependency.clusters().isEmpty()) {
            targets.keySet().retainAll(dependency.clusters());
        }
        return targets;
    }

    private static void add(
            Map<ResourceKey, DesiredObject> byKey,
            StoredObject template,
            int requestedReplicas,
            Map<ClusterName, Integer> shares) {
        byKey.merge(
                template.key(),
                new DesiredObject(template, requestedReplicas, shares),
                (existing, added) -> {
                    Map<ClusterName, Integer> merged = new HashMap<>(existing.shares());
                    added.shares()
                            .forEach((cluster, replicas) ->
                                    merged.merge(cluster, replicas, Math::max));
                    return new DesiredObject(
                            template, Math.max(existing.asked(), added.asked()), merged);
                });
    }
}
