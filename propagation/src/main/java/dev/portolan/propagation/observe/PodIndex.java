package dev.portolan.propagation.observe;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multiset;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ResourceTypeResolver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The groups of a member's pods by their top-level owner. That is the Deployment of a pod's
 * ReplicaSet, for example, or the group itself if it has no controller. Not thread-safe.
 */
final class PodIndex {
    private static final int MAX_OWNER_DEPTH = 8;

    /** The pods of one controller, whose further owners are resolved once for all. */
    private record Family(Namespace namespace, PodRecord.Owner controller) {
        static Optional<Family> of(PodGroup pod) {
            return pod.spec().owner().map(owner -> new Family(pod.key().namespace(), owner));
        }
    }

    /**
     * @param owners the {@link #linkTo links} of all direct and indirect controllers
     */
    private record OwnerChain(ResourceKey rootOwner, List<ResourceKey> owners) {}

    private record Resolved(OwnerChain chain, int groups) {}

    /** The top-level owners and the groups that a change may affect. */
    record Affected(Set<ResourceKey> rootOwners, Set<ResourceKey> pods) {}

    private MemberSnapshot snapshot = MemberSnapshot.EMPTY;
    private final Map<Family, Resolved> families = new HashMap<>();

    /** Most owners have one family, and a list of one takes half the memory of a set. */
    private final ListMultimap<ResourceKey, Family> byOwner =
            MultimapBuilder.hashKeys().arrayListValues(1).build();

    private PersistentMap<ResourceKey, PersistentMap<ResourceKey, PodGroup>> byRootOwner =
            PersistentMap.empty();

    /** Follows the changed objects of all types. */
    Affected update(MemberSnapshot next, Set<ResourceKey> changed) {
        var affected = new Affected(new HashSet<>(), new HashSet<>());
        for (ResourceKey key : changed) {
            for (Family family : byOwner.get(linkTo(key))) {
                OwnerChain chain = resolve(next, family);
                affected.rootOwners().add(chain.rootOwner());
                OwnerChain before = chainOf(family);
                if (!chain.equals(before)) {
                    affected.pods().addAll(ownedBy(before.rootOwner()).keySet());
                }
            }
            if (key.type().equals(ResourceType.PODS)) {
                affected.pods().add(key);
            }
        }
        // An outdated chain goes with its last pod, so all pods leave before any returns.
        affected.pods()
                .forEach(key -> snapshot.findPods(key).ifPresent(pod -> remove(pod, affected)));
        snapshot = next;
        affected.pods().forEach(key -> snapshot.findPods(key).ifPresent(pod -> add(pod, affected)));
        return affected;
    }

    private void add(PodGroup pod, Affected affected) {
        Family.of(pod).ifPresent(family -> count(family, 1));
        ResourceKey root = rootOwnerOf(pod);
        byRootOwner = byRootOwner.with(root, ownedBy(root).with(pod.key(), pod));
        affected.rootOwners().add(root);
    }

    private void remove(PodGroup pod, Affected affected) {
        ResourceKey root = rootOwnerOf(pod);
        affected.rootOwners().add(root);
        byRootOwner =
                byRootOwner.updated(
                        root,
                        Optional.of(ownedBy(root).without(pod.key()))
                                .filter(rest -> !rest.isEmpty()));

        Family.of(pod).ifPresent(family -> count(family, -1));
    }

    /** Resolves a family with its first group, and forgets it with its last. */
    private void count(Family family, int change) {
        Resolved before = families.get(family);
        if (before == null) {
            before = new Resolved(resolve(snapshot, family), 0);
            before.chain().owners().forEach(owner -> byOwner.put(owner, family));
        }
        families.put(family, new Resolved(before.chain(), before.groups() + change));
        if (before.groups() + change == 0) {
            families.remove(family);
            before.chain().owners().forEach(owner -> byOwner.remove(owner, family));
        }
    }

    private OwnerChain chainOf(Family family) {
        return Objects.requireNonNull(families.get(family)).chain();
    }

