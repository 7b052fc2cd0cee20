package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.summary.InventoryCollector;
import dev.portolan.members.summary.MemberInventory;
import dev.portolan.members.summary.MemberSummary;
import dev.portolan.members.summary.NodeTopologies;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tests the capacity summary that the scheduler gets for a member. A node pool groups nodes by
 * taints and labels, and a node shape groups those of equal capacity. Portolan has placed only the
 * workload {@code web}; all other pods are foreign. An inventory with an impossible value is
 * quarantined, that is, rejected as a whole.
 */
class InventoryCollectorTest {
    private final Map<ResourceType, Map<ResourceKey, Document>> objects = new HashMap<>();

    @Test
    void groupsNodesByFreeCapacityAndCountsForeignPods() {
        putNode("n1", "4");
        putNode("n2", "4");
        putNode("n3", "8");
        putPod("ours", "n1", "1500m", "web");
        putPod("foreign", "n1", "500m", "stranger");
        MemberInventory inventory = validInventory();
        assertThat(inventory.nodeShapes())
                .extracting(NodeShape::count, shape -> shape.free().cpu().value())
                .containsExactlyInAnyOrder(
                        org.assertj.core.groups.Tuple.tuple(1, 8000L),
                        org.assertj.core.groups.Tuple.tuple(1, 4000L),
                        org.assertj.core.groups.Tuple.tuple(1, 2000L));
        assertThat(inventory.allocatable().cpu().value()).isEqualTo(16_000);
        assertThat(inventory.foreign().cpu().value()).isEqualTo(500);
        assertThat(inventory.foreign().pods()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'attributes': [{'name': 'topologyManagerPolicy', 'value': 'restricted'}]  | 3  | freeCpus=[0, 3], podScope=false, spanAbove=4
                    'topologyPolicies': ['SingleNUMANodePodLevel']                            | 3  | freeCpus=[0, 3], podScope=true, spanAbove=0
                    'attributes': [{'name': 'topologyManagerPolicy', 'value': 'best-effort'}] | 3  | numa=Optional.empty
                    'topologyPolicies': ['SingleNUMANodeContainerLevel']                      | 0  | numa=Optional.empty
                    'topologyPolicies': ['Restricted']                                        | -1 | freeCpus=[],
                    """)
    void readsTheFreeCpusOfNumaNodes(String policy, int cpus, String expected) {
        putNode("n1", "8");
        String zone =
                "{'name': 'node-%d', 'type': 'Node', 'resources': [{'name': 'cpu', 'capacity': 4,"
                        + " 'allocatable': %d, 'available': '%2$d'}]}";
        put(
                NodeTopologies.TYPE,
                json(
                        "{'metadata': {'name': 'n1'}, %s, 'zones': [%s, %s]}"
                                .formatted(
                                        policy, zone.formatted(10, cpus), zone.formatted(2, 0))));

        assertThat(collect().toString()).contains(expected);
    }

    @Test
    void terminatedAndUnboundPodsUseNoCapacity() {
        putNode("n1", "4");
        putPod("pending", "", "1", "web");
        put(
                ResourceType.PODS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'done'}, 'status': {'phase': 'Succeeded'},
                         'spec': {'nodeName': 'n1', 'containers': [{'resources': {'requests': {'cpu': '1'}}}]}}
                        """));
        assertThat(validInventory().nodeShapes().getFirst().free().cpu().value()).isEqualTo(4000);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    cordoned  | {'metadata':{'name':'x'},'spec':{'unschedulable':true},'status':{'allocatable':{'cpu':'9'},'conditions':[{'type':'Ready','status':'True'}]}}
                    not ready | {'metadata':{'name':'x'},'status':{'allocatable':{'cpu':'9'},'conditions':[{'type':'Ready','status':'False'}]}}
                    """)
    void excludesUnschedulableNodes(String description, String node) {
        putNode("n1", "4");
        put(ResourceType.NODES, json(node));
        assertThat(validInventory().allocatable().cpu().value()).as(description).isEqualTo(4000);
    }

    @Test
    void anOvercommittedNodeHasNothingFree() {
        putNode("n1", "1");
        putPod("big", "n1", "3", "web");
        assertThat(validInventory().nodeShapes().getFirst().free().cpu().value()).isZero();
    }

    @Test
    void quarantinesInvalidQuantities() {
        putNode("n1", "4");
        putNode("n2", "-2");
        assertThat(collect())
                .isInstanceOfSatisfying(
                        MemberInventory.Quarantined.class,
                        quarantined ->
                                assertThat(quarantined.reason()).contains("node n2", "negative"));

        putNode("n2", "lots");
        assertThat(collect())
                .isInstanceOfSatisfying(
                        MemberInventory.Quarantined.class,
                        quarantined -> assertThat(quarantined.reason()).contains("\"lots\""));
    }

    @Test
    void sumsCsiCapacityPerStorageClass() {
        put(
                ResourceType.STORAGE_CLASSES,
                json(
                        """
                        {'metadata': {'name': 'gp3', 'annotations':
                            {'storageclass.kubernetes.io/is-default-class': 'true'}}, 'provisioner': 'ebs'}
                        """));
        put(
                InventoryCollector.STORAGE_CAPACITIES,
                json("{'metadata':{'name':'c1'},'storageClassName':'gp3','capacity':'10Gi'}"));
        put(
                InventoryCollector.STORAGE_CAPACITIES,
                json("{'metadata':{'name':'c2'},'storageClassName':'gp3','capacity':'5Gi'}"));
        var offer = validInventory().storage().getFirst();
        assertThat(offer.isDefault()).isTrue();
        assertThat(offer.free()).hasToString("15Gi");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    containers add up          | {'containers':[{'resources':{'requests':{'cpu':'1'}}},{'resources':{'requests':{'cpu':'1'}}}]} | 2
                    a large init container     | {'containers':[{'resources':{'requests':{'cpu':'1'}}}],'initContainers':[{'resources':{'requests':{'cpu':'3'}}}]} | 3
                    a sidecar adds             | {'containers':[{'resources':{'requests':{'cpu':'1'}}}],'initContainers':[{'restartPolicy':'Always','resources':{'requests':{'cpu':'3'}}}]} | 4
                    a pod-level request        | {'containers':[{'resources':{'requests':{'cpu':'1'}}}],'resources':{'requests':{'cpu':'8'}}} | 8
                    only a pod-level limit     | {'containers':[{}],'resources':{'limits':{'cpu':'8'}},'overhead':{'cpu':'1'}} | 9
                    a request below that limit | {'containers':[{'resources':{'requests':{'cpu':'1'}}}],'resources':{'limits':{'cpu':'8'}}} | 1
                    overhead adds              | {'containers':[{}],'overhead':{'cpu':'250m'}} | 250m
                    """)
    void computesEffectivePodRequests(String description, String spec, String cpu) {
        ResourceVector requests = TestCaches.record(json("{'spec': " + spec + "}")).requests();
        assertThat(requests.cpu()).as(description).hasToString(cpu);
        assertThat(requests.pods()).isEqualTo(1);
    }

    @Test
    void reportsTheHardTaintsOfANode() {
        putNode("n1", "4");
        editNode(
                "n1",
                root -> {
                    var taints = root.withObject("/spec").putArray("taints");
                    taints.addObject().put("key", "gpu").put("effect", "NoSchedule");
                    taints.addObject().put("key", "spot").put("effect", "PreferNoSchedule");
                });
        putNode("n2", "8");

        MemberInventory inventory = validInventory();
        NodeShape tainted = inventory.nodeShapes().getLast();
        assertThat(tainted.free().cpu().value()).isEqualTo(4000);
        assertThat(inventory.nodePools().get(tainted.pool()).taints())
                .extracting(Taint::key)
                .containsExactly("gpu");
    }

    @Test
    void theInventoryOfFiveThousandDifferentNodesStaysSmall() {
        for (int i = 0; i < 5000; i++) {
            int number = i;
            putNode("n" + i, (1000 + i) + "m");
            editNode(
                    "n" + i,
                    root ->
                            root.withObject("/metadata/labels")
                                    .put("kubernetes.io/arch", number == 7 ? "arm64" : "amd64")
                                    .put("worker", "")
                                    .put("zone", "z" + number % 3)
                                    .put("rack", "r" + number % 100));
        }

        MemberInventory inventory = validInventory();
        assertThat(Json.tree(inventory).toString()).hasSizeLessThan(20_000);
        assertThat(inventory.nodeShapes())
                .as("the emptiest nodes are hardly merged")
                .anyMatch(shape -> shape.free().cpu().value() >= 5_990);
        assertThat(inventory.nodePools())
                .allSatisfy(pool ->
                        assertThat(Json.read(Json.tree(pool), NodePool.class)).isEqualTo(pool));
        assertThat(inventory.nodeShapes())
                .filteredOn(shape ->
                        inventory.nodePools().get(shape.pool()).labels().containsValue("arm64"))
                .singleElement()
                .returns(1, NodeShape::count);
        long total = inventory.allocatable().cpu().value();
        assertThat(
                        inventory.nodeShapes().stream()
                                .mapToLong(shape -> shape.free().cpu().value() * shape.count())
                                .sum())
                .isBetween(total - 5000, total);
    }

    @Test
    void podsThatBypassTheSchedulerDoNotSpoilTheInventory() {
        putNode("n1", "4");
        putPod("huge", "n1", "100E", "stranger");
        putPod("nowhere", "no-such-node", "1000", "stranger");
        putPod("exotic", "n1", "1', 'example.org/made-up': '1", "stranger");

        assertThat(validInventory().foreign().toResourceList())
                .isEqualTo(Map.of("cpu", "1", "pods", "2"));
    }

    private void editNode(String node, Consumer<ObjectNode> change) {
        put(
                ResourceType.NODES,
                objects.get(ResourceType.NODES)
                        .get(ResourceKey.of(ResourceType.NODES, node))
                        .edit(change));
    }

    private MemberInventory validInventory() {
        return ((MemberInventory.Valid) collect()).inventory();
    }

    private MemberInventory.Validation collect() {
        MemberSummary summary = TestCaches.summarize(new SummaryCollector(), objects);
        var snapshot = TestCaches.snapshot(objects, summary);
        var pods = new PodIndex();
        var collector = new InventoryCollector();
        PodIndex.Affected affected =
                pods.update(snapshot, snapshot.changedSince(MemberSnapshot.EMPTY));
        affected.pods()
                .forEach(key ->
                        collector.onForeignChanged(
                                key,
                                snapshot.findPods(key)
                                        .filter(_ -> !pods.rootOwnerOf(key).name().equals("web"))));
        return collector.collect(
                snapshot, summary.nodes(), pods::rootOwnerOf, "v1.36.0", Set.of("v1/Pod"));
    }

    private void putNode(String name, String cpu) {
        put(
                ResourceType.NODES,
                json(
                        """
                        {'metadata': {'name': '%s'},
                         'status': {'allocatable': {'cpu': '%s', 'pods': '110'},
                                    'conditions': [{'type': 'Ready', 'status': 'True'}]}}
                        """
                                .formatted(name, cpu)));
    }

    private void putPod(String name, String node, String cpu, String owner) {
        put(
                ResourceType.REPLICA_SETS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': '%s-rs', 'ownerReferences': [
                            {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': '%s', 'controller': true}]}}
                        """
                                .formatted(owner, owner)));
        put(
                ResourceType.PODS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': '%s', 'ownerReferences': [
                            {'apiVersion': 'apps/v1', 'kind': 'ReplicaSet', 'name': '%s-rs', 'controller': true}]},
                         'spec': {'nodeName': '%s', 'containers': [{'resources': {'requests': {'cpu': '%s'}}}]},
                         'status': {'phase': 'Running'}}
                        """
                                .formatted(name, owner, node, cpu)));
    }

    private void put(ResourceType type, Document object) {
        objects.computeIfAbsent(type, _ -> new HashMap<>())
                .put(
                        new ResourceKey(type, object.namespace(), object.name()),
                        type.equals(ResourceType.NODES)
                                ? SummaryCollector.reduceNode(object)
                                : object);
    }
}
