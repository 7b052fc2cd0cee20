package dev.portolan.propagation.desired;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.collection.PersistentIndex;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredObjectFactory;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.NamespaceHolds;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.apply.PropagationControls;
import dev.portolan.propagation.apply.PropagationControlsReader;
import dev.portolan.propagation.desired.FederationSnapshot.Member;
import dev.portolan.propagation.staging.StagingIndex;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns each version of the store's objects into a {@link FederationSnapshot}. It derives again
 * only what the changed objects affect. No I/O; not thread-safe.
 */
public final class FederationIndex {
    /**
     * The groups whose status other loops write, even if a user has applied their definitions too.
     */
    private static final Set<String> PORTOLAN_GROUPS =
            Set.of(
                    ResourceType.PORTOLAN_GROUP,
                    ResourceType.INTERNAL_GROUP,
                    ResourceType.MCS_GROUP,
                    ResourceType.DNS_ENDPOINTS.group());

    private final long maxBytesPerNamespace;
    private final PlacementIndex placements = new PlacementIndex();
    private final RecoveryIndex recovery = new RecoveryIndex(this::definitionsOf);
    private final StagingIndex staging = new StagingIndex();
    private final ServiceIndex services = new ServiceIndex();

    private PersistentMap<ResourceKey, StoredObject> objects = PersistentMap.empty();
    private final PermissionIndex permissions =
            new PermissionIndex(key -> objects.find(key), this::list);

    private PersistentMap<ClusterName, Member> members = PersistentMap.empty();
    private PersistentSet<ClusterName> suspendedMembers = PersistentSet.empty();

    /** The keys of the CustomResourceDefinitions, by API group. */
    private PersistentIndex<String, ResourceKey> definitions = PersistentIndex.empty();

    private PersistentMap<ResourceKey, DesiredObject> unstaged = PersistentMap.empty();
    private DesiredState intents = DesiredState.EMPTY;
    private final Set<ResourceKey> controlled = new HashSet<>();
    private PersistentMap<ResourceKey, List<PropagationControls.Use>> uses = PersistentMap.empty();
    private PersistentSet<ResourceKey> awaitingStart = PersistentSet.empty();
    private final Map<Namespace, Long> copyBytes = new HashMap<>();
    private final Set<Namespace> oversized = new HashSet<>();

    /** The objects whose desired state cannot be derived. They keep their last one. */
    private final Set<ResourceKey> failed = new HashSet<>();

    public FederationIndex() {
        this(FederationSnapshot.MEMORY_PER_NAMESPACE_BYTES);
    }

    FederationIndex(long maxBytesPerNamespace) {
        this.maxBytesPerNamespace = maxBytesPerNamespace;
    }

    /**
     * Returns the snapshot of a later version of the objects. After an exception, the index must
     * not be used again.
     */
    public FederationSnapshot update(PersistentMap<ResourceKey, StoredObject> newObjects) {
        Set<ResourceKey> changed = new HashSet<>(PersistentMap.changedKeys(objects, newObjects));

        PersistentMap<ResourceKey, StoredObject> before = objects;
        objects = newObjects;

        var outdated = new PlacementIndex.Outdated();
        outdated.objects().addAll(changed);
        changed.forEach(key -> outdated.objects().addAll(governedBy(key, before)));
        boolean storageChanged = updateMembers(changed);
        placements.update(
                Sets.union(
                        changed,
                        Sets.union(
                                updateKinds(changed), permissions.update(changed, before::find))),
                objects,
                this::definitionsOf,
                outdated);
        Set<ResourceKey> protection = recovery.update(objects, members, changed);
        if (storageChanged) {
            protection.addAll(recovery.updateAll(objects, members));
        }
        outdated.objects().addAll(protection);
        protection.forEach(key -> placements.markAll(key, outdated));

        var builder =
                new DesiredObjectFactory(
                        objects::find, this::list, recovery::protectionOf, this::drillMembersOf);
        var reader = new PropagationControlsReader(objects::find);
        failed.removeAll(outdated.objects());
        outdated.objects().forEach(key -> isolate(key, () -> updateUnstaged(key, builder)));
        recovery.drilledNamespaces()
                .forEach(key -> isolate(key, () -> updateUnstaged(key, builder)));
        outdated.objects().addAll(recovery.drilledNamespaces());
        outdated.objects().forEach(key -> isolate(key, () -> updateUses(key, reader)));
        Set<ResourceKey> pinned =
                staging.update(
                        new StagingIndex.Input(objects, placements.current(), unstaged),
                        outdated.objects(),
                        outdated.placements(),
                        StoredObjects::logUnreadable);
        Sets.union(outdated.objects(), pinned).forEach(this::updateIntent);
        return snapshot(reader, services.update(objects, changed));
    }

