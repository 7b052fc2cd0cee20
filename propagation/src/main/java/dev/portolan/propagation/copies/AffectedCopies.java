package dev.portolan.propagation.copies;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.propagation.apply.ClaimRetention;
import dev.portolan.propagation.apply.ControlSettings;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Maps a change to the objects in one member whose plan it may affect. Pure.
 *
 * <p>Every input of a plan must be compared here. A member learns only of the objects that it has
 * or gets, and of those that {@linkplain #concernsAllMembers concern all members}. Only a copy that
 * waits is planned again without a change.
 */
final class AffectedCopies {
    private AffectedCopies() {}

    /** Returns all objects that a member has, should have, or has a problem with. */
    static Set<ResourceKey> all(FederationSnapshot snapshot, MemberView view) {
        Set<ResourceKey> keys = new HashSet<>();
        for (ResourceKey key : snapshot.intents().byMember().get(view.member())) {
            keys.add(key);
            keys.addAll(DesiredState.prerequisitesOf(key));
        }
        keys.addAll(view.managedObjects().keySet());
        keys.addAll(view.derivedObjects().orElse(Map.of()).keySet());
        keys.addAll(view.facts().orphanedWorkloads());
        keys.addAll(view.problems().keySet());
        keys.addAll(view.findings().keySet());
        return keys;
    }

    /** Returns true if an object can affect a member that neither has nor gets a copy of it. */
    static boolean concernsAllMembers(ResourceKey key) {
        return (key.namespace().isNone() && !key.type().equals(ResourceType.MEMBER_CLUSTERS))
                || PlacementPolicy.isType(key.type());
    }

    /**
     * Returns true if a change can affect all members, whichever objects it has. In a stale state,
     * the writes to one member depend on the health of the others.
     */
    static boolean affectsAllMembers(FederationChange change) {
        return change.before().intents().control().isStale()
                || change.after().intents().control().isStale()
                || change.changes(snapshot -> snapshot.controls().suspendedMembers())
                || change.changes(snapshot -> snapshot.intents().holds().unreadable());
    }

    static Set<ResourceKey> by(FederationChange change, MemberView view) {
        ClusterName member = view.member();
        DesiredState before = change.before().intents();
        DesiredState after = change.after().intents();
        if (change.reconfigures(member)
                || change.changes(snapshot -> snapshot.controls().suspendedMembers())) {
            return all(change.after(), view);
        }
        Set<ResourceKey> keys = new HashSet<>(change.rerenderedIn(member));
        Set<ResourceKey> prerequisites = new HashSet<>();
        Set<ResourceKey> placedBefore = before.byMember().get(member);
        Set<ResourceKey> placed = after.byMember().get(member);
        for (ResourceKey key : change.desired()) {
            boolean wasPlaced = placedBefore.contains(key);
            boolean isPlaced = placed.contains(key);
            if (wasPlaced
                    || isPlaced
                    || view.managedObjects().containsKey(key)
                    || view.facts().orphanedWorkloads().contains(key)
                    || after.isPrerequisite(key, member)) {
                keys.add(key);
            }
            if (wasPlaced != isPlaced) {
                prerequisites.addAll(DesiredState.prerequisitesOf(key));
            }
        }
        prerequisites.stream()
                .filter(key ->
                        before.isPrerequisite(key, member) != after.isPrerequisite(key, member))
                .forEach(keys::add);
        Set<Namespace> unheld =
                new HashSet<>(
                        Sets.symmetricDifference(
                                before.holds().unreadable(), after.holds().unreadable()));
        for (ResourceKey key : change.objects()) {
            // The template of a copy without a Placement decides whether the copy stays.
            if ((view.managedObjects().containsKey(key) || after.isPrerequisite(key, member))
                    && !placed.contains(key)) {
                keys.add(key);
            }
            if (PlacementPolicy.isType(key.type())
                    && (suspends(change.before(), key) || suspends(change.after(), key))) {
                unheld.add(key.namespace());
            }
        }
        for (Namespace namespace : unheld) {
            Set<ResourceKey> copies = view.managedObjects().keySet();
            (namespace.isNone() ? copies : ResourceRanges.inNamespace(copies, namespace))
                    .stream().filter(key -> !placed.contains(key)).forEach(keys::add);
        }
        return keys;
    }

    private static boolean suspends(FederationSnapshot snapshot, ResourceKey policy) {
        return snapshot.objects()
                .find(policy)
                .filter(stored -> ControlSettings.of(stored).suspend())
                .isPresent();
    }

    /** Returns the objects that a change of the member's own view affects. */
    static Set<ResourceKey> by(ViewChange change, FederationSnapshot snapshot) {
        Set<ResourceKey> keys = new HashSet<>(change.objects());
        keys.addAll(change.changedKeys(view -> view.derivedObjects().orElse(Map.of())));
        PersistentSet.changedElements(
                        change.before().facts().usedObjects(), change.after().facts().usedObjects())
                .stream()
                .filter(key ->
                        change.after().managedObjects().containsKey(key)
                                && !snapshot.intents().membersOf(key).contains(change.member()))
                .forEach(keys::add);
        for (ResourceType type : change.types()) {
            keys.add(CustomKind.definitionKey(type));
            keys.addAll(
                    ResourceRanges.ofType(
                            snapshot.intents().byMember().get(change.member()), type));
        }
        return keys;
    }

    /**
     * Returns true if a workload's plan reads its replica counts in other members: while its copy
     * may have to wait for its start, or the member has more replicas than its share.
     */
    static boolean isMoving(
            ResourceKey key,
            FederationSnapshot snapshot,
            MemberView view,
            Map<ClusterName, MemberReplicaCounts> counts) {
        Optional<Integer> share =
                snapshot.desired(key).map(desired -> desired.shares().get(view.member()));
        Document copy = view.managedObjects().get(key);
        MemberReplicaCounts own = counts.get(view.member());
        if (copy == null || share.isEmpty()) {
            return copy != null
                    || (share.isPresent() && (own != null || !startsAtOnce(key, snapshot)))
                    || view.facts().orphanedWorkloads().contains(key);
        }
        return own == null
                || own.replicas() > share.get()
                || (key.type().equals(ResourceType.STATEFUL_SETS) && ClaimRetention.isStopped(copy))
                || !snapshot.controls().suspendedMembers().isEmpty();
    }

    /** Otherwise each of a hundred new copies would wake all those that have yet to arrive. */
    private static boolean startsAtOnce(ResourceKey key, FederationSnapshot snapshot) {
        return key.type().equals(ResourceType.DEPLOYMENTS)
                && !snapshot.desired(key).orElseThrow().hasSingleWriter();
    }
}
