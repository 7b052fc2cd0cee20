package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.NumaTopology;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes a member cluster's {@link MemberInventory}, its capacity for scheduling, from its nodes,
 * pods and storage classes. An impossible value, such as a negative quantity, quarantines the whole
 * result: the last valid inventory stays in effect.
 *
 * <p>A changed pod costs the pods of its node, and one sum over all nodes. No I/O; not thread-safe.
 */
final class InventoryCollector {
    static final ResourceType STORAGE_CAPACITIES =
            new ResourceType("storage.k8s.io", "csistoragecapacities");
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    /** The capacity assumed for a storage class whose CSI driver publishes none. */
    private static final Bytes UNLIMITED = new Bytes(Long.MAX_VALUE);

    private record Load(ResourceVector used, ResourceVector foreign) {}

    private record SchedulableNode(String name, ResourceVector allocatable, int pool) {}

    private record Nodes(List<NodePool> pools, List<SchedulableNode> schedulable) {}

    private final Map<String, Load> loads = new HashMap<>();
    private final Map<String, Optional<NumaTopology>> topologies = new HashMap<>();

    // Each part stays outdated until it has been computed without an error.
    private final Set<String> outdatedLoads = new HashSet<>();
    private @Nullable Nodes nodes;
    private @Nullable MemberInventory inventory;

    /** Notes that an object has changed. */
    void onChanged(ResourceKey key, Optional<Document> before, Optional<Document> after) {
        if (key.type().equals(ResourceType.NODES)
                && !before.map(InventoryCollector::fieldsOf)
                        .equals(after.map(InventoryCollector::fieldsOf))) {
            nodes = null;
            outdatedLoads.add(key.name());
        } else if (key.type().equals(NodeTopologies.TYPE)) {
            topologies.remove(key.name());
            inventory = null;
        } else if (key.type().equals(ResourceType.STORAGE_CLASSES)
                || key.type().equals(STORAGE_CAPACITIES)) {
            inventory = null;
        }
    }

    /** Returns all that the inventory reads of a node, whose heartbeats change other fields. */
    private static List<Object> fieldsOf(Document node) {
        return List.of(
                node.at("metadata", "labels"),
                node.at("spec"),
                node.at("status", "allocatable"),
                isReady(node));
    }

    /** Notes that the pods of a node, or their owners, have changed. */
    void onPodsChanged(String node) {
        if (!node.isEmpty()) {
            outdatedLoads.add(node);
        }
    }

    /**
     * @param isPlaced tests whether a workload belongs to a Placement of this federation; the pods
     *     of other workloads are foreign load
     */
    MemberInventory.Validation collect(
            MemberSnapshot snapshot,
            PodIndex pods,
            String version,
            Set<String> apis,
            Predicate<ResourceKey> isPlaced) {
        try {
            for (String node : List.copyOf(outdatedLoads)) {
                inventory = null;
                List<PodIndex.OwnedPod> running = pods.on(node);
                loads.compute(
                        node,
                        (_, _) -> running.isEmpty() ? null : loadOf(running, snapshot, isPlaced));
                outdatedLoads.remove(node);
            }
            if (inventory == null
                    || !inventory.kubernetesVersion().equals(version)
                    || !inventory.apis().equals(apis)) {
                inventory = sum(snapshot, version, apis);
            }
            return new MemberInventory.Valid(inventory);
        } catch (IllegalArgumentException | ArithmeticException e) {
            return new MemberInventory.Quarantined(String.valueOf(e.getMessage()));
        }
    }

    private static Load loadOf(
            List<PodIndex.OwnedPod> pods,
            MemberSnapshot snapshot,
            Predicate<ResourceKey> isPlaced) {
        ResourceVector used = ResourceVector.ZERO;
        ResourceVector foreign = ResourceVector.ZERO;
        for (PodIndex.OwnedPod pod : pods) {
            ResourceVector requests = effectiveRequests(pod, snapshot);
            used = used.plus(requests);
            foreign = isPlaced.test(pod.rootOwner()) ? foreign : foreign.plus(requests);
        }
        return new Load(used, foreign);
    }

    private MemberInventory sum(MemberSnapshot snapshot, String version, Set<String> apis) {
        if (nodes == null) {
            nodes = readNodes(snapshot);
        }
        List<NodeShape> shapes = new ArrayList<>();
        for (SchedulableNode node : nodes.schedulable()) {
            Load load = loads.get(node.name());
            ResourceVector free =
                    load == null ? node.allocatable() : node.allocatable().minus(load.used());
            Optional<NumaTopology> numa =
                    snapshot.find(ResourceKey.of(NodeTopologies.TYPE, node.name()))
                            .flatMap(object ->
                                    topologies.computeIfAbsent(
                                            node.name(), _ -> NodeTopologies.read(object)));
            shapes.add(
                    new NodeShape(
                            node.allocatable(),
                            free.max(ResourceVector.ZERO),
                            1,
                            node.pool(),
                            numa));
        }
        return new MemberInventory(
                version,
                apis,
                CapacityHistogram.of(shapes),
                nodes.pools(),
                shapes.stream()
                        .map(NodeShape::allocatable)
                        .reduce(ResourceVector.ZERO, ResourceVector::plus),
                loads.values().stream()
                        .map(Load::foreign)
                        .reduce(ResourceVector.ZERO, ResourceVector::plus),
                storage(snapshot));
    }

    /**
     * Returns the requests that count against the pod's node. A pod with {@code nodeName} bypasses
     * the scheduler, so it can name nodes and resources that do not exist.
     */
    private static ResourceVector effectiveRequests(
            PodIndex.OwnedPod pod, MemberSnapshot snapshot) {
        ResourceVector requests = PodIndex.requests(pod.pod());
        Optional<Document> node = snapshot.find(ResourceKey.of(ResourceType.NODES, pod.node()));
        if (node.isEmpty()) {
            return ResourceVector.ZERO;
        }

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

    private static Nodes readNodes(MemberSnapshot snapshot) {
        List<NodePools.Group> pools = NodePools.of(snapshot.all(ResourceType.NODES));
        List<SchedulableNode> schedulable = new ArrayList<>();
        for (int pool = 0; pool < pools.size(); pool++) {
            for (Document node : pools.get(pool).nodes()) {
                if (isSchedulable(node)) {
                    schedulable.add(new SchedulableNode(node.name(), allocatableOf(node), pool));
                }
            }
        }
        return new Nodes(pools.stream().map(NodePools.Group::pool).toList(), schedulable);
    }

    /** Returns true if a node or pod has the condition {@code Ready=True}. */
    static boolean isReady(Document object) {
        return ObjectFields.conditionStatus(object, "Ready").equals("True");
    }

    /** Returns the pods that are ready and not being deleted. */
    static Stream<Document> serving(List<Document> pods) {
        return pods.stream().filter(pod -> isReady(pod) && !ObjectFields.isTerminating(pod));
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
