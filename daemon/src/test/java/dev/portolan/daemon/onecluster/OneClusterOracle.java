package dev.portolan.daemon.onecluster;

import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.TestFederation;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.fabric8.kubernetes.client.KubernetesClient;

import org.awaitility.core.ConditionTimeoutException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A federation of three real control planes, beside a fourth that has all their nodes. Both sides
 * get the same manifests, in the namespace {@code default}.
 */
final class OneClusterOracle implements AutoCloseable {
    static final List<String> MEMBERS = List.of("alpha", "beta", "gamma");

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int NETWORK_OCTET = 166;
    private static final Namespace DEFAULT = Namespace.of("default");

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Map<String, ControlPlane> members = new TreeMap<>();
    private final ControlPlane reference;
    private final TestFederation federation;

    /** The one cluster comes first, so that a wrong expectation fails there. */
    private final List<Side> sides;

    /** The API that a user calls, and the pods behind it. */
    record Side(String name, KubernetesClient api, PodLedger pods, List<ControlPlane> clusters) {
        /** Returns true if {@code kubectl rollout status} would end. */
        boolean hasRolledOut(String kind, String app) {
            Document workload =
                    Document.parse(
                            api.raw(
                                    "/apis/apps/v1/namespaces/default/%ss/%s"
                                            .formatted(kind.toLowerCase(Locale.ROOT), app)));
            return workload.at("status", "observedGeneration")
                            .equals(workload.at("metadata", "generation"))
                    && Stream.of("replicas", "updatedReplicas", "availableReplicas")
                            .allMatch(count ->
                                    workload.at("status", count).asInt()
                                            == workload.at("spec", "replicas").asInt());
        }
    }

    OneClusterOracle(Path directory) throws Exception {
        try {
            var single = new PodLedger("one");
            var federated = new PodLedger("federation");
            reference = ControlPlane.start(directory.resolve("one"), single, lifecycle);
            for (String name : MEMBERS) {
                members.put(
                        name, ControlPlane.start(directory.resolve(name), federated, lifecycle));
            }
            federation =
                    lifecycle.add(
                            "federation",
                            TestFederation.start(
                                    SimulatedFleetSpec.demo().first(0).onFreePorts(NETWORK_OCTET),
                                    1,
                                    PortolanConfig.Telemetry.DEFAULTS,
                                    new PortolanNode.LoopTiming(
                                            MembersOptions.DEFAULTS, ReplicationOptions.DEFAULTS)));
            members.forEach(this::join);
            KubernetesClient control =
                    lifecycle.add(
                            "client",
                            ControlPlane.connect(Files.readString(federation.kubeconfig())));
            sides =
                    List.of(
                            new Side("one cluster", reference.client(), single, List.of(reference)),
                            new Side(
                                    "the federation",
                                    control,
                                    federated,
                                    List.copyOf(members.values())));
        } catch (Exception e) {
            lifecycle.close();
            throw e;
        }
    }

    private void join(String name, ControlPlane member) {
        federation.apply(
                Namespace.NONE,
                """
                apiVersion: v1
                kind: Secret
                metadata: {name: %1$s, namespace: portolan-system}
                stringData:
                  kubeconfig: |
                %2$s
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: MemberCluster
                metadata: {name: %1$s}
                spec: {credentialsRef: {namespace: portolan-system, name: %1$s}}
                """
                        .formatted(name, member.kubeconfig().indent(4)));
    }

