package dev.portolan.propagation.apply;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The operators' controls over propagation: what is suspended, what is kept after a deletion, how
 * drift is treated, and what may not start yet. {@link WriteControls} enforces them. Immutable.
 *
 * @param uses for each object that a control affects, all the Placements that propagate it
 * @param awaitingStart the objects whose first start waits for other workloads
 * @param unplacedSuspension returns the source of the suspension of a copy that has no Placement
 * @param isAbandoned tests whether an object's template or policy is deleted, or is being deleted
 *     with its namespace
 */
@RecordBuilder
public record PropagationControls(
        Map<ResourceKey, List<Use>> uses,
        Set<ResourceKey> awaitingStart,
        Set<ClusterName> suspendedMembers,
        BiFunction<ResourceKey, Document, Optional<String>> unplacedSuspension,
        Predicate<ResourceKey> isAbandoned)
        implements PropagationControlsBuilder.With {
    public static final PropagationControls NONE =
            new PropagationControls(
                    Map.of(), Set.of(), Set.of(), (_, _) -> Optional.empty(), _ -> false);

    /**
     * One Placement's use of an object, as the placed object or as a dependency.
     *
     * @param workload the placed object
     * @param permission the members on which the author of the policy has the verb {@code place}
     * @param suspendedBy the annotation or policy that suspends the placed object
     * @param keptFor the object whose template or policy asks to keep the used object's copies
     * @param annotatedSuspended whether the used object has the suspend annotation itself
     */
    public record Use(
            ResourceKey workload,
            Set<ClusterName> members,
            PlacePermission permission,
            Optional<String> suspendedBy,
            boolean annotatedSuspended,
            Optional<ResourceKey> keptFor,
            DriftRule drift) {}

    static final String ANNOTATION_SOURCE = "the annotation " + PropagationAnnotations.SUSPEND;

    public PropagationControls {
        uses = PersistentMap.copyOf(uses);
        awaitingStart = PersistentSet.copyOf(awaitingStart);
        suspendedMembers = ImmutableCopy.of(suspendedMembers);
    }

    /** Returns true if every policy that has put an object in a member has lost the right to. */
    public boolean isRevoked(ResourceKey key, ClusterName member) {
        List<Use> here =
                usesOf(key).stream().filter(use -> use.members().contains(member)).toList();
        return !here.isEmpty() && here.stream().noneMatch(use -> use.permission().allows(member));
    }

    /** Returns true if a workload's own policy may not use a member, which it may have left. */
    boolean isForbidden(ResourceKey workload, ClusterName member) {
        return usesOf(workload).stream()
                .anyMatch(
                        use -> use.workload().equals(workload) && !use.permission().allows(member));
    }

    List<Use> usesOf(ResourceKey key) {
        return uses.getOrDefault(key, List.of());
    }

    /**
     * Returns the annotation or policy that suspends a placed object in all members. A dependency
     * is suspended with any workload that uses it, since a change would reach that workload.
     */
    public Optional<String> suspendedBy(ResourceKey key) {
        for (Use use : usesOf(key)) {
            if (use.annotatedSuspended()) {
                return Optional.of(ANNOTATION_SOURCE);
            }
            if (use.suspendedBy().isPresent()) {
                return use.suspendedBy()
                        .map(source ->
                                use.workload().equals(key)
                                        ? source
                                        : source + " through " + use.workload());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the rule of the object's own policy, or else that of the first workload to use it.
     */
    public DriftRule drift(ResourceKey key) {
        List<Use> all = usesOf(key);
        return all.stream()
                .filter(use -> use.workload().equals(key))
                .findAny()
                .or(() -> all.stream().findFirst())
                .map(Use::drift)
                .orElse(DriftRule.CORRECT);
    }

    /** Returns the objects for whose sake a member's copy is to be kept. */
    public List<ResourceKey> keptFor(ResourceKey key, ClusterName member) {
        return usesOf(key).stream()
                .filter(use -> use.members().contains(member))
                .flatMap(use -> use.keptFor().stream())
                .toList();
    }

    /**
     * Returns true unless a suspension or a revoked permission keeps an object in a member as it
     * is.
     */
    public boolean allowsWrites(ResourceKey key, ClusterName member) {
        return !suspendedMembers().contains(member)
                && !isRevoked(key, member)
                && suspendedBy(key).isEmpty();
    }
}
