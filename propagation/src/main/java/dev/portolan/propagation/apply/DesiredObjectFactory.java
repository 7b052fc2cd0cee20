package dev.portolan.propagation.apply;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Derives one {@link DesiredObject} from the Placements that refer to it, before any staged
 * rollout. Pure.
 *
 * @param objects looks up the stored objects
 * @param lister lists the stored objects of a type in a namespace
 * @param protections returns the protection of a workload
 * @param drillMembers returns the members that run a drill of a Placement, or in a Namespace. They
 *     get the workload's configuration, and the Namespace, whose labels set the pod security level.
 */
public record DesiredObjectFactory(
        Function<ResourceKey, Optional<StoredObject>> objects,
        BiFunction<ResourceType, Namespace, List<Document>> lister,
        Function<ResourceKey, Optional<VolumeProtection>> protections,
        Function<ResourceKey, Set<ClusterName>> drillMembers) {

    /** Builds all objects of some Placements, as if there were no others. */
    public Map<ResourceKey, DesiredObject> buildAll(List<PlacedWorkload> placements) {
        ListMultimap<ResourceKey, PlacedWorkload> users =
                MultimapBuilder.treeKeys().arrayListValues().build();
        placements.forEach(
                placed -> placed.objects().distinct().forEach(key -> users.put(key, placed)));
        Map<ResourceKey, DesiredObject> built = new TreeMap<>();
        users.keySet()
                .forEach(key ->
                        build(key, users.get(key)).ifPresent(desired -> built.put(key, desired)));
        return built;
    }

    /**
     * Returns the object; empty if it goes nowhere. A template that is both placed and a dependency
     * goes to the union of the members. One that only reserves capacity, or is in {@code
     * portolan-system}, is not propagated.
     *
     * @param users at least the Placements that propagate it, or whose workload mounts it
     */
    public Optional<DesiredObject> build(ResourceKey key, List<PlacedWorkload> users) {
        if (key.namespace().equals(Namespace.SYSTEM) || RolloutSnapshot.isKey(key)) {
            return Optional.empty();
        }
        return objects.apply(key)
                .flatMap(template -> assign(template, users))
                .map(desired -> interpret(desired, users))
                .map(desired -> protect(desired, users))
                .map(desired -> limit(desired, users))
                .map(desired ->
                        desired.with()
                                .overrides(
                                        OverridePolicies.in(key.namespace(), lister)
                                                .rulesFor(desired.template().content()))
                                .lacksPolicy(lacksPolicy(desired.template(), users))
                                .build());
    }

    private boolean lacksPolicy(StoredObject template, List<PlacedWorkload> users) {
        for (PlacedWorkload user : users) {
            Optional<ResourceKey> named = user.placement().policyKey();
            if (named.isPresent() && user.propagates(template.key())) {
                Optional<StoredObject> policy = objects.apply(named.get());
                if (policy.isEmpty()
                        || (user.workload().equals(template.key())
                                && hasDropped(policy.get(), template))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The scheduler reports a policy that cannot be read. */
    private static boolean hasDropped(StoredObject policy, StoredObject template) {
        return ObjectFields.tryRead(
                        policy.content(),
                        stored -> stored.decodeCached(PlacementPolicy.class, PlacementPolicy::read))
                .filter(found -> !found.isFormer() && !found.selects(template.content()))
                .isPresent();
    }

    private Optional<DesiredObject> assign(StoredObject template, List<PlacedWorkload> users) {
        ResourceKey key = template.key();
        Map<ClusterName, Integer> shares = new HashMap<>();
        Consumer<ClusterName> addTarget = member -> shares.putIfAbsent(member, 0);
        if (key.type().equals(ResourceType.NAMESPACES)) {
            drillMembers.apply(key).forEach(addTarget);
        }
        boolean isWanted = !shares.isEmpty();
        int asked = 0;
        Map<ClusterName, Long> ordinals = Map.of();
        for (PlacedWorkload user : users) {
            Placement placement = user.placement();
            if (!user.workload().equals(key)) {
                for (Placement.Dependency dependency : placement.spec().dependencies()) {
                    if (dependency.key(placement.namespace()).equals(key)) {
                        isWanted = true;
                        user.members().stream().filter(dependency::goesTo).forEach(addTarget);
                        if (Placement.CONFIGURATION_TYPES.contains(key.type())) {
                            drillMembers.apply(placement.key()).forEach(addTarget);
                        }
                    }
                }
            } else if (ReservationAnnotation.expiry(template.content()).isEmpty()) {
                isWanted = true;
                asked = Math.max(asked, requestedReplicas(placement));
                ordinals = placement.spec().ordinals();
                placement
                        .spec()
                        .clusters()
                        .forEach(share ->
                                shares.merge(share.cluster(), share.replicas(), Math::max));
            }
        }
        return isWanted
                ? Optional.of(new DesiredObject(template, asked, shares).withOrdinals(ordinals))
                : Optional.empty();
    }

    /**
     * Returns the replica count that a move must preserve. Unplaced replicas normally keep running
     * on their old member. After a preemption the result is 0, so that only assigned replicas
     * remain.
     */
    private static int requestedReplicas(Placement placement) {
        return placement.status().preempted() > 0 ? 0 : placement.spec().replicas();
    }

    /**
     * Marks a custom object that the scheduler has placed as a workload. A Placement that predates
     * the interpreter has shares of 0, which must not reach the copies.
     */
    private DesiredObject interpret(DesiredObject desired, List<PlacedWorkload> users) {
        ResourceKey key = desired.key();
        return users.stream()
                .filter(user ->
                        user.workload().equals(key) && user.placement().spec().request().pods() > 0)
                .findAny()
                .flatMap(user -> customWorkload(user, desired.template().content()))
                .map(desired::withCustom)
                .orElse(desired);
    }

    private Optional<DesiredObject.CustomWorkload> customWorkload(
            PlacedWorkload placed, Document template) {
        Predicate<ResourceKey> isClaim = key -> key.type().equals(ResourceType.VOLUME_CLAIMS);
        return interpreterOf(placed.workload().type())
                .map(interpreter ->
                        new DesiredObject.CustomWorkload(
                                interpreter,
                                placed.objects().skip(1).anyMatch(isClaim)
                                        || createsClaims(interpreter, template)));
    }

    /** An expression that fails counts as yes, so that a move still stops the old copy first. */
    private static boolean createsClaims(WorkloadInterpreter interpreter, Document template) {
        return ObjectFields.tryRead(template, interpreter::statefulSet)
                .map(set ->
                        set.filter(found -> !found.items("spec", "volumeClaimTemplates").isEmpty())
                                .isPresent())
                .orElse(true);
    }

    private Optional<WorkloadInterpreter> interpreterOf(ResourceType type) {
        Function<ResourceKey, Optional<Document>> contents =
                key -> objects.apply(key).map(StoredObject::content);
        return contents.apply(CustomKind.definitionKey(type))
                .flatMap(definition -> CustomKind.of(definition, contents).interpreter());
    }

    private DesiredObject limit(DesiredObject desired, List<PlacedWorkload> users) {
        return users.stream()
                .filter(user -> user.workload().equals(desired.key()))
                .map(PlacedWorkload::placement)
                .filter(placement -> placement.spec().request().pods() > 0)
                .findAny()
                .map(placement ->
                        PodLimits.of(
                                placement,
                                placement.policyKey().flatMap(objects),
                                !lister.apply(ResourceType.PLACEMENT_QUOTAS, placement.namespace())
                                        .isEmpty()))
                .map(desired::withLimits)
                .orElse(desired);
    }

    private DesiredObject protect(DesiredObject desired, List<PlacedWorkload> users) {
        if (!desired.key().type().equals(ResourceType.VOLUME_CLAIMS)) {
            return protections
                    .apply(desired.key())
                    .map(protection -> protection.applyToWorkload(desired))
                    .orElse(desired);
        }
        return users.stream()
                .map(PlacedWorkload::workload)
                .flatMap(workload ->
                        protections
                                .apply(workload)
                                .filter(_ -> mounts(workload, desired.key()))
                                .stream())
                .findFirst()
                .map(protection ->
                        desired.withProtection(/* gated= */ false, protection.substituteClasses()))
                .orElse(desired);
    }

    /** A custom workload refers only to the claims that it mounts. */
    private boolean mounts(ResourceKey workload, ResourceKey claim) {
        return !DesiredObject.isWorkload(workload.type())
                || objects.apply(workload)
                        .filter(template -> VolumeProtection.claimsOf(template).contains(claim))
                        .isPresent();
    }
}
