package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.summary.DeviceSummary;
import dev.portolan.members.summary.InventoryCollector;
import dev.portolan.members.summary.PodRequests;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.propagation.apply.ResourceTypeResolver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The pods of a member cluster that have not terminated, by node and by top-level owner. That is
 * the Deployment of a pod's ReplicaSet, for example, or the pod itself if it has no controller. Not
 * thread-safe.
 */
final class PodIndex {
    private static final int MAX_OWNER_DEPTH = 8;
    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

    /**
     * @param owners the {@link #linkTo links} of all its direct and indirect controllers
     */
    record OwnedPod(Document pod, ResourceKey rootOwner, List<ResourceKey> owners) {
        /** Returns the node's name; empty until the pod is scheduled. */
        String node() {
            return pod.text("spec", "nodeName");
        }
    }

    /** The top-level owners and the nodes whose pods a change may affect. */
    record Affected(Set<ResourceKey> rootOwners, Set<String> nodes, Set<ResourceKey> pods) {}

    private final Map<ResourceKey, OwnedPod> pods = new HashMap<>();
    private final SetMultimap<ResourceKey, ResourceKey> byOwner = HashMultimap.create();
    private final SetMultimap<String, ResourceKey> byNode = HashMultimap.create();
    private PersistentMap<ResourceKey, PersistentMap<ResourceKey, Document>> byRootOwner =
            PersistentMap.empty();

    /** The allocated ResourceClaims, and the pods that are charged with them. */
    private final Map<ResourceKey, ResourceKey> holders = new HashMap<>();

    private final Table<ResourceKey, ResourceKey, ResourceVector> devicesByPodAndClaim =
            HashBasedTable.create();

    /** Follows the changed objects of all types. */
    Affected update(MemberSnapshot snapshot, Set<ResourceKey> changed) {
        Set<ResourceKey> outdated = new HashSet<>();
        Set<ResourceKey> charged = new HashSet<>();
        for (ResourceKey key : changed) {
            outdated.addAll(byOwner.get(linkTo(key)));
            if (key.type().equals(ResourceType.PODS)) {
                outdated.add(key);
            } else if (key.type().equals(ResourceType.RESOURCE_CLAIMS)) {
                charged.addAll(updateClaim(key, snapshot.find(key)));
            }
        }
        outdated.addAll(charged);
        var affected = new Affected(new HashSet<>(), new HashSet<>(), new HashSet<>(charged));
        for (ResourceKey key : outdated) {
            Optional<OwnedPod> before = Optional.ofNullable(pods.get(key));
            Optional<OwnedPod> after =
                    snapshot.find(key)
                            .filter(pod -> !TERMINAL_PHASES.contains(pod.text("status", "phase")))
                            .map(pod -> resolve(snapshot, key, pod));
            List<OwnedPod> versions = Stream.concat(before.stream(), after.stream()).toList();
            versions.forEach(pod -> affected.rootOwners().add(pod.rootOwner()));
            if (!before.equals(after)) {
                affected.pods().add(key);
                versions.forEach(pod -> affected.nodes().add(pod.node()));
                before.ifPresent(pod -> remove(key, pod));
                after.ifPresent(pod -> add(key, pod));
            }
        }
        return affected;
    }

    /** Returns the former and the present holder of a claim. */
    private List<ResourceKey> updateClaim(ResourceKey key, Optional<Document> claim) {
        Optional<ResourceKey> before = Optional.ofNullable(holders.remove(key));
        Optional<ResourceKey> after = claim.flatMap(DeviceSummary::holderOf);
        before.ifPresent(pod -> devicesByPodAndClaim.remove(pod, key));
        after.ifPresent(pod -> {
            holders.put(key, pod);
            devicesByPodAndClaim.put(pod, key, DeviceSummary.allocatedTo(claim.orElseThrow()));
        });
        return Stream.concat(before.stream(), after.stream()).toList();
    }

