package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.cluster.Toleration;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.FailoverRule;
import dev.portolan.model.policy.LatencyRule;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.policy.ScoreWeights;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.policy.WorkloadAffinity;
import dev.portolan.model.quantity.Decimal;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The acts of a story about placement: members join, fail and change their capacity, while users
 * change many workloads and policies that compete for it.
 */
final class RandomPlacementActs {
    private static final String TAINT_KEY = "reserved";

    static final Namespace SHOP = new Namespace("shop");
    private static final int WORKLOADS = 14;
    private static final int GROUPS = 4;
    private static final List<String> PROVIDERS = List.of("aws", "azure", "onprem");
    private static final int CALM_STEPS = 25;
    private static final int FAULTY_STEPS = 40;
    private static final int MAX_OUTAGE_SECONDS = 120;
    private static final int FOREVER_SECONDS = 86_400;
    private static final List<ReplicaRule.Division> DIVISIONS =
            List.of(
                    ReplicaRule.Division.Capacity,
                    ReplicaRule.Division.Pack,
                    ReplicaRule.Division.Even);

    private final RandomGenerator random;
    private final List<ClusterName> clusters = new ArrayList<>();
    private final Map<Integer, Document> deployments = new HashMap<>();
    private final List<Act> acts = new ArrayList<>();

    private RandomPlacementActs(long seed) {
        random = new SplittableRandom(seed);
    }

    static List<Act> of(long seed) {
        return new RandomPlacementActs(seed).generate();
    }

    private List<Act> generate() {
        acts.add(
                new Act.Put(
                        Document.wrap(
                                ObjectSkeleton.of(
                                        "v1", "Namespace", Namespace.NONE, SHOP.name()))));
        acts.add(
                new Act.SetSchedulingFaults(
                        List.copyOf(
                                EnumSet.complementOf(
                                        EnumSet.of(SchedulingFaults.Kind.CAPACITY_UNCHECKED)))));
        Stream.concat(Manifests.MEMBERS.stream(), Stream.of("delta", "epsilon", "zeta"))
                .limit(3L + random.nextInt(4))
                .forEach(this::join);
        acts.add(new Act.Wait(30));
        for (int step = 0; step < CALM_STEPS + FAULTY_STEPS; step++) {
            if (step >= CALM_STEPS) {
                injectFaults(clusters.get(random.nextInt(clusters.size())).value());
            }
            makeUserChange();
            acts.add(new Act.Wait(random.nextInt(5)));
        }
        acts.add(new Act.Wait(MAX_OUTAGE_SECONDS));
        if (random.nextInt(3) == 0) {
            fail("alpha", FOREVER_SECONDS);
        }
        return acts;
    }

    private void join(String member) {
        clusters.add(new ClusterName(member));
        acts.add(
                new Act.Join(
                        member,
                        PROVIDERS.get(random.nextInt(PROVIDERS.size())),
                        random.ints(random.nextInt(1, 5), 2, 9).boxed().toList()));
        acts.add(new Act.SetLatency(member, random.nextInt(1, 100)));
    }

    private void injectFaults(String member) {
        if (random.nextInt(4) == 0) {
            fail(member, random.nextInt(MAX_OUTAGE_SECONDS));
        }
        if (random.nextInt(4) == 0) {
            addOneOf(
                    new Act.LoseNode(member),
                    new Act.AddNode(member, random.nextInt(2, 9)),
                    new Act.ToggleForeignPod(member));
        }
        if (random.nextInt(4) == 0) {
            acts.add(new Act.SetLatency(member, random.nextInt(1, 150)));
        }
        if (random.nextInt(5) == 0) {
            var taint =
                    new Taint(
                            TAINT_KEY,
                            "",
                            random.nextBoolean()
                                    ? Taint.Effect.NoExecute
                                    : Taint.Effect.NoSchedule);
            addOneOf(
                    Act.untaint(member),
                    new Act.Edit(
                            MemberCluster.key(new ClusterName(member)),
                            "/spec/taints",
                            Json.array(List.of(taint)).toString()));
        }
        if (random.nextInt(8) == 0) {
            acts.add(new Act.ChangeLeader(0));
        }
    }

    private void addOneOf(Act... options) {
        acts.add(options[random.nextInt(options.length)]);
    }

    private void fail(String member, int seconds) {
        acts.add(new Act.Outage(member, VirtualMember.Fault.ISOLATED, seconds));
        if (random.nextBoolean()) {
            acts.add(new Act.Wipe(member));
        }
    }

