package dev.portolan.benchmarks.members;

import com.google.common.collect.Lists;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The suite {@code portolan bench members-start}: a daemon is killed and started again in a large
 * federation. Each workload is a Deployment of one replica with a ConfigMap of its own. The start
 * ends when the edit of a further Deployment, which every member runs, has reached them all.
 */
public final class StartSuite implements BenchmarkSuite {
    private static final int WORKLOADS_PER_NAMESPACE = 100;
    private static final int NAMESPACES_PER_STEP = 30;
    private static final int MEMBERS_PER_STEP = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Namespace DEFAULT = Namespace.of("default");

    private static final String POLICY =
            """
            {"metadata": {"name": "%s"},
             "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}], "replicas": {"mode": "%s"}}}
            """;

    @Override
    public String name() {
        return "members-start";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int namespaces = quick ? 3 : 300;
        try (var directory = ScratchDirectory.create("portolan-bench-start");
                var members = new SimulatedMembers(quick ? 5 : 100, directory.path())) {
            var launcher = new DaemonLauncher(directory.path(), "bench");
            int raftPort = LocalPorts.findFree(1).getFirst();
            try (var daemon = BenchmarkDaemon.await(launcher, launcher.start(raftPort, 0, ""))) {
                members.join(daemon);
                daemon.create(
                        "/apis/portolan.dev/v1alpha1/clusterplacementpolicies",
                        POLICY.formatted("all", "Divide"));
                daemon.create(
                        "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies",
                        POLICY.formatted("everywhere", "Duplicate"));
                create(daemon, DEFAULT, "web-0");
                members.all().forEach(member -> member.setControllersRunning(false));
                load(daemon, members, namespaces);
                Lists.partition(members.all(), MEMBERS_PER_STEP).forEach(StartSuite::startPods);
                daemon.awaitIdle();
            }
            Files.delete(launcher.kubeconfig());
            String size =
                    ", with %d workloads in %d simulated members"
                            .formatted(namespaces * WORKLOADS_PER_NAMESPACE, members.all().size());
            long startNanos = System.nanoTime();
            try (var daemon = BenchmarkDaemon.await(launcher, launcher.start(raftPort, 0, ""))) {
                var _ = editMillis(daemon, members, DEFAULT, 0);
                rows.accept(
                        ResultRow.of(
                                "a start, until every member has an edit" + size,
                                (System.nanoTime() - startNanos) / 1e9,
                                "s",
                                new ResultRow.Goal.AtMost(60)));
                daemon.awaitIdle();
                LatencySamples edits =
                        LatencySamples.collect(
                                50,
                                50,
                                edit -> {
                                    Thread.sleep(Duration.ofMillis(200));
                                    return editMillis(
                                            daemon, members, Namespace.of("team-0"), edit);
                                });
                rows.accept(
                        ResultRow.of(
                                "one edit, median" + size,
                                edits.quantile(0.5),
                                "ms",
                                new ResultRow.Goal.AtMost(50)));
            }
        }
    }

    /** Loads in steps, so that each can have a timeout that does not depend on the size. */
    private static void load(BenchmarkDaemon daemon, SimulatedMembers members, int namespaces) {
        for (int first = 0; first < namespaces; first += NAMESPACES_PER_STEP) {
            int end = Math.min(first + NAMESPACES_PER_STEP, namespaces);
            IntStream.range(first, end)
                    .parallel()
                    .forEach(number -> fill(daemon, Namespace.of("team-" + number)));
            LostMemberSuite.awaitDeployments(members.all(), end * WORKLOADS_PER_NAMESPACE + 1);
        }
    }

    private static void startPods(List<SimulatedCluster> members) {
        members.forEach(member -> member.setControllersRunning(true));
        BenchmarkPoller.untilTrue(
                TIMEOUT,
                Duration.ofMillis(200),
                "the pods",
                () ->
                        members.stream()
                                .flatMap(member ->
                                        member
                                                .store()
                                                .listLocal(ResourceType.DEPLOYMENTS, Namespace.NONE)
                                                .stream())
                                .allMatch(copy ->
                                        copy.content().at("status", "readyReplicas").asInt() > 0));
    }

    private static void fill(BenchmarkDaemon daemon, Namespace namespace) {
        daemon.create("/api/v1/namespaces", "{\"metadata\": {\"name\": \"" + namespace + "\"}}");
        IntStream.range(0, WORKLOADS_PER_NAMESPACE)
                .forEach(number -> create(daemon, namespace, "web-" + number));
    }

    private static void create(BenchmarkDaemon daemon, Namespace namespace, String name) {
        daemon.create(
                "/api/v1/namespaces/" + namespace + "/configmaps",
                "{\"metadata\": {\"name\": \"%s\"}, \"data\": {\"mode\": \"fast\"}}"
                        .formatted(name));
        daemon.create(
                "/apis/apps/v1/namespaces/" + namespace + "/deployments",
                PropagationLatencyBenchmark.deployment(name)
                        .edit(root -> {
                            root.putObject("metadata").put("name", name);
                            root.withObject(
                                            "/spec/template/spec/containers/0/envFrom/0/configMapRef")
                                    .put("name", name);
                        })
                        .toJson());
    }

    /** Changes an image, and returns the time until the Deployment's members have it. */
    private static double editMillis(
            BenchmarkDaemon daemon, SimulatedMembers members, Namespace namespace, int edit) {
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, namespace, "web-0");
        List<SimulatedCluster> targets =
                members.all().stream()
                        .filter(member ->
                                namespace.equals(DEFAULT)
                                        || member.store().getLocal(key).isPresent())
                        .toList();
        String image = "\"nginx:edit" + edit + "\"";
        long startNanos = System.nanoTime();
        daemon.patch(
                "/apis/apps/v1/namespaces/" + namespace + "/deployments/web-0",
                """
                {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": %s}]}}}}
                """
                        .formatted(image));
        for (SimulatedCluster member : targets) {
            BenchmarkPoller.untilTrue(
                    TIMEOUT,
                    Duration.ofMillis(2),
                    "the edit in " + member.name(),
                    () ->
                            member.store()
                                    .getLocal(key)
                                    .orElseThrow()
                                    .content()
                                    .toJson()
                                    .contains(image));
        }
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
