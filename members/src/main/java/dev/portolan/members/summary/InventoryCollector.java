package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.NumaTopology;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;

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

/**
 * Computes a member cluster's {@link MemberInventory}, its capacity for scheduling, from its nodes,
 * pods and storage classes. An impossible value, such as a negative quantity, quarantines the whole
 * result: the last valid inventory stays in effect.
 *
 * <p>A changed pod costs constant time, and a summary the number of distinct node shapes. No I/O;
 * not thread-safe.
 */
public final class InventoryCollector {
    public static final ResourceType STORAGE_CAPACITIES =
            new ResourceType("storage.k8s.io", "csistoragecapacities");
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    /** The capacity assumed for a storage class whose CSI driver publishes none. */
    private static final Bytes UNLIMITED = new Bytes(Long.MAX_VALUE);

    /** The types to watch if the member allows it, beside nodes, pods and storage classes. */
    public static final List<ResourceType> OPTIONAL_TYPES =
            List.of(
                    STORAGE_CAPACITIES,
                    NodeTopologies.TYPE,
                    ResourceType.PRIORITY_CLASSES,
                    AdmissionSummary.RUNTIME_CLASSES,
                    AdmissionSummary.LIMIT_RANGES,
                    ResourceType.DEVICE_CLASSES,
                    ResourceType.RESOURCE_SLICES,
                    ResourceType.RESOURCE_CLAIMS);

    private static final int MAX_RELEASES = 64;

    /**
     * All that is kept of a pod that has a node.
     *
     * @param owner its top-level owner
     * @param isForeign whether it belongs to no Placement of this federation
     */
    public record PodLoad(
            String node,
            ResourceVector requests,
            ResourceKey owner,
            boolean isForeign,
            boolean isTerminating) {}

    /** The sums over the pods of one node. */
    private static final class Load {
        private final Multiset<ResourceKey> terminatingOwners = HashMultiset.create();
        private ResourceVector used = ResourceVector.ZERO;
        private ResourceVector foreign = ResourceVector.ZERO;
        private ResourceVector terminating = ResourceVector.ZERO;

        void add(PodLoad pod, int sign) {
            ResourceVector amount = pod.requests().atMost(PodRequest.MAX_AMOUNT).times(sign);
            used = used.plus(amount);
            foreign = pod.isForeign() ? foreign.plus(amount) : foreign;
            if (pod.isTerminating()) {
                terminating = terminating.plus(amount);
                terminatingOwners.setCount(
                        pod.owner(), terminatingOwners.count(pod.owner()) + sign);
            }
        }
    }

    /**
     * @param empty the shape of each schedulable node without its pods
     */
    private record Nodes(
            List<NodePool> pools, Map<String, NodeShape> empty, ResourceVector allocatable) {}

    /** One node's part of the totals. */
    private record Count(Optional<NodeShape> shape, ResourceVector foreign) {}

    private final Map<ResourceKey, PodLoad> pods = new HashMap<>();

    private final Map<String, Load> loads = new HashMap<>();
    private final Map<String, Count> counts = new HashMap<>();
    private final Map<String, Optional<NumaTopology>> topologies = new HashMap<>();
    private final Map<String, MemberInventory.Release> releases = new TreeMap<>();
    private final Multiset<NodeShape> shapes = HashMultiset.create();
    private ResourceVector foreign = ResourceVector.ZERO;
    private Set<ResourceType> listedTypes = Set.of();

    // Each part stays outdated until it has been computed without an error.
    private final Set<String> outdatedNodes = new HashSet<>();
    private @Nullable DeviceSummary devices;
    private @Nullable Nodes nodes;
    private @Nullable List<MemberStorageClass> storage;
    private @Nullable PodAdmission admission;
    private @Nullable MemberInventory inventory;

