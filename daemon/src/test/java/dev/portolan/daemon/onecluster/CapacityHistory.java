package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule;

import io.fabric8.kubernetes.api.model.Pod;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Rounds of arrivals, good and bad updates, scaling, drained and lost nodes, failed pods and
 * finished Jobs, among constrained workloads that need more than there is. After each, the real
 * schedulers must refuse a further pod of every workload that lacks one. A pod may be lost only
 * with its node, to a higher priority that lacks room, or as its strategy allows. No run repeats,
 * and no replica swings.
 */
final class CapacityHistory {
    private static final int ROUNDS = 4;

    /**
     * A pod may wait so long although it fits, and as long again for each member that refuses it.
     */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private static final List<String> NODES = RandomApps.NODES;
    private static final List<String> ADMISSION_LABELS =
            List.of(
                    "",
                    "admission: policy",
                    "admission: webhook",
                    "admission: sidecar",
                    "pod-security.kubernetes.io/enforce: baseline");

    private final OneClusterOracle oracle;
    private final Random random;
    private final Map<String, App> apps = new TreeMap<>();
    private final List<String> log = new ArrayList<>();
    private final RandomApps arrivals;

    /** The Jobs that have finished, and the bare Pods that have started. */
    private final Set<String> spent = new HashSet<>();

    /** The last time at which no further pod of a workload had room. */
    private final Map<String, Instant> lastSatisfied = new HashMap<>();

    private final SetMultimap<String, String> refusingMembers = HashMultimap.create();
    private final List<String> overdue = new ArrayList<>();

    CapacityHistory(OneClusterOracle oracle, long seed) {
        this.oracle = oracle;
        random = new Random(seed * 104_729);
        arrivals = new RandomApps(oracle, random);
    }

