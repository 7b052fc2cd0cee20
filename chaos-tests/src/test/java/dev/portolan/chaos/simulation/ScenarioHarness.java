package dev.portolan.chaos.simulation;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.scheduler.Scheduler;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A fixture for scripted tests of the real scheduler and scheduling loop, with members whose pods
 * take time to start and stop. It provides one policy for all Deployments in the namespace {@code
 * shop}, and the priority classes {@code low}, {@code normal}, {@code high} and {@code
 * non-preempting}, which is as high as {@code high}.
 */
final class ScenarioHarness {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Duration SETTLE_TIME = Duration.ofMinutes(2);
    private static final Map<String, ResourceType> TYPES =
            Map.of(
                    "Deployment",
                    ResourceType.DEPLOYMENTS,
                    "PlacementPolicy",
                    ResourceType.PLACEMENT_POLICIES,
                    "PodDisruptionBudget",
                    ResourceType.DISRUPTION_BUDGETS,
                    "RoleBinding",
                    ResourceType.ROLE_BINDINGS,
                    "ClusterRole",
                    ResourceType.CLUSTER_ROLES,
                    "MemberCluster",
                    ResourceType.MEMBER_CLUSTERS,
                    "ProtectedApplication",
                    ResourceType.PROTECTED_APPLICATIONS,
                    "PriorityClass",
                    ResourceType.PRIORITY_CLASSES);

    private final PlacementSimulation.World world;
    private final List<String> allowedViolations;

    private ScenarioHarness(PlacementSimulation.World world, List<String> allowedViolations) {
        this.allowedViolations = allowedViolations;
        this.world = world;
    }

    static void run(Consumer<ScenarioHarness> steps) {
        run(EnabledFaults.none(), 1, steps);
    }

    static void run(EnabledFaults faults, long seed, Consumer<ScenarioHarness> steps) {
        List<String> allowed = new ArrayList<>();
        SimulationScenario scenario =
                new SimulationScenario() {
                    @Override
                    public String name() {
                        return "scripted";
                    }

                    @Override
                    public void run(PlacementSimulation.World world) {
                        ScenarioHarness harness = new ScenarioHarness(world, allowed);
                        Map.of("low", -10, "normal", 0, "high", 1000)
                                .forEach((name, value) ->
                                        harness.put(priorityClass(name, value, "")));
                        harness.put(
                                priorityClass(
                                        "non-preempting",
                                        1000,
                                        "\"preemptionPolicy\": \"Never\", "));
                        harness.put(aPolicy("all").dividing(Division.Capacity).document());
                        steps.accept(harness);
                    }
                };
        assertThat(
                        new PlacementSimulation(Scheduler.standard(), faults)
                                .run(scenario, seed)
                                .violations())
                .filteredOn(violation -> allowed.stream().noneMatch(violation::contains))
                .isEmpty();
    }

    /**
     * Accepts invariant violations whose message contains the text. The invariants model only
     * Deployments, and neither preemption nor RBAC. Every other violation fails the test.
     */
    void allowViolation(String text) {
        allowedViolations.add(text);
    }

    /** Accepts that a Deployment loses all of its replicas. */
    void allowFullPreemption(String deployment) {
        allowViolation("shop/" + deployment + "-deployment lost its last copy");
        allowViolation("shop/" + deployment + "-deployment was stopped");
    }

    /** Joins a member with the given number of single-core nodes. */
    void join(String name, int nodes) {
        MemberModel member = new MemberModel(new ClusterName(name), "cloud");
        for (int i = 0; i < nodes; i++) {
            member.addNode(
                    new ResourceVector(
                            Millicores.ofCores(1),
                            Bytes.ofGibi(4),
                            Bytes.ofGibi(100),
                            30,
                            Map.of()));
        }
        world.fleet().join(member);
        settle();
    }

    void put(Document object) {
        ResourceType type = TYPES.get(object.kind());
        assertThat(type).as(object.kind()).isNotNull();
        world.store().put(new ResourceKey(type, object.namespace(), object.name()), object);
    }

    /** Advances virtual time until placement has had time to converge. */
    void settle() {
        world.clock().advance(SETTLE_TIME);
    }

    FederationState state() {
        return world.store().state();
    }

    Instant now() {
        return world.clock().now();
    }

    Placement placement(String deployment) {
        return world.store()
                .state()
                .get(new ResourceKey(ResourceType.PLACEMENTS, SHOP, deployment + "-deployment"))
                .map(object -> Placement.read(object.content()))
                .orElseThrow();
    }

    Map<String, Integer> replicasByCluster(String deployment) {
        Map<String, Integer> replicasByCluster = new TreeMap<>();
        for (ClusterReplicas share : placement(deployment).spec().clusters()) {
            replicasByCluster.put(share.cluster().value(), share.replicas());
        }
        return replicasByCluster;
    }

    private static Document priorityClass(String name, int value, String extraFields) {
        return Document.parse(
                """
                {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
                 "metadata": {"name": "%s"}, %s"value": %d}
                """
                        .formatted(name, extraFields, value));
    }

    /**
     * Returns a Deployment in the namespace {@code shop}.
     *
     * @param priority the name of a priority class, or empty for none
     */
    static Document deployment(String name, int replicas, String cpu, String priority) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"name": "%1$s", "namespace": "shop", "uid": "uid-%1$s"},
                 "spec": {"replicas": %2$d, "template": {"metadata": {"labels": {"app": "%1$s"}},
                   "spec": {"priorityClassName": "%4$s", "containers": [
                     {"name": "main", "resources": {"requests": {"cpu": "%3$s", "memory": "64Mi"}}}]}}}}
                """
                        .formatted(name, replicas, cpu, priority));
    }
}