    /**
     * Returns the objects that a changed override policy, or a new or deleted quota, applies to.
     */
    private List<ResourceKey> governedBy(
            ResourceKey key, PersistentMap<ResourceKey, StoredObject> before) {
        if (key.type().equals(ResourceType.PLACEMENT_QUOTAS)
                && before.containsKey(key) != objects.containsKey(key)) {
            return ResourceRanges.inNamespace(unstaged.keySet(), key.namespace());
        }
        if (!OverridePolicy.isType(key.type())) {
            return List.of();
        }
        List<OverridePolicy> versions =
                Stream.concat(before.find(key).stream(), objects.find(key).stream())
                        .flatMap(policy ->
                                StoredObjects.parse(policy, OverridePolicy::read).stream())
                        .toList();
        Collection<ResourceKey> inScope =
                key.namespace().isNone()
                        ? unstaged.keySet()
                        : ResourceRanges.inNamespace(unstaged.keySet(), key.namespace());
        return inScope.stream()
                .filter(candidate ->
                        versions.stream().anyMatch(policy -> policy.maySelect(candidate.name())))
                .flatMap(candidate -> objects.find(candidate).stream())
                .filter(object ->
                        versions.stream().anyMatch(policy -> policy.selects(object.content())))
                .map(StoredObject::key)
                .toList();
    }

    private List<Document> list(ResourceType type, Namespace namespace) {
        return ResourceRanges.ofType(objects.keySet(), type, namespace).stream()
                .map(key -> objects.find(key).orElseThrow().content())
                .toList();
    }

    /** Returns true if the storage classes of a member may have changed. */
    private boolean updateMembers(Set<ResourceKey> changed) {
        boolean storageChanged = false;
        for (ResourceKey key : changed) {
            Optional<ClusterName> name =
                    key.type().equals(ResourceType.MEMBER_CLUSTERS)
                            ? ClusterName.tryParse(key.name())
                            : Optional.empty();
            if (name.isPresent()) {
                Optional<Member> member =
                        objects.find(key)
                                .flatMap(object ->
                                        StoredObjects.parse(object, _ -> Member.read(object)));
                Optional<Member> before = members.find(name.get());
                members = members.updated(name.get(), member);
                storageChanged |=
                        !before.map(FederationIndex::storageOf)
                                .equals(member.map(FederationIndex::storageOf));
                boolean suspends = member.isPresent() && member.get().cluster().spec().suspend();
                suspendedMembers = suspendedMembers.updated(name.get(), suspends);
            }
        }
        return storageChanged;
    }

    private static Map.Entry<Map<String, String>, Map<String, Boolean>> storageOf(Member member) {
        return Map.entry(
                member.cluster().spec().storageClasses(),
                member.cluster().status().storage().stream()
                        .collect(
                                Collectors.toMap(
                                        MemberStorageClass::name,
                                        MemberStorageClass::isDefault,
                                        Boolean::logicalOr)));
    }

    /**
     * Follows the definitions and interpreters of custom kinds, and returns the Placements that
     * they affect.
     */
    private Set<ResourceKey> updateKinds(Set<ResourceKey> changed) {
        Set<String> groups = new HashSet<>();
        for (ResourceKey key : changed) {
            if (key.type().equals(ResourceType.RESOURCE_INTERPRETERS)) {
                groups.add(ResourceType.parse(key.name()).group());
                updateKind(ResourceType.parse(key.name()));
            } else if (key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
                ResourceType type = ResourceType.parse(key.name());
                groups.add(type.group());
                definitions = definitions.updated(type.group(), key, objects.containsKey(key));
                updateKind(type);
            }
        }
        return groups.stream()
                .flatMap(group -> placements.inGroup(group).stream())
                .collect(Collectors.toSet());
    }

