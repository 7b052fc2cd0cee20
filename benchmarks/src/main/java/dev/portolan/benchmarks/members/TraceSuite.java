package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.KubeApiserverProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The suite {@code portolan bench trace}: the {@link GpuTrace} on real kube-schedulers, first in
 * one cluster, then with the same nodes dealt out to members.
 */
public final class TraceSuite implements BenchmarkSuite {
    /** The default quota of one namespace is too small for the trace. */
    private static final int NAMESPACES = 16;

    private static final Duration ARRIVAL_INTERVAL = Duration.ofMillis(25);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String POLICY =
            """
            {"apiVersion": "portolan.dev/v1alpha1", "kind": "ClusterPlacementPolicy", "metadata": {"name": "all"},
             "spec": {"resourceSelectors": [{"apiVersion": "v1", "kind": "Pod"}], "replicas": {"mode": "Divide"}}}
            """;

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(
                BenchmarkTool.ETCD, BenchmarkTool.KUBE_APISERVER, BenchmarkTool.KUBE_SCHEDULER);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        GpuTrace trace =
                GpuTrace.read(
                        Path.of(
                                System.getProperty("portolan.shared", "../shared"),
                                "data",
                                "traces"),
                        quick ? 20 : 1);
        Map<String, String> single = play(trace, 1);
        long baseline = trace.allocatedGpus(single);
        for (int members : quick ? List.of(3) : List.of(3, 8)) {
            Map<String, String> bindings = play(trace, members);
            long gpus = trace.allocatedGpus(bindings);
            rows.accept(
                    ResultRow.atLeast(
                                    "GPUs allocated on %d members, against one cluster"
                                            .formatted(members),
                                    100.0 * gpus / baseline,
                                    "%",
                                    99)
                            .withPeer("%d against %d", gpus, baseline));
            rows.accept(
                    ResultRow.atMost(
                                    "pods that wait after 30 s although a node fits, %d members"
                                            .formatted(members),
                                    (double) trace.needlesslyWaiting(bindings),
                                    "pods",
                                    0)
                            .withPeer("one cluster: %d", trace.needlesslyWaiting(single)));
        }
    }

    /** Returns the node of each pod that has got one. A single cluster gets the pods directly. */
    private static Map<String, String> play(GpuTrace trace, int size) throws Exception {
        try (var directory = ScratchDirectory.create("portolan-bench-trace");
                var closer = Closer.create()) {
            var launcher = new DaemonLauncher(directory.path(), "bench");
            var daemon = BenchmarkDaemon.await(launcher, launcher.startAlone(""));
            closer.register(daemon::close);
            List<BareMember> clusters = startClusters(size, launcher, closer);
            for (int index = 0; index < trace.nodes().size(); index++) {
                clusters.get(index % size)
                        .send(
                                "POST",
                                "/api/v1/nodes",
                                "application/json",
                                trace.nodes().get(index).toJson());
            }
            if (size > 1) {
                clusters.forEach(member -> member.register(daemon));
                daemon.create("/apis/portolan.dev/v1alpha1/clusterplacementpolicies", POLICY);
            }
            ControlClient api = size > 1 ? daemon.api() : clusters.getFirst().server().api();
            submit(trace.pods(), api);
            Thread.sleep(PATIENCE);
            return clusters.stream()
                    .flatMap(cluster -> cluster.server().api().list("/api/v1/pods").stream())
                    .filter(pod -> pod.has("spec", "nodeName") && !ObjectFields.isTerminating(pod))
                    .collect(Collectors.toMap(Document::name, pod -> pod.text("spec", "nodeName")));
        }
    }

    private static void submit(List<Document> pods, ControlClient api) throws InterruptedException {
        BiConsumer<String, String> create =
                (path, json) ->
                        ControlClient.require(
                                api.send(
                                        "POST",
                                        "/api/v1/namespaces" + path,
                                        "application/json",
                                        json),
                                json);
        long startNanos = System.nanoTime();
        for (int index = 0; index < pods.size(); index++) {
            String namespace = "team-" + index % NAMESPACES;
            if (index < NAMESPACES) {
                create.accept(
                        "",
                        ObjectSkeleton.of("v1", "Namespace", Namespace.NONE, namespace).toString());
            }
            TimeUnit.NANOSECONDS.sleep(
                    startNanos + index * ARRIVAL_INTERVAL.toNanos() - System.nanoTime());
            create.accept("/" + namespace + "/pods", pods.get(index).toJson());
        }
    }

    private static List<BareMember> startClusters(int count, DaemonLauncher launcher, Closer closer)
            throws IOException {
        Path directory = launcher.directory();
        var etcd = LocalEtcdCluster.start(Path.of(BenchmarkTool.ETCD.executable()), 1, directory);
        closer.register(etcd::close);
        List<BareMember> clusters = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            String name = "m" + index;
            // No controller runs, which these plugins would wait for.
            var server =
                    KubeApiserverProcess.start(
                            etcd,
                            launcher,
                            "--disable-admission-plugins=TaintNodesByCondition,ServiceAccount");
            closer.register(server::close);
            Path kubeconfig =
                    Files.writeString(
                            directory.resolve(name + ".yaml"), server.kubeconfig().toYaml());
            ChildProcess scheduler =
                    ChildProcess.start(
                            "scheduler-" + name,
                            List.of(
                                    BenchmarkTool.KUBE_SCHEDULER.executable(),
                                    "--kubeconfig=" + kubeconfig,
                                    "--kube-api-qps=500",
                                    "--leader-elect=false",
                                    "--secure-port=0"),
                            directory);
            closer.register(scheduler::close);
            clusters.add(new BareMember(name, server));
        }
        return clusters;
    }
}