    private void makeUserChange() {
        int choice = random.nextInt(10);
        if (choice < 3) {
            acts.add(new Act.Put(policy(policyKey(random.nextInt(GROUPS)).name())));
        } else if (choice < 8) {
            int workload = random.nextInt(WORKLOADS);
            deployments.put(workload, deployment(workload));
            acts.add(new Act.Put(deployments.get(workload)));
            acts.add(new Act.Put(service(workload)));
        } else if (choice < 9) {
            acts.add(new Act.Delete(deploymentKey(random.nextInt(WORKLOADS))));
        } else {
            acts.add(new Act.Delete(policyKey(random.nextInt(GROUPS))));
        }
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
                         "metadata": {"name": "%1$s", "namespace": "shop",
                           "labels": {"app": "%1$s", "group": "g%2$d"},
                           "annotations": {"portolan.dev/calls": "%3$s"}},
                         "spec": {"replicas": %4$d, "selector": {"matchLabels": {"app": "%1$s"}},
                           "template": {"metadata": {"labels": {"app": "%1$s"}},
                           "spec": {"containers": [{"name": "server", "image": "busybox:1",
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
        return !deployments.containsKey(number) || random.nextBoolean()
                ? generated
                : deployments
                        .get(number)
                        .edit(root -> root.withObject("/spec").put("replicas", random.nextInt(8)));
    }

    private static Document service(int number) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Service",
                 "metadata": {"name": "w%1$d", "namespace": "shop"},
                 "spec": {"selector": {"app": "w%1$d"}, "ports": [{"port": 80}]}}
                """
                        .formatted(number));
    }

    private Document policy(String name) {
        int group = random.nextInt(GROUPS);
        boolean divided = random.nextInt(4) > 0;
        int maxClusters = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0;
        var selector =
                new ResourceSelector(
                        "apps/v1",
                        "Deployment",
                        Optional.empty(),
                        random.nextInt(3) == 0
                                ? Optional.empty()
                                : Optional.of(
                                        new LabelSelector(
                                                Map.of("group", "g" + group), List.of())));
        int priority = random.nextInt(3);
        ClusterAffinity affinity = affinity();
        var failover =
                new FailoverRule(
                        FailoverRule.Action.Move, (5 + random.nextInt(60)) + "s", Optional.empty());
        List<Toleration> tolerations = tolerations();
        var replicas =
                new ReplicaRule(
                        divided ? ReplicaRule.Mode.Divide : ReplicaRule.Mode.Duplicate,
                        DIVISIONS.get(random.nextInt(DIVISIONS.size())));
        var spread =
                new SpreadRule(
                        SpreadRule.CLUSTER,
                        divided && maxClusters != 1 ? random.nextInt(3) : 0,
                        maxClusters == 0 ? 0 : Math.max(2, maxClusters),
                        0);
        PlacementPolicy.Spec spec =
                new PlacementPolicy.Spec(
                        List.of(selector),
                        priority,
                        affinity,
                        List.of(),
                        List.of(spread),
                        tolerations,
                        replicas,
                        latency(),
                        ScoreWeights.DEFAULT,
                        WorkloadAffinity.NONE,
                        WorkloadAffinity.NONE,
                        List.of(),
                        failover,
                        VolumeAffinity.Required,
                        /* evictUnmatched= */ false);
        ObjectNode root = Json.mapper().createObjectNode();
        root.put("apiVersion", "portolan.dev/v1alpha1").put("kind", PlacementPolicy.KIND);
        root.set("spec", Json.tree(spec));
        root.withObject("/metadata").put("name", name).put("namespace", SHOP.name());
        return Document.wrap(root);
    }

    private ClusterAffinity affinity() {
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

        Toleration reserved =
                new Toleration(
                        TAINT_KEY,
                        Toleration.Operator.Exists,
                        "",
                        Optional.empty(),
                        Optional.empty());
        return random.nextInt(3) == 0 ? List.of(reserved) : List.of();
    }

    private LatencyRule latency() {
        return random.nextBoolean()
                ? LatencyRule.NONE
                : new LatencyRule(
                        List.of(
                                new LatencyRule.Client(
                                        Optional.of(clusters.get(random.nextInt(clusters.size()))),
                                        Optional.empty(),
                                        new Decimal(1))),
                        Optional.empty());
    }

    private static ResourceKey deploymentKey(int number) {
        return new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, "w" + number);
    }

    private static ResourceKey policyKey(int number) {
        return new ResourceKey(ResourceType.PLACEMENT_POLICIES, SHOP, "p" + number);
    }
}