    private void updateKind(ResourceType type) {
        Function<Document, CustomKind> reader =
                definition ->
                        CustomKind.of(
                                definition, key -> objects.find(key).map(StoredObject::content));
        intents =
                intents.withKind(
                        type,
                        objects.find(CustomKind.definitionKey(type))
                                .filter(_ -> !PORTOLAN_GROUPS.contains(type.group()))
                                .flatMap(definition -> StoredObjects.parse(definition, reader)));
    }

    private List<Document> definitionsOf(String group) {
        return definitions.get(group).stream()
                .flatMap(key -> objects.find(key).stream())
                .map(StoredObject::content)
                .toList();
    }

    /** A Namespace follows a drill only while it has an object to propagate. */
    private Set<ClusterName> drillMembersOf(ResourceKey key) {
        boolean isUnused =
                key.type().equals(ResourceType.NAMESPACES)
                        && !ResourceRanges.hasNamespace(
                                unstaged.keySet(), Namespace.of(key.name()));
        return isUnused ? Set.of() : recovery.drillMembersOf(key);
    }

    private void isolate(ResourceKey key, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            failed.add(key);
            StoredObjects.logUnreadable(key, e);
        }
    }

    private void updateUnstaged(ResourceKey key, DesiredObjectFactory builder) {
        List<PlacedWorkload> users = placements.usersOf(key);
        Optional<DesiredObject> desired = builder.build(key, users);
        unstaged = unstaged.updated(key, desired);
        if (desired.filter(PropagationControlsReader::isControlled).isPresent()) {
            controlled.add(key);
        } else {
            controlled.remove(key);
        }
        awaitingStart =
                awaitingStart.updated(
                        key,
                        desired.isPresent()
                                && users.stream()
                                        .anyMatch(user ->
                                                user.workload().equals(key)
                                                        && PropagationControlsReader.awaitsStart(
                                                                desired.get(), user.placement())));
    }

    private void updateUses(ResourceKey key, PropagationControlsReader reader) {
        var found =
                reader.usesOf(key, placements.usersOf(key), controlled::contains, permissions::of);
        uses = found.isEmpty() ? uses.without(key) : uses.with(key, found);
    }

    private void updateIntent(ResourceKey key) {
        Optional<DesiredObject> desired = staging.pinned(key).or(() -> unstaged.find(key));
        long growthBytes =
                desired.map(NamespaceHolds::bytesOf).orElse(0L)
                        - intents.byKey().find(key).map(NamespaceHolds::bytesOf).orElse(0L);
        intents = intents.updated(key, desired);
        long bytes = copyBytes.getOrDefault(key.namespace(), 0L) + growthBytes;
        copyBytes.compute(key.namespace(), (_, _) -> bytes == 0 ? null : bytes);
        if (bytes > maxBytesPerNamespace) {
            oversized.add(key.namespace());
        } else {
            oversized.remove(key.namespace());
        }
    }

    private FederationSnapshot snapshot(
            PropagationControlsReader reader, FederationSnapshot.Services exports) {
        Set<Namespace> unreadable =
                Sets.union(placements.unreadable(), failed).stream()
                        .map(ResourceKey::namespace)
                        .collect(Collectors.toSet());
        // The functions of a snapshot must not see later versions.
        Set<ResourceKey> stored = objects.keySet();
        PersistentMap<ResourceKey, PlacedWorkload> placed = placements.current();
        PersistentIndex<ResourceKey, ResourceKey> users = placements.users();
        var controls =
                new PropagationControls(
                        uses,
                        awaitingStart,
                        ControlState.of(objects.find(ControlState.KEY)).isPaused()
                                ? members.keySet()
                                : suspendedMembers,
                        (key, copy) -> reader.unplacedSuspension(key, copy, stored),
                        key ->
                                reader.isAbandoned(
                                        key,
                                        users.get(key).stream()
                                                .flatMap(placement ->
                                                        placed.find(placement).stream())
                                                .toList()));
        return new FederationSnapshot(
                objects,
                members,
                placed,
                users,
                intents.over(objects::find, new NamespaceHolds(unreadable, oversized)),
                controls,
                staging.staging(),
                exports);
    }
}