    void play() {
        createNodes();
        configureAdmission();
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
                    {"metadata": {"labels": {"disk": "%s", "topology.kubernetes.io/zone": "zone-%d"}}, "spec": {"taints": [%s]}}\
                    """
                            .formatted(
                                    arrivals.oneOf(List.of("ssd", "hdd")),
                                    random.nextInt(2),
                                    random.nextInt(5) == 0
                                            ? "{\"key\": \"special\", \"effect\": \"NoSchedule\"}"
                                            : "");
            log.add(node + " " + patch);
            oracle.patchNode(node, patch);
        }

        ReplicaRule.Division division =
                arrivals.oneOf(
                        List.of(
                                ReplicaRule.Division.Even,
                                ReplicaRule.Division.Capacity,
                                ReplicaRule.Division.Pack));
        log.add(division.name());
        oracle.divide(division);
    }

    /** The members differ in what they admit. */
    private void configureAdmission() {
        if (random.nextInt(3) == 0) {
            log.add("a LimitRange");
            oracle.defaultMemory("6Gi");
        }
        for (String member : OneClusterOracle.MEMBERS) {
            String labels = arrivals.oneOf(ADMISSION_LABELS);
            log.add(member + " has {" + labels + "}");
            oracle.member(member).labelNamespace(labels);
            if (random.nextInt(8) == 0) {
                log.add(member + " has a quota");
                oracle.member(member)
                        .apply(
                                "apiVersion: v1\n"
                                        + "kind: ResourceQuota\n"
                                        + "metadata: {name: few, namespace: default}\n"
                                        + "spec: {hard: {requests.example.com/gpu: 1}}");
            }
        }
    }

    private void playRound() {
        PodLedger pods = oracle.federated().pods();
        Map<String, Integer> floors = new TreeMap<>(Maps.toMap(apps.keySet(), pods::ready));
        Map<String, Integer> readyBefore = Map.copyOf(floors);
        oracle.startRound();
        Instant start = Instant.now();
        log.add(start + " ready: " + floors);
        apps.values().stream()
                .filter(app -> app.kind().equals("Pod") && pods.ready(app.name()) > 0)
                .forEach(app -> spent.add(app.name()));
        if (!apps.isEmpty()) {
            Multiset<String> lost = HashMultiset.create();
            disturb(floors, lost);
            update(floors);
            floors.replaceAll((name, floor) -> floor - lost.count(name));
        }
        apply(arrivals.next());
        apply(arrivals.next());

        oracle.awaitStandstill();
        Instant standstill = Instant.now();
        apps.keySet().forEach(name -> lastSatisfied.put(name, standstill));
        oracle.eventually(this::assertIsSettled);
        assertThat(overdue)
                .as(() -> "the pods that waited too long" + oracle.describePlacements())
                .isEmpty();
        apps.values().forEach(app -> assertDoesNotSwing(app, start));
        assertThat(Sets.difference(spent, apps.keySet()))
                .as("the finished runs")
                .allMatch(name -> pods.ready(name) == 0);

        if (apps.values().stream()
                .anyMatch(app -> mayPreempt(app, readyBefore.getOrDefault(app.name(), 0)))) {
            floors.keySet().removeIf(name -> apps.get(name).priorityClass().isEmpty());
        }
        floors.forEach((name, floor) ->
                assertThat(pods.fewestReady(name))
                        .as(() -> "the fewest ready pods of " + name + oracle.describePlacements())
                        .isGreaterThanOrEqualTo(floor));
    }

    private boolean mayPreempt(App app, int readyBefore) {
        return !app.priorityClass().isEmpty()
                && (readyBefore < app.replicas()
                        || app.isBroken()
                        || app.kind().equals("DaemonSet")
                        || !oracle.federated().pods().stopped(app.name()).isEmpty());
    }

    private void disturb(Map<String, Integer> floors, Multiset<String> lost) {
        App app = arrivals.oneOf(List.copyOf(apps.values()));
        if (random.nextInt(3) == 0) {
            String node = arrivals.oneOf(NODES);
            log.add("only " + node + " is drained");
            NODES.forEach(oracle::uncordon);
            lost.addAll(oracle.federated().pods().appsOn(node));
            oracle.drain(node);
        } else if (random.nextInt(4) == 0) {
            String node = arrivals.oneOf(NODES);
            log.add(node + " is lost");
            lost.addAll(oracle.federated().pods().appsOn(node));
            oracle.lose(node);
        } else if (random.nextInt(4) == 0 && !app.kind().equals("Pod")) {
            log.add("a pod of " + app.name() + " fails");
            lost.add(app.name());
            oracle.fail(app.name());
        } else if (app.finishes()
                && !app.kind().equals("CronJob")
                && floors.get(app.name()) == app.replicas()) {
            log.add(app.name() + " finishes");
            oracle.finish(app.name());
            spent.add(app.name());
            apps.remove(app.name());
            floors.remove(app.name());
        } else if (!app.finishes() && !app.kind().equals("DaemonSet")) {
            App scaled = app.withReplicas(random.nextInt(1, 7));
            apply(scaled);
            floors.merge(app.name(), scaled.replicas(), Math::min);
        }
    }

    /**
     * An update that lacked room may go on in any later round, and a StatefulSet that is renumbered
     * may stop one pod.
     */
    private void update(Map<String, Integer> floors) {
        for (App app : List.copyOf(apps.values())) {
            if (app.rolls() && random.nextInt(3) == 0) {
                apply(
                        app.withImage(
                                (app.isDeployment() && random.nextInt(3) == 0
                                                ? StandInKubelet.BROKEN
                                                : "app")
                                        + ":"
                                        + log.size()));
            }
            if (app.kind().equals("StatefulSet") || !apps.get(app.name()).image().equals("app:0")) {
                floors.computeIfPresent(app.name(), (_, floor) -> Math.min(floor, app.minReady()));
            }
        }
    }

    private void apply(App app) {
        log.add(app.toString());
        apps.put(app.name(), app);
        oracle.apply(app.manifest());
    }

    private void assertIsSettled(OneClusterOracle.Side side) {
        Map<ControlPlane, List<Pod>> pods = Maps.toMap(side.clusters(), ControlPlane::pods);
        List<App> complete = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        for (App app : apps.values()) {
            Map<ControlPlane, Long> bound =
                    Maps.toMap(pods.keySet(), cluster -> countBound(app, pods.get(cluster)));
            boolean lacksPod =
                    lacksPod(app, side, bound.values().stream().mapToLong(Long::longValue).sum());
            boolean fits =
                    lacksPod
                            && clustersWithoutRequest(app, side).stream()
                                    .filter(cluster ->
                                            !app.kind().equals("DaemonSet")
                                                    || bound.get(cluster) == 0)
                                    .anyMatch(cluster ->
                                            cluster.takes(
                                                    app, app.finishes() ? app.replicas() : 1));
            recordWait(app, fits && side.equals(oracle.federated()));
            if (fits) {
                waiting.add(app.name());
            } else if (!lacksPod && app.rolls() && !app.isBroken()) {
                complete.add(app);
            }
        }
        assertThat(waiting).as("the workloads whose missing pod a cluster takes").isEmpty();
        complete.forEach(app -> app.assertRolledOut(side));
    }

    private boolean lacksPod(App app, OneClusterOracle.Side side, long bound) {
        return switch (app.kind()) {
            case "DaemonSet" -> true;
            case "CronJob" ->
                    bound == 0
                            && side.api()
                                            .batch()
                                            .v1()
                                            .cronjobs()
                                            .inNamespace("default")
                                            .withName(app.name())
                                            .get()
                                            .getStatus()
                                            .getLastScheduleTime()
                                    != null;
            // Nothing replaces a bare Pod, and a gang that has started stays together.
            case "Job", "Pod" ->
                    bound == 0
                            && side.equals(oracle.federated())
                            && !spent.contains(app.name())
                            && !oracle.placementOf(app).status().refusals().containsKey("turn");
            default -> bound < app.replicas();
        };
    }

    private void recordWait(App app, boolean waits) {
        Instant now = Instant.now();
        if (!waits) {
            lastSatisfied.put(app.name(), now);
            return;
        }
        oracle.placementOf(app).status().clusters().stream()
                .filter(report -> report.refusal().isPresent())
                .forEach(report -> refusingMembers.put(app.name(), report.cluster().value()));
        Duration wait = Duration.between(lastSatisfied.get(app.name()), now);
        if (wait.compareTo(MAX_WAIT.multipliedBy(1L + refusingMembers.get(app.name()).size()))
                > 0) {
            overdue.add(app.name() + " for " + wait + " at " + now);
        }
    }

    /** A member that has been given the missing pod retries it with Kubernetes' own backoff. */
    private List<ControlPlane> clustersWithoutRequest(App app, OneClusterOracle.Side side) {
        List<ControlPlane> clusters = new ArrayList<>(side.clusters());
        oracle.placementOf(app).status().clusters().stream()
                .filter(report ->
                        report.pending() > 0
                                || (report.notApplied().isPresent()
                                        && report.refusal().isPresent()))
                .forEach(report -> clusters.remove(oracle.member(report.cluster().value())));
        return clusters;
    }

    private static long countBound(App app, List<Pod> pods) {
        return pods.stream()
                .filter(pod -> PodLedger.appOf(pod).equals(app.name()))
                .filter(pod ->
                        pod.getSpec().getNodeName() != null
                                && !pod.getStatus().getPhase().equals("Failed"))
                .count();
    }

    /** One return may have a cause, as when a victim gets its room back. */
    private void assertDoesNotSwing(App app, Instant start) {
        Multiset<List<ClusterReplicas>> assignments =
                oracle.placementOf(app).status().history().stream()
                        .filter(decision -> decision.at().isAfter(start))
                        .map(Placement.Decision::clusters)
                        .collect(Collectors.toCollection(HashMultiset::create));
        assertThat(assignments.entrySet())
                .as(() -> "the assignments of " + app.name() + oracle.describePlacements())
                .allMatch(entry -> entry.getCount() < 3);
    }
}
