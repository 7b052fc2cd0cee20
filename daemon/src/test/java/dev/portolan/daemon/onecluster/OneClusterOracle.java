package dev.portolan.daemon.onecluster;

import static org.awaitility.Awaitility.await;

import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.demo.TestFederation;
import dev.portolan.daemon.node.ComponentLifecycle;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A federation of three real control planes, beside a fourth that has all their nodes. Both sides
 * get the same manifests, in the namespace {@code default}.
 */
final class OneClusterOracle implements AutoCloseable {
    static final List<String> MEMBERS = List.of("alpha", "beta", "gamma");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 166;
    private static final Namespace DEFAULT = Namespace.of("default");

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Map<String, ControlPlane> members = new TreeMap<>();
    private final ControlPlane reference;
    private final TestFederation federation;

    /** The one cluster comes first, so that a wrong expectation fails there. */
    private final List<Side> sides;

    /** The API that a user calls, and the pods behind it. */
    record Side(String name, KubernetesClient api, PodLedger pods) {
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
            var single = new PodLedger();
            var federated = new PodLedger();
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
                            new Side("one cluster", reference.client(), single),
                            new Side("the federation", control, federated));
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
            side.api().apps().statefulSets().inNamespace(DEFAULT.name()).delete();
        }
        for (ControlPlane cluster : clusters()) {
            await("all pods are gone").atMost(TIMEOUT).until(() -> cluster.pods().isEmpty());
            cluster.client().nodes().delete();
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
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}, {apiVersion: apps/v1, kind: StatefulSet}]
                  replicas: {mode: Divide, division: %s}
                """
                        .formatted(division));
    }

    void apply(String manifest) {
        sides.forEach(side ->
                side.api().resource(manifest).inNamespace(DEFAULT.name()).serverSideApply());
    }

    /** Applies an object of an administrator, which every cluster needs. */
    void install(String manifest) {
        federation.apply(Namespace.NONE, manifest);
        clusters().forEach(cluster -> cluster.client().resource(manifest).serverSideApply());
    }

    void startRound() {
        sides.forEach(side -> side.pods().startRound());
    }

    void check(Consumer<Side> assertion) {
        for (Side side : sides) {
            try {
                assertion.accept(side);
            } catch (AssertionError e) {
                throw new AssertionError("in " + side.name() + ": " + e.getMessage(), e);
            }
        }
    }

    void eventually(Consumer<Side> assertion) {
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(300))
                    .untilAsserted(() -> check(assertion));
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
                                        placement.at("status", "clusters")))
                .collect(Collectors.joining());
    }

    private List<ControlPlane> clusters() {
        return Stream.concat(Stream.of(reference), members.values().stream()).toList();
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