    /**
     * Deletes all workloads, and replaces the nodes.
     *
     * @param gpus the GPUs of each node, for each of the {@link #MEMBERS}
     */
    void reset(List<List<Integer>> gpus) {
        for (Side side : sides) {
            side.api().apps().deployments().inNamespace(DEFAULT.name()).delete();
            side.api().apps().replicaSets().inNamespace(DEFAULT.name()).delete();
            side.api().apps().statefulSets().inNamespace(DEFAULT.name()).delete();
            side.api().batch().v1().cronjobs().inNamespace(DEFAULT.name()).delete();
            side.api().batch().v1().jobs().inNamespace(DEFAULT.name()).delete();
            side.api().replicationControllers().inNamespace(DEFAULT.name()).delete();
            side.api().apps().daemonSets().inNamespace(DEFAULT.name()).delete();
            side.api()
                    .pods()
                    .inNamespace(DEFAULT.name())
                    .withoutLabel("owned")
                    .list()
                    .getItems()
                    .forEach(pod -> side.api().resource(pod).delete());
            side.api().persistentVolumeClaims().inNamespace(DEFAULT.name()).delete();
        }
        for (ControlPlane cluster : clusters()) {
            await("all pods are gone").atMost(TIMEOUT).until(() -> cluster.pods().isEmpty());
            cluster.client().nodes().delete();
            cluster.client().persistentVolumes().delete();
            cluster.client().resourceQuotas().inNamespace(DEFAULT.name()).delete();
            cluster.labelNamespace("");
            cluster.client().limitRanges().inNamespace(DEFAULT.name()).delete();
        }
        awaitNodes(0);
        for (int member = 0; member < MEMBERS.size(); member++) {
            for (int node = 0; node < gpus.get(member).size(); node++) {
                String name = MEMBERS.get(member) + "-" + node;
                reference.addNode(name, gpus.get(member).get(node));
                members.get(MEMBERS.get(member)).addNode(name, gpus.get(member).get(node));
            }
        }
        awaitNodes(gpus.stream().mapToInt(List::size).sum());
    }

    private void awaitNodes(int count) {
        await(count + " nodes are known")
                .atMost(TIMEOUT)
                .until(() ->
                        federation.members().stream()
                                        .filter(MemberCluster::isReady)
                                        .flatMap(member -> member.status().nodeShapes().stream())
                                        .mapToInt(NodeShape::count)
                                        .sum()
                                == count);
    }

    /** Divides all workloads among the members. */
    void divide(ReplicaRule.Division division) {
        applyPolicy(division, List.of());
    }

    /** Fills some members one after the other. */
    void prefer(String... order) {
        applyPolicy(ReplicaRule.Division.Even, List.of(order));
    }

