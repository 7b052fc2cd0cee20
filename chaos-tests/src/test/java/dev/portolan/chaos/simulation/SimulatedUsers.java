package dev.portolan.chaos.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.LatencyRule;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.RescheduleTriggers;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.policy.ScoreWeights;
import dev.portolan.model.policy.Toleration;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.policy.WorkloadAffinity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A model of users who create, change and delete workloads and policies at random. */
final class SimulatedUsers {
    static final String TAINT_KEY = "reserved";

    private static final Namespace SHOP = new Namespace("shop");
    private static final int WORKLOADS = 14;
    private static final int GROUPS = 4;
    private static final List<String> PROVIDERS = MemberModel.PROVIDERS;
    private static final List<ReplicaRule.Division> DIVISIONS =
            List.of(
                    ReplicaRule.Division.Capacity,
                    ReplicaRule.Division.Pack,
                    ReplicaRule.Division.Even);

    private final SimulatedStore store;
    private final RandomGenerator random;

    SimulatedUsers(SimulatedStore store, RandomGenerator random) {
        this.store = store;
        this.random = random;
    }

    void makeRandomChange(List<ClusterName> clusters) {
        int choice = random.nextInt(10);
        if (choice < 3) {
            ResourceKey key = policyKey(random.nextInt(GROUPS));
            store.put(key, policy(key.name(), clusters));
        } else if (choice < 8) {
            int workload = random.nextInt(WORKLOADS);
            store.put(deploymentKey(workload), deployment(workload));
            store.put(serviceKey(workload), service(workload));
        } else if (choice < 9) {
            delete(deploymentKey(random.nextInt(WORKLOADS)));
        } else {
            delete(policyKey(random.nextInt(GROUPS)));
        }
    }

    /** Approves the removals that wait, and those that follow from them. */
    void approveRemovals() {
        for (StoredObject policy : store.state().list(ResourceType.PLACEMENT_POLICIES, SHOP)) {
            store.put(
                    policy.key(),
                    policy.content()
                            .edit(root ->
                                    root.withObject("/metadata/annotations")
                                            .put(
                                                    PlacementHold.APPROVAL_ANNOTATION,
                                                    Long.toString(Long.MAX_VALUE))));
        }
    }

    private void delete(ResourceKey key) {
        store.state()
                .get(key)
                .ifPresent(object -> store.write(Write.delete(key, object.revision())));
    }

    /**
     * Returns a new version of a Deployment. Its resource requests depend only on its number, while
     * its replicas and group label vary.
     */
    private Document deployment(int number) {
        String name = "w" + number;
        int cpuMillis = 250 * (1 + (number * 7) % 9);
        int calledWorkload = random.nextInt(WORKLOADS);
        Document generated =
                Document.parse(
                        """
                        {"apiVersion": "apps/v1", "kind": "Deployment",
                         "metadata": {"name": "%1$s", "namespace": "shop", "uid": "uid-%1$s",
                           "labels": {"app": "%1$s", "group": "g%2$d"},
                           "annotations": {"portolan.dev/calls": "%3$s"}},
                         "spec": {"replicas": %4$d, "template": {"metadata": {"labels": {"app": "%1$s"}},
                           "spec": {"containers": [{"name": "server",
                             "resources": {"requests": {"cpu": "%5$dm", "memory": "%6$dMi"}}}]}}}}
                        """
                                .formatted(
                                        name,
                                        random.nextInt(GROUPS),
                                        calledWorkload == number || calledWorkload % 2 == 0
                                                ? ""
                                                : "w" + calledWorkload,
                                        random.nextInt(8),
                                        cpuMillis,
                                        256 + 128 * (number % 5)));
        Optional<StoredObject> stored = store.state().get(deploymentKey(number));
        return stored.isEmpty() || random.nextBoolean()
                ? generated
                : stored.get()
                        .content()
                        .edit(root -> root.withObject("/spec").put("replicas", random.nextInt(8)));
    }