    /** Notes that an object other than a pod has changed. */
    public void onChanged(ResourceKey key) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.NODES)) {
            nodes = null;
            outdatedNodes.add(key.name());
        } else if (type.equals(NodeTopologies.TYPE)) {
            topologies.remove(key.name());
            outdatedNodes.add(key.name());
        } else if (type.equals(ResourceType.STORAGE_CLASSES) || type.equals(STORAGE_CAPACITIES)) {
            storage = null;
            inventory = null;
        } else if (type.equals(ResourceType.DEVICE_CLASSES)
                || type.equals(ResourceType.RESOURCE_SLICES)) {
            devices = null;
        } else if (OPTIONAL_TYPES.contains(type) && !type.equals(ResourceType.RESOURCE_CLAIMS)) {
            admission = null;
        }
    }

    /** Returns the fields of a node that are worth caching. Its heartbeats change none of them. */
    public static Document reduceNode(Document node) {
        return Document.empty()
                .edit(root -> {
                    ObjectNode labels =
                            root.putObject("metadata").put("name", node.name()).putObject("labels");
                    node.at("metadata", "labels").forEachEntry(labels::set);
                    root.putObject("spec")
                            .put("unschedulable", node.at("spec", "unschedulable").asBoolean())
                            .putArray("taints")
                            .addAll(node.items("spec", "taints"));
                    ObjectNode status = root.putObject("status");
                    node.at("status", "allocatable")
                            .forEachEntry(status.putObject("allocatable")::set);
                    status.putArray("conditions")
                            .addObject()
                            .put("type", "Ready")
                            .put("status", ObjectFields.conditionStatus(node, "Ready"));
                });
    }

    /**
     * Notes that a pod has changed.
     *
     * @param after empty if the pod holds no capacity
     */
    public void onPodChanged(ResourceKey key, Optional<PodLoad> after) {
        Optional<PodLoad> before = Optional.ofNullable(pods.get(key));
        if (!after.equals(before)) {
            before.ifPresent(pod -> add(pod, -1));
            after.ifPresent(pod -> add(pod, 1));
            pods.compute(key, (_, _) -> after.orElse(null));
        }
    }

    private void add(PodLoad pod, int sign) {
        Load load = loads.computeIfAbsent(pod.node(), _ -> new Load());
        load.add(pod, sign);
        if (load.used.pods() == 0) {
            loads.remove(pod.node());
        }
        outdatedNodes.add(pod.node());
    }

    public MemberInventory.Validation collect(
            MemberSnapshot snapshot, String version, Set<String> apis) {

        try {
            return new MemberInventory.Valid(summarize(snapshot, version, apis));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return new MemberInventory.Quarantined(String.valueOf(e.getMessage()));
        }
    }

    private MemberInventory summarize(MemberSnapshot snapshot, String version, Set<String> apis) {
        if (!listedTypes.equals(snapshot.objects().keySet())) {
            listedTypes = Set.copyOf(snapshot.objects().keySet());
            admission = null;
            devices = null;
        }
        if (devices == null) {
            nodes = null;
            devices = DeviceSummary.of(snapshot);
        }
        if (nodes == null) {
            inventory = null;
            nodes =
                    readNodes(
                            snapshot.all(ResourceType.NODES).stream().map(devices::addTo).toList());
            outdatedNodes.addAll(counts.keySet());
            outdatedNodes.addAll(nodes.empty().keySet());
        }
        for (String node : List.copyOf(outdatedNodes)) {
            inventory = null;
            recount(node, Optional.ofNullable(nodes.empty().get(node)), snapshot);
            outdatedNodes.remove(node);
        }
        if (admission == null) {
            inventory = null;
            admission = AdmissionSummary.of(snapshot);
        }
        if (storage == null) {
            storage = storage(snapshot);
        }
        if (inventory == null
                || !inventory.kubernetesVersion().equals(version)
                || !inventory.apis().equals(apis)) {
            inventory =
                    new MemberInventory(
                            version,
                            apis,
                            CapacityHistogram.of(shapes),
                            nodes.pools(),
                            nodes.allocatable(),
                            foreign,
                            storage,
                            admission,
                            devices.catalog(),
                            releases.values().stream().limit(MAX_RELEASES).toList());
        }
        return inventory;
    }

    private void recount(String name, Optional<NodeShape> empty, MemberSnapshot snapshot) {
        Load load = loads.getOrDefault(name, new Load());
        Optional<Document> node = snapshot.find(ResourceKey.of(ResourceType.NODES, name));
        Optional<NumaTopology> numa =
                snapshot.find(ResourceKey.of(NodeTopologies.TYPE, name))
                        .flatMap(object ->
                                topologies.computeIfAbsent(name, _ -> NodeTopologies.read(object)));
        Count before = counts.getOrDefault(name, new Count(Optional.empty(), ResourceVector.ZERO));
        var after =
                new Count(
                        empty.map(shape ->
                                new NodeShape(
                                        shape.allocatable(),
                                        shape.free().minus(load.used).max(ResourceVector.ZERO),
                                        1,
                                        shape.pool(),
                                        numa)),
                        node.map(found -> offeredPart(load.foreign, found))
                                .orElse(ResourceVector.ZERO));
        foreign = foreign.minus(before.foreign()).plus(after.foreign());
        before.shape().ifPresent(shapes::remove);
        after.shape().ifPresent(shapes::add);
        counts.compute(name, (_, _) -> node.isPresent() ? after : null);
        releases.remove(name);
        after.shape()
                .filter(_ -> !load.terminatingOwners.isEmpty())
                .ifPresent(shape ->
                        releases.put(
                                name,
                                new MemberInventory.Release(
                                        shape.free(),
                                        shape.free().plus(load.terminating),
                                        Set.copyOf(load.terminatingOwners.elementSet()))));
    }

    /**
     * A pod with {@code nodeName} bypasses the scheduler, so it can name resources that do not
     * exist.
     */
    private static ResourceVector offeredPart(ResourceVector requests, Document node) {
        return new ResourceVector(
                requests.cpu(),
                requests.memory(),
                requests.ephemeralStorage(),
                requests.pods(),
                Maps.filterKeys(
                        requests.extended(),
                        name ->
                                name.startsWith(DeviceCatalog.PREFIX)
                                        || node.has("status", "allocatable", name)));
    }

    private static ResourceVector allocatableOf(Document node) {
        try {
            ResourceVector amounts = ResourceVector.parse(node.textMap("status", "allocatable"));
            if (!amounts.max(ResourceVector.ZERO).equals(amounts)) {
                throw new IllegalArgumentException(
                        "resource quantities must not be negative: "
                                + MessageText.pairs(amounts.toResourceList()));
            }
            return amounts;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("node " + node.name() + ": " + e.getMessage(), e);
        }
    }

    private static Nodes readNodes(List<Document> all) {
        List<NodePools.Group> pools = NodePools.of(all);
        Map<String, NodeShape> schedulable = new HashMap<>();
        for (int pool = 0; pool < pools.size(); pool++) {
            for (Document node : pools.get(pool).nodes()) {
                if (isSchedulable(node)) {
                    ResourceVector allocatable = allocatableOf(node);
                    schedulable.put(node.name(), new NodeShape(allocatable, allocatable, 1, pool));
                }
            }
        }
        return new Nodes(
                pools.stream().map(NodePools.Group::pool).toList(),
                schedulable,
                schedulable.values().stream()
                        .map(NodeShape::allocatable)
                        .reduce(ResourceVector.ZERO, ResourceVector::plus));
    }

    private static boolean isSchedulable(Document node) {

        return ObjectFields.isReady(node) && !node.at("spec", "unschedulable").asBoolean();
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
