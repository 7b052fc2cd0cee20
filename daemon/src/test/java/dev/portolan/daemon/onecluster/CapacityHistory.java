package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;

import dev.portolan.model.policy.ReplicaRule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Rounds of arrivals, scaling, drained and lost nodes, and finished Jobs, among constrained
 * workloads that need more than there is. After each, the real schedulers must refuse a further pod
 * of every workload that lacks one. A pod may be lost only with its node or to a higher priority.
 */
final class CapacityHistory {
    private static final int ROUNDS = 4;
    private static final List<String> NODES =
            OneClusterOracle.MEMBERS.stream()
                    .flatMap(member -> Stream.of(member + "-0", member + "-1"))
                    .toList();

    private final OneClusterOracle oracle;
    private final Random random;
    private final Map<String, App> apps = new TreeMap<>();
    private final List<String> log = new ArrayList<>();
    private int arrivals;

    CapacityHistory(OneClusterOracle oracle, long seed) {
        this.oracle = oracle;
        random = new Random(seed * 104_729);
    }

    void play() {
        createNodes();
        try {
            for (int round = 0; round < ROUNDS; round++) {
                playRound();
            }
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join("\n", log), e);
        }
    }

    private void createNodes() {
        List<List<Integer>> gpus =
                Lists.partition(random.ints(NODES.size(), 0, 4).boxed().toList(), 2);
        log.add("GPUs " + gpus);
        oracle.reset(gpus);
        for (String node : NODES) {
            String patch =
                    """
                    {"metadata": {"labels": {"disk": "%s"}}, "spec": {"taints": [%s]}}\
                    """
                            .formatted(
                                    oneOf(List.of("ssd", "hdd")),
                                    random.nextInt(5) == 0
                                            ? "{\"key\": \"special\", \"effect\": \"NoSchedule\"}"
                                            : "");
            log.add(node + " " + patch);
            oracle.patchNode(node, patch);
        }
        if (random.nextInt(3) == 0) {
            log.add("a LimitRange");
            oracle.defaultMemory("6Gi");
        }
        ReplicaRule.Division division =
                oneOf(
                        List.of(
                                ReplicaRule.Division.Even,
                                ReplicaRule.Division.Capacity,
                                ReplicaRule.Division.Pack));
        log.add(division.name());
        oracle.divide(division);
    }

    private void playRound() {
        PodLedger pods = oracle.federated().pods();
        Map<String, Integer> floors = new TreeMap<>(Maps.toMap(apps.keySet(), pods::ready));
        oracle.startRound();
        log.add("ready: " + floors);
        if (!apps.isEmpty()) {
            disturb(floors);
        }
        apply(randomApp());
        apply(randomApp());

        oracle.awaitStandstill();
        oracle.eventually(side -> apps.values().forEach(app -> assertHasNoRoom(app, side)));
        oracle.awaitStandstill();

        if (apps.values().stream().anyMatch(app -> !app.priorityClass().isEmpty())) {
            floors.keySet().removeIf(name -> apps.get(name).priorityClass().isEmpty());
        }
        floors.forEach((name, floor) ->
                assertThat(pods.fewestReady(name))
                        .as(() -> "the fewest ready pods of " + name + oracle.describePlacements())
                        .isGreaterThanOrEqualTo(floor));
    }

    private void disturb(Map<String, Integer> floors) {
        App app = oneOf(List.copyOf(apps.values()));
        if (random.nextInt(3) == 0) {
            String node = oneOf(NODES);
            log.add("only " + node + " is drained");
            NODES.forEach(oracle::uncordon);
            oracle.drain(node);
            floors.clear();
        } else if (random.nextInt(4) == 0) {
            String node = oneOf(NODES);
            log.add(node + " is lost");
            oracle.lose(node);
            floors.clear();
        } else if (app.kind().equals("Job")) {
            log.add(app.name() + " finishes");
            oracle.finish(app.name());
            apps.remove(app.name());
            floors.remove(app.name());
        } else {
            int replicas = random.nextInt(1, 7);
            apply(app.withReplicas(replicas));
            floors.merge(app.name(), replicas, Math::min);
        }
    }

    private void apply(App app) {
        log.add(app.toString());
        apps.put(app.name(), app);
        oracle.apply(app.manifest());
    }

    private static void assertHasNoRoom(App app, OneClusterOracle.Side side) {
        if (side.pods().ready(app.name()) < app.replicas()) {
            assertThat(side.clusters())
                    .map(cluster -> cluster.takes(app.probe()))
                    .as("whether each cluster takes a missing pod of %s", app.name())
                    .containsOnly(false);
        }
    }

    private App randomApp() {
        String kind =
                oneOf(
                        List.of(
                                "Deployment",
                                "Deployment",
                                "StatefulSet",
                                "ReplicaSet",
                                "ReplicationController",
                                "Job"));
        String other = "app" + random.nextInt(++arrivals);
        // A Job of several pods is a gang, which one probe cannot stand for.
        App app =
                App.of(kind, "app" + (arrivals - 1), kind.equals("Job") ? 1 : random.nextInt(1, 6))
                        .withGpus(
                                oneOf(List.of(0, 0, 1, 1, 2)),
                                random.nextInt(8) == 0 ? "urgent" : "");
        return oneOf(
                List.of(
                        app,
                        app.avoiding(app.name()),
                        app.avoiding(other),
                        app.withHostTerm("podAffinity", other),
                        app.withFields("", "ports: [{containerPort: 80, hostPort: 80}],"),
                        app.withFields("nodeSelector: {disk: ssd},", ""),
                        app.withFields("tolerations: [{key: special, operator: Exists}],", ""),
                        app.withFields(
                                """
                                affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                                {nodeSelectorTerms: [{%s, operator: %s, values: [%s]}]}]}}},\
                                """
                                        .formatted(
                                                oneOf(
                                                        List.of(
                                                                "matchFields: [{key: metadata.name",
                                                                "matchExpressions: [{key:"
                                                                    + " kubernetes.io/hostname")),
                                                oneOf(List.of("In", "NotIn")),
                                                oneOf(NODES)),
                                ""),
                        app.withFields("runtimeClassName: sandbox,", ""),
                        app.withFields(
                                "initContainers: [{name: init, image: init, resources: {requests:"
                                        + " {cpu: 5}}}],",
                                ""),
                        app.withFields(
                                """
                                topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, \
                                whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: %s}}}],\
                                """
                                        .formatted(app.name()),
                                "")));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