    private static Document service(int number) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Service",
                 "metadata": {"name": "w%1$d", "namespace": "shop", "uid": "uid-svc-w%1$d"},
                 "spec": {"selector": {"app": "w%1$d"}, "ports": [{"port": 80}]}}
                """
                        .formatted(number));
    }

    private Document policy(String name, List<ClusterName> clusters) {
        int group = random.nextInt(GROUPS);
        boolean divided = random.nextInt(4) > 0;
        int maxClusters = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0;
        PlacementPolicy.Spec spec =
                new PlacementPolicy.Spec(
                        List.of(
                                new ResourceSelector(
                                        "apps/v1",
                                        "Deployment",
                                        Optional.empty(),
                                        random.nextInt(3) == 0
                                                ? Optional.empty()
                                                : Optional.of(
                                                        new LabelSelector(
                                                                Map.of("group", "g" + group),
                                                                List.of())))),
                        random.nextInt(3),
                        affinity(clusters),
                        List.of(),
                        List.of(),
                        tolerations(),
                        new ReplicaRule(
                                divided ? ReplicaRule.Mode.Divide : ReplicaRule.Mode.Duplicate,
                                DIVISIONS.get(random.nextInt(DIVISIONS.size())),
                                List.of(),
                                divided && maxClusters != 1 ? random.nextInt(3) : 0,
                                maxClusters == 0 ? 0 : Math.max(2, maxClusters)),
                        latency(clusters),
                        ScoreWeights.DEFAULT,
                        WorkloadAffinity.NONE,
                        WorkloadAffinity.NONE,
                        List.of(),
                        RescheduleTriggers.ALL,
                        VolumeAffinity.Required,
                        List.of(),
                        /* evictUnmatched= */ false);
        ObjectNode root = Json.mapper().createObjectNode();
        root.put("apiVersion", "portolan.dev/v1alpha1").put("kind", PlacementPolicy.KIND);
        root.set("spec", Json.tree(spec));
        root.withObject("/metadata").put("name", name).put("namespace", SHOP.name());
        return Document.wrap(root);
    }

    private ClusterAffinity affinity(List<ClusterName> clusters) {
        return switch (random.nextInt(4)) {
            case 0 ->
                    new ClusterAffinity(
                            List.of(),
                            List.of(clusters.get(random.nextInt(clusters.size()))),
                            Optional.empty(),
                            Optional.empty());
            case 1 ->
                    new ClusterAffinity(
                            List.of(),
                            List.of(),
                            Optional.empty(),
                            Optional.of(
                                    new LabelSelector(
                                            Map.of(
                                                    "provider",
                                                    PROVIDERS.get(
                                                            random.nextInt(PROVIDERS.size()))),
                                            List.of())));
            default -> ClusterAffinity.ANY;
        };
    }

    private List<Toleration> tolerations() {
        Toleration unreachable =
                new Toleration(
                        Taint.UNREACHABLE,
                        Toleration.Operator.Exists,
                        "",
                        Optional.empty(),
                        Optional.of((long) (5 + random.nextInt(60))));
        Toleration reserved =
                new Toleration(
                        TAINT_KEY,
                        Toleration.Operator.Exists,
                        "",
                        Optional.empty(),
                        Optional.empty());
        return random.nextInt(3) == 0 ? List.of(unreachable, reserved) : List.of(unreachable);
    }

    private LatencyRule latency(List<ClusterName> clusters) {
        return random.nextBoolean()
                ? LatencyRule.NONE
                : new LatencyRule(
                        List.of(
                                new LatencyRule.Client(
                                        Optional.of(clusters.get(random.nextInt(clusters.size()))),
                                        Optional.empty(),
                                        1)),
                        Optional.empty());
    }

    private static ResourceKey deploymentKey(int number) {
        return new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, "w" + number);
    }

    private static ResourceKey serviceKey(int number) {
        return new ResourceKey(ResourceType.SERVICES, SHOP, "w" + number);
    }

    private static ResourceKey policyKey(int number) {
        return new ResourceKey(ResourceType.PLACEMENT_POLICIES, SHOP, "p" + number);
    }
}
