package dev.portolan.members.summary;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.NumaTopology;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives a {@link MemberSummary} from successive versions of a member's nodes, pods and devices.
 * It runs in the agent, or in the leader for a member without one.
 *
 * <p>A changed pod visits no other pod, and a summary costs the number of distinct node shapes. No
 * I/O; not thread-safe.
 */
public final class SummaryCollector {
    /** The types to watch if the member allows it, beside nodes and pods. */
    public static final List<ResourceType> OPTIONAL_TYPES =
            List.of(
                    NodeTopologies.TYPE,
                    ResourceType.DEVICE_CLASSES,
                    ResourceType.RESOURCE_SLICES,
                    ResourceType.RESOURCE_CLAIMS);

    /** The taints with which node autoscalers begin a drain. */
    private static final Set<String> DRAIN_TAINTS =
            Set.of("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted");

    /**
     * Matches the keys of the taints that a new node keeps for a while after it has become ready:
     * those of Kubernetes, of node autoscalers, and of drivers such as Cilium and Amazon's for EBS.
     */
    private static final Pattern STARTUP_TAINT =
            Pattern.compile(
                    """
                    node\\.kubernetes\\.io/(not-ready|network-unavailable)\
                    |node\\.cloudprovider\\.kubernetes\\.io/uninitialized\
                    |(startup|ignore)-taint\\.cluster-autoscaler\\.kubernetes\\.io/.*\
                    |karpenter\\.sh/unregistered\
                    |.*/agent-not-ready\
                    """);

    /** The part of a node that the traits of its pods depend on. */
    private record Host(PodGroup.Binding binding, Set<String> resources) {
        static final Host NONE = new Host(PodGroup.Binding.NONE, Set.of());
        static final Host LOST = new Host(PodGroup.Binding.LOST, Set.of());

        static Host of(Document node) {
            boolean isCordoned =
                    node.at("spec", "unschedulable").asBoolean()
                            || node.items("spec", "taints").stream()
                                    .anyMatch(taint ->
                                            DRAIN_TAINTS.contains(taint.path("key").asText()));
            return new Host(
                    isCordoned ? PodGroup.Binding.CORDONED : PodGroup.Binding.BOUND,
                    Set.copyOf(node.textMap("status", "allocatable").keySet()));
        }

        /** A pod with {@code nodeName} bypasses the scheduler, so it can name any resource. */
        ResourceVector offeredPart(ResourceVector requests) {
            return requests.extended().isEmpty()
                    ? requests
                    : new ResourceVector(
                            requests.cpu(),
                            requests.memory(),
                            requests.ephemeralStorage(),
                            requests.pods(),
                            Maps.filterKeys(
                                    requests.extended(),
                                    name ->
                                            name.startsWith(DeviceCatalog.PREFIX)
                                                    || resources.contains(name)));
        }
    }

    /** The sums over the pods of one node. */
    private static final class Load {
        private final Multiset<ResourceKey> terminatingGroups = HashMultiset.create(0);
        private ResourceVector used = ResourceVector.ZERO;
        private ResourceVector terminating = ResourceVector.ZERO;

        void add(PodTallies.Tally group, int sign) {
            ResourceVector amount = group.traits.usage().times(sign);
            used = used.plus(amount);
            if (group.traits.state().isTerminating()) {
                terminating = terminating.plus(amount);
                terminatingGroups.setCount(group.key, terminatingGroups.count(group.key) + sign);
            }
        }
    }

    /**
     * @param empty the shape of each schedulable node without its pods
     */
    private record Nodes(
            List<NodePool> pools,
            Map<String, NodeShape> empty,
            ResourceVector allocatable,
            boolean lacksReady) {}

    private MemberSnapshot objects = MemberSnapshot.EMPTY;
    private Map<ResourceKey, PodRecord> pods = PersistentMap.empty();

    private final PodTallies tallies = new PodTallies();
    private final SetMultimap<String, ResourceKey> podsByNode = HashMultimap.create();
    private final Map<ResourceKey, PodTallies.Tally> tallyByPod = new HashMap<>();

    /** The pods that own other pods, once for each of those. */
    private final Multiset<ResourceKey> owningPods = HashMultiset.create();

