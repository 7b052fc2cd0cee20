package dev.portolan.propagation.apply;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.KeepRule;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Derives the {@link PropagationControls} of one object from the Placements that propagate it.
 * Pure.
 *
 * @param objects looks up the stored objects
 */
public record PropagationControlsReader(Function<ResourceKey, Optional<StoredObject>> objects) {
    /**
     * Returns true if an object's own annotations or its protection affect it and its dependencies.
     */
    public static boolean isControlled(DesiredObject desired) {
        ControlSettings own = ControlSettings.of(desired.template());
        return own.suspend() || own.onDelete().isPresent() || desired.isProtected();
    }

    /** Returns true while the first start of a placed object waits for other workloads. */
    public static boolean awaitsStart(DesiredObject desired, Placement placement) {
        return ControlSettings.of(desired.template()).startsAfter()
                && !placement.isTrue(Placement.STARTED);
    }

    /**
     * Returns an object's entry of {@link PropagationControls#uses}; none if no control affects it.
     *
     * @param users at least the Placements that propagate it
     * @param isControlled tests a key for {@link #isControlled}
     */
    public List<PropagationControls.Use> usesOf(
            ResourceKey key,
            List<PlacedWorkload> users,
            Predicate<ResourceKey> isControlled,
            Function<PlacedWorkload, PlacePermission> permissions) {
        List<PlacedWorkload> propagating =
                users.stream().filter(user -> user.propagates(key)).toList();
        boolean isAffected =
                isControlled.test(key)
                        || propagating.stream()
                                .anyMatch(user ->
                                        isControlled.test(user.workload())
                                                || !permissions.apply(user).everywhere()
                                                || keeperOf(key, user).isPresent()
                                                || !policySettings(user.placement())
                                                        .equals(ControlSettings.NONE));
        return isAffected
                ? propagating.stream()
                        .sorted(Comparator.comparing(PlacedWorkload::workload))
                        .map(user -> use(key, user, permissions.apply(user)))
                        .toList()
                : List.of();
    }

    private PropagationControls.Use use(
            ResourceKey key, PlacedWorkload user, PlacePermission permission) {
        ControlSettings own = settings(key);
        ControlSettings template = settings(user.workload());
        ControlSettings policy = policySettings(user.placement());

        Optional<String> suspendedBy = Optional.empty();
        if (template.suspend()) {
            suspendedBy = Optional.of(PropagationControls.ANNOTATION_SOURCE);
        } else if (policy.suspend()) {
            suspendedBy = Optional.of(user.placement().spec().policy());
        }

        return new PropagationControls.Use(
                user.workload(),
                Set.copyOf(user.members()),
                permission,
                suspendedBy,
                own.suspend(),
                keeperOf(key, user),
                policy.drift());
    }

    private Optional<ResourceKey> keeperOf(ResourceKey key, PlacedWorkload user) {
        return new KeepRule(objects).keeperOf(key, user.workload(), user.placement());
    }

    /**
     * Computes {@link PropagationControls#unplacedSuspension}.
     *
     * @param stored the keys of all stored objects
     */
    public Optional<String> unplacedSuspension(
            ResourceKey key, Document copy, Set<ResourceKey> stored) {
        if (settings(key).suspend()) {
            return Optional.of(PropagationControls.ANNOTATION_SOURCE);
        }
        return Stream.concat(
                        ResourceRanges.ofType(stored, ResourceType.CLUSTER_PLACEMENT_POLICIES)
                                .stream(),
                        ResourceRanges.ofType(
                                stored, ResourceType.PLACEMENT_POLICIES, key.namespace())
                                .stream())
                .filter(policy ->
                        settings(policy).selectors().stream()
                                .anyMatch(selector -> selector.matches(copy)))
                .findFirst()
                .map(policy -> PlacementPolicy.display(policy.namespace(), policy.name()));
    }

    /**
     * Computes {@link PropagationControls#isAbandoned}.
     *
     * @param users at least the current Placements that propagate the object
     */
    public boolean isAbandoned(ResourceKey key, List<PlacedWorkload> users) {
        boolean isPlaced =
                users.stream()
                        .anyMatch(user ->
                                user.propagates(key)
                                        && user.placement().policyKey().flatMap(objects).isPresent()
                                        && objects.apply(user.workload()).isPresent());
        return isBeingDeleted(key.namespace())
                || !(isPlaced || objects.apply(key).filter(JobOutcome::isFinished).isPresent());
    }

    private boolean isBeingDeleted(Namespace namespace) {
        return objects.apply(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                .filter(object -> ObjectFields.isTerminating(object.content()))
                .isPresent();
    }

    private ControlSettings policySettings(Placement placement) {
        return placement.policyKey().map(this::settings).orElse(ControlSettings.NONE);
    }

    private ControlSettings settings(ResourceKey key) {
        return objects.apply(key).map(ControlSettings::of).orElse(ControlSettings.NONE);
    }
}