    /** Returns the {@link #requests} of a pod, and its devices. */
    ResourceVector usageOf(Document pod) {
        return holders.isEmpty()
                ? requests(pod)
                : devicesByPodAndClaim
                        .row(new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name()))
                        .values()
                        .stream()
                        .reduce(requests(pod), ResourceVector::plus);
    }

    private void add(ResourceKey key, OwnedPod pod) {
        pods.put(key, pod);
        pod.owners().forEach(owner -> byOwner.put(owner, key));
        byNode.put(pod.node(), key);
        byRootOwner = byRootOwner.with(pod.rootOwner(), siblingsOf(pod).with(key, pod.pod()));
    }

    private void remove(ResourceKey key, OwnedPod pod) {
        pods.remove(key);
        pod.owners().forEach(owner -> byOwner.remove(owner, key));
        byNode.remove(pod.node(), key);
        byRootOwner =
                byRootOwner.updated(
                        pod.rootOwner(),
                        Optional.of(siblingsOf(pod).without(key)).filter(rest -> !rest.isEmpty()));
    }

    private PersistentMap<ResourceKey, Document> siblingsOf(OwnedPod pod) {
        return byRootOwner.find(pod.rootOwner()).orElseGet(PersistentMap::empty);
    }

    /** Returns the load of a pod that has a node; see {@link #requests} for the exception. */
    Optional<InventoryCollector.PodLoad> loadOf(ResourceKey key, Set<ResourceKey> foreignOwners) {
        return Optional.ofNullable(pods.get(key))
                .filter(pod -> !pod.node().isEmpty())
                .map(pod ->
                        new InventoryCollector.PodLoad(
                                pod.node(),
                                usageOf(pod.pod()),
                                pod.rootOwner(),
                                foreignOwners.contains(pod.rootOwner()),
                                ObjectFields.isTerminating(pod.pod())));
    }

    Set<ResourceKey> ownedBy(ResourceKey rootOwner) {
        return byRootOwner.find(rootOwner).map(Map::keySet).orElse(Set.of());
    }

    /** Returns the pods that are ready and not being deleted. */
    static Stream<Document> serving(List<Document> pods) {
        return pods.stream().filter(PodIndex::isServing);
    }

    /** Counts a workload's serving pods, without those that their controller is about to delete. */
    int countStaying(ResourceKey rootOwner, MemberSnapshot snapshot) {
        Multiset<ResourceKey> controllers = HashMultiset.create();
        ownedBy(rootOwner).stream()
                .map(pods::get)
                .filter(owned -> isServing(owned.pod()))
                .forEach(owned -> controllers.add(owned.owners().getFirst()));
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
        return ownedBy(rootOwner).stream()
                .map(pods::get)
                .map(owned -> owned.owners().getFirst())
                .distinct();
    }

    private static boolean isServing(Document pod) {
        return ObjectFields.isReady(pod) && !ObjectFields.isTerminating(pod);
    }

    List<OwnedPod> on(String node) {
        return byNode.get(node).stream().map(pods::get).toList();
    }

    /** Returns the pods of each top-level owner. The result is immutable. */
    Map<ResourceKey, List<Document>> byWorkload() {
        return Maps.transformValues(byRootOwner, owned -> List.copyOf(owned.values()));
    }

    /** Returns the condition of a pod that fits on no node. */
    static Optional<JsonNode> unschedulableCondition(Document pod) {
        return pod.items("status", "conditions").stream()
                .filter(_ ->
                        pod.text("spec", "nodeName").isEmpty()
                                && pod.text("status", "phase").equals("Pending"))
                .filter(condition ->
                        condition.path("type").asText().equals("PodScheduled")
                                && condition.path("reason").asText().equals("Unschedulable"))
                .findFirst();
    }

    /**
     * @throws IllegalArgumentException if a request is not a valid quantity; the message names the
     *     pod
     */
    static ResourceVector requests(Document pod) {
        try {
            // A propagated Pod is cached whole, so its containers are not summed yet.
            return pod.has("metadata", "labels", ManagedMetadata.FEDERATION)
                    ? PodRequest.of(pod.at("spec"))
                    : PodRequests.of(pod.at("spec"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "pod " + pod.namespace() + "/" + pod.name() + ": " + e.getMessage(), e);
        }
    }

    private static OwnedPod resolve(MemberSnapshot snapshot, ResourceKey podKey, Document pod) {
        ResourceKey key = podKey;
        List<ResourceKey> owners = new ArrayList<>();
        Optional<JsonNode> owner = ObjectFields.managingOwner(pod);
        while (owner.isPresent() && owners.size() < MAX_OWNER_DEPTH) {
            key = ownerKey(snapshot, podKey.namespace(), owner.get());
            owners.add(linkTo(key));
            owner = snapshot.find(key).flatMap(ObjectFields::managingOwner);
        }
        return new OwnedPod(pod, key, List.copyOf(owners));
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
            MemberSnapshot snapshot, Namespace namespace, JsonNode owner) {
        String name = owner.path("name").asText();
        ResourceType type =
                ResourceTypeResolver.resolve(
                        owner.path("apiVersion").asText(), owner.path("kind").asText(), List.of());
        var conventional = new ResourceKey(type, namespace, name);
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
                                .filter(found -> found.uid().equals(owner.path("uid").asText()))
                                .isPresent())
                .findFirst()
                .orElse(conventional);
    }
}