    private final Table<ResourceKey, ResourceKey, ResourceVector> devicesByPodAndClaim =
            HashBasedTable.create();

    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, Load> loads = new HashMap<>();
    private final Map<String, NodeShape> shapeByNode = new HashMap<>();
    private final Map<String, Optional<NumaTopology>> topologies = new HashMap<>();
    private final Map<String, MemberInventory.Release> releases = new TreeMap<>();
    private final Multiset<NodeShape> shapes = HashMultiset.create();

    // Each part stays outdated until it has been computed without an error.
    private final Set<String> outdatedNodes = new HashSet<>();
    private @Nullable DeviceSummary devices;
    private @Nullable Nodes nodes;
    private @Nullable NodeSummary nodeSummary;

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
     * Returns the summary of a later version.
     *
     * @param nextObjects the nodes and the {@link #OPTIONAL_TYPES}
     * @param nextPods the pods that have not ended
     */
    public MemberSummary next(
            MemberSnapshot nextObjects,
            Map<ResourceKey, PodRecord> nextPods,
            Set<Namespace> truncatedNamespaces) {
        Set<ResourceKey> outdated = new TreeSet<>(PersistentMap.changedKeys(pods, nextPods));
        for (ResourceKey pod : List.copyOf(outdated)) {
            countOwningPod(pods.get(pod), -1, outdated);
            countOwningPod(nextPods.get(pod), 1, outdated);
        }
        for (ResourceKey key : nextObjects.changedSince(objects)) {
            outdated.addAll(onChanged(key, nextObjects.find(key)));
        }
        if (!nextObjects.types().equals(objects.types())) {
            devices = null;
        }
        for (ResourceKey pod : outdated) {
            Optional.ofNullable(pods.get(pod)).ifPresent(this::remove);
            Optional.ofNullable(nextPods.get(pod)).ifPresent(this::add);
        }
        objects = nextObjects;
        pods = nextPods;
        return new MemberSummary(trySummarizeNodes(), tallies.groups(), truncatedNamespaces);
    }

    private void countOwningPod(@Nullable PodRecord pod, int sign, Set<ResourceKey> outdated) {
        if (pod != null && pod.spec().isOwnedBy("Pod")) {
            var owner =
                    new ResourceKey(
                            ResourceType.PODS,
                            pod.key().namespace(),
                            pod.spec().owner().orElseThrow().name());
            owningPods.setCount(owner, owningPods.count(owner) + sign);
            outdated.add(owner);
        }
    }

    /** Follows a change of another object than a pod, and returns the pods that it affects. */
    private Collection<ResourceKey> onChanged(ResourceKey key, Optional<Document> after) {
        if (key.type().equals(ResourceType.NODES)) {
            nodes = null;
            outdatedNodes.add(key.name());
            Optional<Host> host = after.map(Host::of);
            if (!host.equals(Optional.ofNullable(hosts.get(key.name())))) {
                hosts.compute(key.name(), (_, _) -> host.orElse(null));
                return podsByNode.get(key.name());
            }
        } else if (key.type().equals(ResourceType.RESOURCE_CLAIMS)) {
            Optional<ResourceKey> former = objects.find(key).flatMap(DeviceSummary::holderOf);
            Optional<ResourceKey> holder = after.flatMap(DeviceSummary::holderOf);
            former.ifPresent(pod -> devicesByPodAndClaim.remove(pod, key));
            holder.ifPresent(pod ->
                    devicesByPodAndClaim.put(
                            pod, key, DeviceSummary.allocatedTo(after.orElseThrow())));
            return Stream.concat(former.stream(), holder.stream()).toList();
        } else if (key.type().equals(NodeTopologies.TYPE)) {
            topologies.remove(key.name());
            outdatedNodes.add(key.name());
        } else if (OPTIONAL_TYPES.contains(key.type())) {
            devices = null;
        }
        return List.of();
    }

    private void add(PodRecord pod) {
        PodTallies.Tally tally = tallies.add(pod, traitsOf(pod));
        tallyByPod.put(pod.key(), tally);
        if (!pod.node().isEmpty()) {
            podsByNode.put(pod.node(), pod.key());
            loads.computeIfAbsent(pod.node(), _ -> new Load()).add(tally, 1);
            outdatedNodes.add(pod.node());
        }
    }

    private void remove(PodRecord pod) {
        PodTallies.Tally tally = requireNonNull(tallyByPod.remove(pod.key()));
        tallies.remove(pod, tally);
        if (podsByNode.remove(pod.node(), pod.key())) {
            requireNonNull(loads.get(pod.node())).add(tally, -1);
            if (!podsByNode.containsKey(pod.node())) {
                loads.remove(pod.node());
            }
            outdatedNodes.add(pod.node());
        }
    }

    private PodGroup.Traits traitsOf(PodRecord pod) {
        Host host = pod.node().isEmpty() ? Host.NONE : hosts.getOrDefault(pod.node(), Host.LOST);
        ResourceVector usage = pod.requests();
        if (devicesByPodAndClaim.containsRow(pod.key())) {
            usage =
                    devicesByPodAndClaim.row(pod.key()).values().stream()
                            .reduce(usage, ResourceVector::plus);
        }
        boolean isNamed = pod.hasStableName() || owningPods.contains(pod.key());
        return new PodGroup.Traits(
                isNamed ? pod.key().name() : "",
                isNamed ? pod.uid() : "",
                pod.spec(),
                pod.state(),
                host.binding(),
                pod.node().isEmpty() ? ResourceVector.ZERO : host.offeredPart(usage),
                pod.orphanLabels());
    }

    private NodeSummary trySummarizeNodes() {
        try {
            return summarizeNodes();
        } catch (IllegalArgumentException | ArithmeticException e) {
            return NodeSummary.invalid(String.valueOf(e.getMessage()));
        }
    }

    private NodeSummary summarizeNodes() {
        if (devices == null) {
            nodes = null;
            devices = DeviceSummary.of(objects);
        }
        if (nodes == null) {
            nodeSummary = null;
            nodes =
                    readNodes(
                            objects.all(ResourceType.NODES).stream().map(devices::addTo).toList());
            outdatedNodes.addAll(shapeByNode.keySet());
            outdatedNodes.addAll(nodes.empty().keySet());
        }
        for (String node : List.copyOf(outdatedNodes)) {
            nodeSummary = null;
            recount(node, nodes.empty().get(node));
            outdatedNodes.remove(node);
        }
        if (nodeSummary == null) {
            nodeSummary =
                    new NodeSummary(
                            CapacityHistogram.of(shapes),
                            nodes.pools(),
                            nodes.allocatable(),
                            devices.catalog(),
                            releases.values().stream().limit(NodeSummary.MAX_RELEASES).toList(),
                            nodes.lacksReady(),
                            "");
        }
        return nodeSummary;
    }

    private void recount(String name, @Nullable NodeShape empty) {
        Optional.ofNullable(shapeByNode.remove(name)).ifPresent(shapes::remove);
        releases.remove(name);
        if (empty == null) {
            return;
        }
        Load load = loads.getOrDefault(name, new Load());
        Optional<NumaTopology> numa =
                objects.find(ResourceKey.of(NodeTopologies.TYPE, name))
                        .flatMap(object ->
                                topologies.computeIfAbsent(name, _ -> NodeTopologies.read(object)));
        ResourceVector free = empty.free().minus(load.used).max(ResourceVector.ZERO);
        var shape = new NodeShape(empty.allocatable(), free, 1, empty.pool(), numa);
        shapeByNode.put(name, shape);
        shapes.add(shape);
        if (!load.terminatingGroups.isEmpty()) {
            releases.put(
                    name,
                    new MemberInventory.Release(
                            free,
                            free.plus(load.terminating),
                            Set.copyOf(load.terminatingGroups.elementSet())));
        }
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
                        .reduce(ResourceVector.ZERO, ResourceVector::plus),
                !all.isEmpty() && all.stream().noneMatch(ObjectFields::isReady));
    }

    /**
     * A node that is still starting must not count: it would fill its node group, and the replicas
     * that wait for it would leave.
     */
    private static boolean isSchedulable(Document node) {
        return ObjectFields.isReady(node)
                && !node.at("spec", "unschedulable").asBoolean()
                && node.items("spec", "taints").stream()
                        .filter(taint -> !taint.path("effect").asText().equals("PreferNoSchedule"))
                        .noneMatch(taint ->
                                STARTUP_TAINT.matcher(taint.path("key").asText()).matches());
    }
}