    private void applyPolicy(ReplicaRule.Division division, List<String> order) {
        String group = "{name: %1$s, clusterAffinity: {clusterNames: [%1$s]}}";
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}, {apiVersion: apps/v1, kind: StatefulSet},
                    {apiVersion: v1, kind: ReplicationController}, {apiVersion: apps/v1, kind: ReplicaSet}, {apiVersion: batch/v1, kind: Job}, {apiVersion: batch/v1, kind: CronJob},
                    {apiVersion: apps/v1, kind: DaemonSet}, {apiVersion: v1, kind: Pod}, {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet}]
                  replicas: {mode: Divide, division: %s}
                  clusterGroups: %s
                """
                        .formatted(division, order.stream().map(group::formatted).toList()));
    }

    ControlPlane member(String name) {
        return members.get(name);
    }

    Side federated() {
        return sides.getLast();
    }

    void patchNode(String node, String patch) {
        clusters().forEach(cluster -> cluster.patchNode(node, patch));
    }

    void drain(String node) {
        patchNode(node, "{\"spec\": {\"unschedulable\": true}}");
        deletePodsOn(node);
    }

    /** Removes a node as the cloud controller does, and then its pods as their collector does. */
    void lose(String node) {
        clusters().forEach(cluster -> cluster.client().nodes().withName(node).delete());
        deletePodsOn(node);
    }

    private void deletePodsOn(String node) {
        clusters()
                .forEach(cluster ->
                        cluster.client()
                                .pods()
                                .inNamespace(DEFAULT.name())
                                .withField("spec.nodeName", node)
                                .delete());
    }

    /** Gives a node two devices of the class {@code gpu}. */
    void addDevices(String member, String memory) {
        String manifests =
                """
                apiVersion: resource.k8s.io/v1
                kind: DeviceClass
                metadata: {name: gpu}
                spec: {selectors: [{cel: {expression: "device.driver == 'gpu.example.com'"}}]}
                ---
                apiVersion: resource.k8s.io/v1
                kind: ResourceSlice
                metadata: {name: %1$s}
                spec:
                  driver: gpu.example.com
                  nodeName: %1$s-0
                  pool: {name: %1$s, generation: 1, resourceSliceCount: 1}
                  devices: [{name: a, capacity: {memory: {value: %2$s}}}, {name: b, capacity: {memory: {value: %2$s}}}]
                """
                        .formatted(member, memory);
        List.of(reference, member(member)).forEach(cluster -> cluster.apply(manifests));
    }

    TestFederation control() {
        return federation;
    }

    void uncordon(String node) {
        patchNode(node, "{\"spec\": {\"unschedulable\": false}}");
    }

    void finish(String app) {
        clusters()
                .forEach(cluster ->
                        cluster.runningPods(app).forEach(pod -> cluster.end(pod, "Succeeded")));
    }

    /** Lets one running pod of an application fail on each side. */
    void fail(String app) {
        for (Side side : sides) {
            side.clusters().stream()
                    .flatMap(cluster ->
                            cluster.runningPods(app).stream().map(pod -> Map.entry(cluster, pod)))
                    .findFirst()
                    .ifPresent(found -> found.getKey().end(found.getValue(), "Failed"));
        }
    }

    /** Returns the number of different assignments that a workload has had, up to ten. */
    int decisions(App app) {
        return placementOf(app).status().history().size();
    }

    Placement placementOf(App app) {
        return federation.client().list(ResourceType.PLACEMENTS, DEFAULT).stream()
                .map(Placement::read)
                .filter(placement -> placement.workload().name().equals(app.name()))
                .findFirst()
                .orElseThrow();
    }

    /** Applies an object that only real clusters know, and waits until all members report it. */
    void installInClusters(String manifest, Predicate<PodAdmission> isReported) {
        clusters().forEach(cluster -> cluster.apply(manifest));
        await().atMost(TIMEOUT)
                .until(() ->
                        federation.members().stream()
                                .allMatch(member -> isReported.test(member.status().admission())));
    }

    void apply(String manifest) {
        sides.forEach(side ->
                side.api().resource(manifest).inNamespace(DEFAULT.name()).serverSideApply());
    }

    void addPriorityClass(String name) {
        String manifest =
                "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata: {name: %s}\nvalue: 1000"
                        .formatted(name);
        federation.apply(Namespace.NONE, manifest);
        installInClusters(manifest, admission -> admission.priorityClasses().contains(name));
    }

    void defaultMemory(String amount) {
        installInClusters(
                """
                apiVersion: v1
                kind: LimitRange
                metadata: {name: defaults, namespace: default}
                spec: {limits: [{type: Container, defaultRequest: {memory: %s}}]}
                """
                        .formatted(amount),
                admission -> !admission.defaultRequests().isEmpty());
    }

    void startRound() {
        sides.forEach(side -> side.pods().startRound());
    }

    void check(Consumer<Side> assertion) {
        sides.forEach(side -> check(side, assertion));
    }

    private static void check(Side side, Consumer<Side> assertion) {
        try {
            assertion.accept(side);
        } catch (AssertionError e) {
            throw new AssertionError("in " + side.name() + ": " + e.getMessage(), e);
        }
    }

    void eventually(Consumer<Side> assertion) {
        try {
            for (Side side : sides) {
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(
                                (count, _) -> Duration.ofMillis(Math.min(200L * count, 2_000)))
                        .untilAsserted(() -> check(side, assertion));
            }
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + describePlacements(), e);
        }
    }

    /** Waits until no pod has changed for a while, which is how a bad update ends. */
    void awaitStandstill() {
        var last = new AtomicReference<List<String>>(List.of());
        await("no pod changes")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .until(() -> {
                    List<String> versions =
                            clusters().stream()
                                    .flatMap(cluster -> cluster.pods().stream())
                                    .map(pod -> pod.getMetadata().getResourceVersion())
                                    .toList();
                    return versions.equals(last.getAndSet(versions));
                });
    }

    /** Returns the decisions and the members' reports, for the message of a failure. */
    String describePlacements() {
        return federation.client().list(ResourceType.PLACEMENTS, DEFAULT).stream()
                        .map(placement ->
                                "\n%s: %s\n  %s"
                                        .formatted(
                                                placement.name(),
                                                placement.at("status", "history"),
                                                placement.text("status", "reason")
                                                        + placement.at("status", "clusters")))
                        .collect(Collectors.joining())
                + members.values().stream()
                        .flatMap(member -> member.pods().stream())
                        .map(pod -> pod.getMetadata().getName() + "@" + pod.getSpec().getNodeName())
                        .collect(Collectors.joining(" ", "\npods: ", ""));
    }

    List<ControlPlane> clusters() {
        return Stream.concat(Stream.of(reference), members.values().stream()).toList();
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
