package dev.portolan.benchmarks.api;

import com.google.common.math.Quantiles;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.KubeApiserverProcess;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The suite {@code portolan bench api}: one daemon on the embedded engine beside kube-apiserver and
 * its etcd, on the same disk. Both servers have the {@link ApiExtensions}.
 */
public final class ApiSuite implements BenchmarkSuite {
    private static final double GOAL_GET_RATIO = 6;
    private static final double GOAL_LIST_RATIO = 4;
    private static final double GOAL_CREATE_RATIO = 3;
    private static final double GOAL_MEMORY_RATIO = 0.5;

    /**
     * The objects in one namespace. Every fifth namespace has Deployments, the others ConfigMaps.
     */
    private static final int LIST_LENGTH = 1_000;

    /** The time in which both servers collect their garbage and return memory to the system. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(45);

    @Override
    public String name() {
        return "api";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.ETCD, BenchmarkTool.KUBE_APISERVER, BenchmarkTool.WRK);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        DaemonLauncher.deleteClassArchives();
        try (var directory = ScratchDirectory.create("portolan-bench-api")) {
            var launcher = new DaemonLauncher(directory.path(), "bench");
            try (var daemon =
                            BenchmarkDaemon.await(
                                    launcher, launcher.startAlone(DaemonLauncher.LARGE_STORAGE));
                    var etcd =
                            LocalEtcdCluster.start(
                                    Path.of(BenchmarkTool.ETCD.executable()), 1, directory.path());
                    var kubeApiserver = KubeApiserverProcess.start(etcd, launcher)) {
                var portolan =
                        new MeasuredServer(launcher.url(), launcher.adminToken(), daemon.api());
                var kube =
                        new MeasuredServer(
                                kubeApiserver.url(), launcher.adminToken(), kubeApiserver.api());
                int namespaces = quick ? 5 : 50;
                for (MeasuredServer server : List.of(kube, portolan)) {
                    ApiExtensions.install(server);
                    populate(server, namespaces);
                }
                Thread.sleep(SETTLE_TIME.dividedBy(quick ? 10 : 1));
                rows.accept(
                        memoryRow(
                                namespaces * LIST_LENGTH,
                                daemon.memory(),
                                ResidentMemory.of(kubeApiserver.process().pid()),
                                ResidentMemory.of(etcd.process(0).orElseThrow().pid())));
                var comparison =
                        new RateComparison(portolan, kube, quick ? 3 : 10, quick ? 1 : 3, 3);
                measureReads(comparison, rows);
                measureWatches(portolan, kube, quick, rows);
                measureCreates(comparison, directory.path(), rows);
            }
        }
    }

    private static void populate(MeasuredServer server, int namespaces)
            throws InterruptedException, ExecutionException {
        try (var clients = Executors.newFixedThreadPool(Wrk.CONNECTIONS)) {
            for (int index = 0; index < namespaces; index++) {
                SampleKind kind = index % 5 == 4 ? SampleKind.DEPLOYMENT : SampleKind.CONFIG_MAP;
                String namespace = "n" + index;
                server.createNamespace(namespace);
                List<Callable<Object>> creates =
                        IntStream.range(0, LIST_LENGTH)
                                .mapToObj(i ->
                                        Executors.callable(() ->
                                                server.create(
                                                        kind.collection(namespace),
                                                        kind.manifest("o" + i))))
                                .toList();
                for (Future<Object> create : clients.invokeAll(creates)) {
                    create.get();
                }
            }
        }
    }

    private static ResultRow memoryRow(
            int objects, ResidentMemory daemon, ResidentMemory kubeApiserver, ResidentMemory etcd) {
        return ResultRow.atMost(
                        "resident memory with %,d objects, a fifth of them Deployments (%.0f MiB, peak %.0f)"
                                .formatted(objects, daemon.mebibytes(), daemon.peakMebibytes()),
                        daemon.mebibytes() / (kubeApiserver.mebibytes() + etcd.mebibytes()),
                        "times kube-apiserver and etcd",
                        GOAL_MEMORY_RATIO)
                .withPeer(
                        "kube-apiserver: %.0f MiB; etcd: %.0f MiB"
                                .formatted(kubeApiserver.mebibytes(), etcd.mebibytes()));
    }

    private static void measureReads(RateComparison comparison, Consumer<ResultRow> rows)
            throws IOException {
        for (SampleKind kind : SampleKind.values()) {
            String collection = kind.collection(kind == SampleKind.DEPLOYMENT ? "n4" : "n0");
            RateComparison.Load get = Wrk.reads(collection + "/o1");
            rows.accept(comparison.measure("GET of a " + kind.kind(), GOAL_GET_RATIO, get));
            String list = "LIST of 1,000 %ss".formatted(kind.kind());
            rows.accept(comparison.measure(list, GOAL_LIST_RATIO, Wrk.reads(collection)));
        }
    }

    private static void measureCreates(
            RateComparison comparison, Path directory, Consumer<ResultRow> rows)
            throws IOException {
        for (SampleKind kind : SampleKind.values()) {
            RateComparison.Load load = Wrk.creates(kind, "default", directory);
            rows.accept(comparison.measure("create of a " + kind.kind(), GOAL_CREATE_RATIO, load));
        }
    }

    private static void measureWatches(
            MeasuredServer portolan, MeasuredServer kube, boolean quick, Consumer<ResultRow> rows)
            throws Exception {
        List<ApiWatchLatency.Result> portolanResults = new ArrayList<>();
        List<ApiWatchLatency.Result> kubeResults = new ArrayList<>();
        int rounds = quick ? 1 : 3;
        for (int round = 0; round < rounds; round++) {
            portolanResults.add(ApiWatchLatency.measure(portolan, "round" + round, 9));
            kubeResults.add(ApiWatchLatency.measure(kube, "round" + round, 9));
        }
        String label =
                "%,d watchers, %d changes/s"
                        .formatted(ApiWatchLatency.WATCHERS, ApiWatchLatency.WRITES_PER_SECOND);
        rows.accept(
                ResultRow.atMost(label + ", lost events", lostEvents(portolanResults), "events", 0)
                        .withPeer("kube-apiserver: %.0f".formatted(lostEvents(kubeResults))));
        double portolanMillis = medianP99Millis(portolanResults);
        double kubeMillis = medianP99Millis(kubeResults);
        String delay =
                label + ", p99 delay, median of %d (%.1f ms)".formatted(rounds, portolanMillis);
        rows.accept(
                ResultRow.atMost(delay, portolanMillis / kubeMillis, "times kube-apiserver", 1)
                        .withPeer("kube-apiserver: %.1f ms".formatted(kubeMillis)));
    }

    private static double lostEvents(List<ApiWatchLatency.Result> results) {
        return results.stream().mapToDouble(ApiWatchLatency.Result::lostEvents).sum();
    }

    private static double medianP99Millis(List<ApiWatchLatency.Result> results) {
        return Quantiles.median()
                .compute(results.stream().map(ApiWatchLatency.Result::p99Millis).toList());
    }
}
