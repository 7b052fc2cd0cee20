package dev.portolan.propagation.desired;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.desired.FederationSnapshot.Member;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The differences between two snapshots, from which controllers find their keys. Immutable.
 *
 * @param objects the keys whose stored object, or its Removal, has changed
 * @param desired the objects whose propagation may have changed: their content apart from the
 *     status, their members, or their controls
 * @param members the members whose MemberCluster has changed
 * @param services the services whose exports have changed
 */
public record FederationChange(
        FederationSnapshot before,
        FederationSnapshot after,
        Set<ResourceKey> objects,
        Set<ResourceKey> desired,
        Set<ClusterName> members,
        Set<ServiceRef> services) {
    public static FederationChange between(FederationSnapshot before, FederationSnapshot after) {
        Set<ResourceKey> desired =
                new HashSet<>(
                        PersistentMap.changedKeys(
                                before.intents().byKey(), after.intents().byKey()));
        desired.removeIf(key ->
                before.desired(key)
                        .flatMap(old -> after.desired(key).filter(old::isPropagatedLike))
                        .isPresent());
        desired.addAll(
                desired.stream()
                        .filter(key -> isProtected(key, before) != isProtected(key, after))
                        .flatMap(key -> neededBy(key, after))
                        .toList());
        desired.addAll(
                PersistentMap.changedKeys(before.controls().uses(), after.controls().uses()));
        desired.addAll(
                PersistentSet.changedElements(
                        before.controls().awaitingStart(), after.controls().awaitingStart()));
        desired.addAll(inNamespacesWithOtherHolds(before, after));
        Set<ServiceRef> services =
                new HashSet<>(
                        PersistentMap.changedKeys(
                                before.services().exports(), after.services().exports()));
        services.addAll(
                PersistentMap.changedKeys(
                        before.services().exported(), after.services().exported()));
        services.addAll(
                PersistentSet.changedElements(
                        before.services().externalNames(), after.services().externalNames()));
        Set<ResourceKey> objects =
                new HashSet<>(PersistentMap.changedKeys(before.objects(), after.objects()));
        objects.addAll(
                objects.stream()
                        .flatMap(key -> after.removal(key).or(() -> before.removal(key)).stream())
                        .map(removal -> removal.template().key())
                        .toList());
        return new FederationChange(
                before,
                after,
                objects,
                desired,
                PersistentMap.changedKeys(before.members(), after.members()),
                services);
    }

    private static boolean isProtected(ResourceKey key, FederationSnapshot snapshot) {
        return snapshot.desired(key).filter(DesiredObject::isProtected).isPresent();
    }

    /** Returns the objects that no suspension keeps from a protected workload. */
    private static Stream<ResourceKey> neededBy(ResourceKey workload, FederationSnapshot snapshot) {
        return Stream.concat(
                DesiredState.prerequisitesOf(workload).stream(),
                snapshot.placementOf(workload).stream()
                        .flatMap(placement -> placement.objects(workload)));
    }

    private static List<ResourceKey> inNamespacesWithOtherHolds(
            FederationSnapshot before, FederationSnapshot after) {
        return Sets.symmetricDifference(
                        before.intents().holds().oversized(), after.intents().holds().oversized())
                .stream()
                .flatMap(namespace ->
                        ResourceRanges.inNamespace(after.intents().byKey().keySet(), namespace)
                                .stream())
                .toList();
    }

    /** Returns this change with only some of its {@code objects} and {@code desired}. */
    public FederationChange restrictedTo(Set<ResourceKey> keys) {
        return new FederationChange(
                before,
                after,
                Sets.intersection(keys, objects),
                Sets.intersection(keys, desired),
                members,
                services);
    }

    /** Returns true if no controller could act before, because the store had not been read. */
    public boolean isFirst() {
        return before.objects().isEmpty();
    }

    /**
     * Returns true if a member has joined or left, or its MemberCluster has changed outside the
     * status.
     */
    public boolean reconfigures(ClusterName member) {
        return changes(
                member,
                found ->
                        List.of(
                                found.cluster().spec(),
                                found.cluster().labels(),
                                found.adoption()));
    }

    /** Returns true if a part of a member's MemberCluster has changed. */
    public boolean changes(ClusterName member, Function<Member, ?> part) {
        return members.contains(member)
                && !before.members()
                        .find(member)
                        .map(part)
                        .equals(after.members().find(member).map(part));
    }

    /** Returns true if a part of the snapshot differs. */
    public boolean changes(Function<FederationSnapshot, ?> part) {
        return !part.apply(before).equals(part.apply(after));
    }

    /** Returns the objects in a member whose manifest may have changed with its MemberCluster. */
    public Collection<ResourceKey> rerenderedIn(ClusterName member) {
        Set<ResourceKey> placed = after.intents().byMember().get(member);
        if (reconfigures(member)) {
            return placed;
        }
        // The cluster selector of an override can read these.
        boolean isResized =
                changes(
                        member,
                        found ->
                                List.of(
                                        found.cluster().status().kubernetesVersion(),
                                        found.cluster().status().allocatable()));
        return isResized
                ? placed.stream()
                        .filter(key ->
                                after.desired(key).orElseThrow().in(member).overrides().hasRules())
                        .toList()
                : List.of();
    }
}
