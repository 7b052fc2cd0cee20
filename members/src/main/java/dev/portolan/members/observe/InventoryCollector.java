package dev.portolan.members.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Computes a member cluster's {@link MemberInventory}, its capacity for scheduling, from its nodes,
 * pods and storage classes. An impossible value, such as a negative quantity, quarantines the whole
 * result: the last valid inventory stays in effect. Pure.
 */
final class InventoryCollector {
    static final ResourceType STORAGE_CAPACITIES =
            new ResourceType("storage.k8s.io", "csistoragecapacities");
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    /** The capacity assumed for a storage class whose CSI driver publishes none. */
    private static final Bytes UNLIMITED = new Bytes(Long.MAX_VALUE);

    private InventoryCollector() {}

    /**
     * @param isPlaced tests whether a workload belongs to a Placement of this federation; the pods
     *     of other workloads are foreign load
     */
    static MemberInventory.Validation collect(
            MemberSnapshot snapshot,
            String version,
            Set<String> apis,
            Predicate<ResourceKey> isPlaced) {
        try {
            PodIndex pods = PodIndex.of(snapshot);
            Map<String, ResourceVector> usedByNode = new HashMap<>();
            ResourceVector foreign = ResourceVector.ZERO;
            for (PodIndex.RunningPod pod : pods.pods()) {
                ResourceVector requests = effectiveRequests(pod, snapshot);
                usedByNode.merge(pod.node(), requests, ResourceVector::plus);
                foreign = isPlaced.test(pod.rootOwner()) ? foreign : foreign.plus(requests);
            }
            List<NodePools.Group> pools = NodePools.of(snapshot.all(ResourceType.NODES));
            List<NodeShape> nodes = schedulableNodes(pools, usedByNode);
            ResourceVector allocatable =
                    nodes.stream()
                            .map(NodeShape::allocatable)
                            .reduce(ResourceVector.ZERO, ResourceVector::plus);
            return new MemberInventory.Valid(
                    new MemberInventory(
                            version,
                            apis,
                            CapacityHistogram.of(nodes),
                            pools.stream().map(NodePools.Group::pool).toList(),
                            allocatable,
                            foreign,
                            storage(snapshot)));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return new MemberInventory.Quarantined(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the requests that count against the pod's node. A pod with {@code nodeName} bypasses
     * the scheduler, so it can name nodes and resources that do not exist.
     */
    private static ResourceVector effectiveRequests(
            PodIndex.RunningPod pod, MemberSnapshot snapshot) {
        Optional<Document> node = snapshot.find(ResourceKey.of(ResourceType.NODES, pod.node()));
        if (node.isEmpty()) {
            return ResourceVector.ZERO;
        }
        ResourceVector requests = pod.requests();
        if (requests.extended().isEmpty()) {
            return requests;
        }
        Map<String, Long> offered = new HashMap<>(requests.extended());
        offered.keySet().removeIf(name -> !node.get().has("status", "allocatable", name));
        return new ResourceVector(
                requests.cpu(),
                requests.memory(),
                requests.ephemeralStorage(),
                requests.pods(),
                offered);
    }

    private static ResourceVector allocatableOf(Document node) {
        try {
            return PodRequests.parseResourceList(node.at("status", "allocatable"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("node " + node.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the allocatable and free capacity of each schedulable node, with the index of its
     * pool.
     */
    private static List<NodeShape> schedulableNodes(
            List<NodePools.Group> pools, Map<String, ResourceVector> usedByNode) {
        List<NodeShape> nodes = new ArrayList<>();
        for (int pool = 0; pool < pools.size(); pool++) {
            for (Document node : pools.get(pool).nodes()) {
                if (isSchedulable(node)) {
                    ResourceVector allocatable = allocatableOf(node);
                    ResourceVector free =
                            allocatable.minus(
                                    usedByNode.getOrDefault(node.name(), ResourceVector.ZERO));
                    nodes.add(new NodeShape(allocatable, free.max(ResourceVector.ZERO), 1, pool));
                }
            }
        }
        return nodes;
    }

    /** Returns true if a node or pod has the condition {@code Ready=True}. */
    static boolean isReady(Document object) {
        return object.items("status", "conditions").stream()
                .anyMatch(condition ->
                        condition.path("type").asText().equals("Ready")
                                && condition.path("status").asText().equals("True"));
    }

    private static boolean isSchedulable(Document node) {

        return isReady(node) && !node.at("spec", "unschedulable").asBoolean();
    }

    private static List<MemberStorageClass> storage(MemberSnapshot snapshot) {
        Map<String, Bytes> free = new TreeMap<>();
        for (Document capacity : snapshot.all(STORAGE_CAPACITIES)) {
            Bytes amount = Bytes.parse(capacity.optionalText("capacity").orElse("0"));
            if (amount.value() < 0) {
                throw new IllegalArgumentException(
                        "CSIStorageCapacity "
                                + capacity.name()
                                + " reports a negative capacity: "
                                + amount);
            }
            free.merge(
                    capacity.text("storageClassName"),
                    amount,
                    (a, b) -> new Bytes(Math.addExact(a.value(), b.value())));
        }
        List<MemberStorageClass> offers = new ArrayList<>();
        for (Document storageClass : snapshot.all(ResourceType.STORAGE_CLASSES)) {
            JsonNode isDefault =
                    storageClass.at("metadata", "annotations").path(DEFAULT_CLASS_ANNOTATION);
            offers.add(
                    new MemberStorageClass(
                            storageClass.name(),
                            storageClass.text("provisioner"),
                            isDefault.asText().equals("true"),
                            free.getOrDefault(storageClass.name(), UNLIMITED)));
        }
        offers.sort(Comparator.comparing(MemberStorageClass::name));
        return offers;
    }
}