    /** Returns the top-level owner of a group; its key if there is no such group. */
    ResourceKey rootOwnerOf(ResourceKey group) {
        return snapshot.findPods(group).map(this::rootOwnerOf).orElse(group);
    }

    private ResourceKey rootOwnerOf(PodGroup pod) {
        return Family.of(pod).map(this::chainOf).map(OwnerChain::rootOwner).orElse(pod.key());
    }

    private ResourceKey controllerOf(PodGroup pod) {
        return Family.of(pod).map(this::chainOf).orElseThrow().owners().getFirst();
    }

    PersistentMap<ResourceKey, PodGroup> ownedBy(ResourceKey rootOwner) {
        return byRootOwner.find(rootOwner).orElseGet(PersistentMap::empty);
    }

    /** Counts a workload's serving pods, without those that their controller is about to delete. */
    int countStaying(ResourceKey rootOwner) {
        Multiset<ResourceKey> controllers = HashMultiset.create();
        ownedBy(rootOwner).values().stream()
                .filter(PodGroup::isServing)
                .forEach(group -> controllers.add(controllerOf(group), group.count()));
        return controllers.entrySet().stream()
                .mapToInt(entry ->
                        Math.min(
                                entry.getCount(),
                                snapshot.find(entry.getElement())
                                        .orElseGet(Document::empty)
                                        .at("spec", "replicas")
                                        .asInt(entry.getCount())))
                .sum();
    }

    Stream<ResourceKey> controllersOf(ResourceKey rootOwner) {
        return ownedBy(rootOwner).values().stream().map(this::controllerOf).distinct();
    }

    /** Returns the pods of each top-level owner. The result is immutable. */
    Map<ResourceKey, List<PodGroup>> byWorkload() {
        return Maps.transformValues(byRootOwner, owned -> List.copyOf(owned.values()));
    }

    private static OwnerChain resolve(MemberSnapshot snapshot, Family family) {
        List<ResourceKey> owners = new ArrayList<>();
        Optional<PodRecord.Owner> owner = Optional.of(family.controller());
        while (owner.isPresent() && owners.size() < MAX_OWNER_DEPTH) {
            ResourceKey key = ownerKey(snapshot, family.namespace(), owner.get());
            owners.add(key);
            owner =
                    snapshot.findPods(key)
                            .map(pod -> pod.spec().owner())
                            .orElseGet(() -> snapshot.find(key).flatMap(PodRecord.Owner::of));
        }
        return new OwnerChain(
                owners.getLast(), List.copyOf(Lists.transform(owners, PodIndex::linkTo)));
    }

    /**
     * Returns the part of a key that an owner reference gives. It has neither the plural nor the
     * scope of a custom kind.
     */
    private static ResourceKey linkTo(ResourceKey owner) {
        String group = owner.type().group();
        return group.contains(".")
                ? ResourceKey.of(new ResourceType(group, ""), owner.name())
                : owner;
    }

    /**
     * A custom kind may have any plural, and be cluster-scoped, so its objects are found by their
     * UID.
     */
    private static ResourceKey ownerKey(
            MemberSnapshot snapshot, Namespace namespace, PodRecord.Owner owner) {
        String name = owner.name();
        ResourceType type =
                ResourceTypeResolver.resolve(owner.apiVersion(), owner.kind(), List.of());
        ResourceKey conventional = new ResourceKey(type, namespace, name).interned();
        if (!type.group().contains(".")) {
            return conventional;
        }
        return snapshot.objects().keySet().stream()
                .filter(watched -> watched.group().equals(type.group()))
                .flatMap(watched ->
                        Stream.of(
                                new ResourceKey(watched, namespace, name),
                                ResourceKey.of(watched, name)))
                .filter(key ->
                        snapshot.find(key)
                                .filter(found -> found.uid().equals(owner.uid()))
                                .isPresent())
                .findFirst()
                .orElse(conventional);
    }
}
