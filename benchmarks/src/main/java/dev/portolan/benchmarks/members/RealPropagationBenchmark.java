package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A comparison of propagation to real member clusters with running kubectl against each. It also
 * counts the writes to members after a control node restarts.
 *
 * <p>The objects are Secrets, ServiceAccounts, headless Services and Deployments without replicas,
 * in equal parts. ConfigMaps are left out because the agents write some, and the metrics count by
 * kind.
 */
final class RealPropagationBenchmark {
    private static final List<String> COLLECTIONS =
            List.of(
                    "/api/v1/namespaces/%s/secrets",
                    "/api/v1/namespaces/%s/serviceaccounts",
                    "/api/v1/namespaces/%s/services",
                    "/apis/apps/v1/namespaces/%s/deployments");
    private static final Pattern WRITE_COUNTERS =
            Pattern.compile(
                    "apiserver_request_total\\{.*,resource=\"(?:secrets|serviceaccounts|services|deployments)\".*subresource=\"\",verb=\"(?:APPLY|PATCH|PUT|POST|DELETE)\".*}"
                        + " (\\S+)");

    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: everywhere}
            spec:
              resourceSelectors:
              - {apiVersion: v1, kind: ConfigMap}
              - {apiVersion: v1, kind: Secret}
              - {apiVersion: v1, kind: ServiceAccount}
              - {apiVersion: v1, kind: Service}
              - {apiVersion: apps/v1, kind: Deployment}
            """;
    private static final String APPLICATION =
            """
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: NAME}, stringData: {key: value}}
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: NAME}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: NAME},
             spec: {clusterIP: None, selector: {app: NAME}, ports: [{port: 80}]}}
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME},
             spec: {replicas: 0, selector: {matchLabels: {app: NAME}},
              template: {metadata: {labels: {app: NAME}},
               spec: {hostNetwork: false, containers: [{name: main, image: "busybox:1"}]}}}}
            """;

    /**
     * Time for the members' rate-limited controllers to finish, so that no run pays for another.
     */
    private final Duration settleTime;

    private final BenchmarkLab lab;
    private final int applications;
    private final String manifests;
    private final String federatedNamespace = "bench-" + ProcessHandle.current().pid();
    private final String directNamespace = federatedNamespace + "-direct";

    RealPropagationBenchmark(BenchmarkLab lab, boolean quick) {
        this.settleTime = Duration.ofSeconds(quick ? 2 : 30);
        this.lab = lab;
        this.applications = (quick ? 20 : 500) / COLLECTIONS.size();
        this.manifests =
                IntStream.range(0, applications)
                        .mapToObj(i -> APPLICATION.replace("NAME", "app-" + i))
                        .collect(Collectors.joining());
    }

    void measure(Consumer<ResultRow> rows) throws Exception {
        lab.kubectl(BenchmarkLab.CONTROL, "create", "namespace", federatedNamespace);
        try {
            for (String member : BenchmarkLab.MEMBERS) {
                lab.kubectl(member, "create", "namespace", directNamespace);
            }
            apply(BenchmarkLab.CONTROL, federatedNamespace, POLICY);
            double kubectlSeconds = secondsWithKubectl();
            double portolanSeconds = secondsWithPortolan();
            int objects = applications * COLLECTIONS.size();
            String label = objects + " objects to 3 real members, from the start of kubectl apply";
            double ratio = portolanSeconds / kubectlSeconds;
            rows.accept(
                    ResultRow.atMost(label, ratio, "of kubectl's time", 0.5)
                            .withPeer(
                                    "kubectl apply --server-side to each in turn: %.1f s; Portolan: %.1f s"
                                            .formatted(kubectlSeconds, portolanSeconds)));
            String restart =
                    "restart of the control node with those objects in place, counted by"
                            + " the members";
            rows.accept(ResultRow.atMost(restart, writesAfterRestart(), "writes", 0));
        } finally {
            lab.kubectl(BenchmarkLab.CONTROL, "delete", "namespace", federatedNamespace);
            for (String member : BenchmarkLab.MEMBERS) {
                lab.kubectl(
                        member,
                        "delete",
                        "namespace",
                        directNamespace,
                        federatedNamespace,
                        "--ignore-not-found",
                        "--wait=false");
            }
        }
    }

    private double secondsWithKubectl() throws IOException {
        long start = System.nanoTime();
        for (String member : BenchmarkLab.MEMBERS) {
            apply(member, directNamespace, manifests);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private double secondsWithPortolan() throws Exception {
        List<Process> watches = new ArrayList<>();
        ExecutorService readers = Executors.newCachedThreadPool();
        try {
            List<Future<Long>> arrivals = new ArrayList<>();
            for (String member : BenchmarkLab.MEMBERS) {
                for (String collection : COLLECTIONS) {
                    String path =
                            collection.formatted(federatedNamespace)
                                    + "?watch=1&resourceVersion=0&timeoutSeconds=300&labelSelector=portolan.dev/federation";
                    Process watch = lab.start("kubectl", member, "get", "--raw", path);
                    watches.add(watch);
                    arrivals.add(
                            readers.submit(() ->
                                    watch.inputReader()
                                            .lines()
                                            .filter(line -> line.startsWith("{\"type\":\"ADDED\""))
                                            .limit(applications)
                                            .count()));
                }
            }
            Thread.sleep(settleTime);
            long start = System.nanoTime();
            apply(BenchmarkLab.CONTROL, federatedNamespace, manifests);
            for (Future<Long> arrived : arrivals) {
                if (arrived.get() < applications) {
                    throw new IllegalStateException(
                            "a watch ended after "
                                    + arrived.get()
                                    + " of "
                                    + applications
                                    + " objects");
                }
            }
            return (System.nanoTime() - start) / 1e9;
        } finally {
            watches.forEach(BenchmarkLab::stop);
            readers.shutdownNow();
        }
    }

    private double writesAfterRestart() throws IOException, InterruptedException {
        Thread.sleep(settleTime);
        double before = countMemberWrites();
        if (before == 0) {
            throw new IllegalStateException(
                    "the members' apiserver_request_total shows no writes; check its labels");
        }
        lab.run("restart");
        // The marker proves that the new process has made a full pass over each member.
        lab.kubectl(
                BenchmarkLab.CONTROL, "-n", federatedNamespace, "create", "configmap", "marker");

        for (String member : BenchmarkLab.MEMBERS) {
            lab.kubectl(
                    member,
                    "-n",
                    federatedNamespace,
                    "wait",
                    "configmap/marker",
                    "--for=create",
                    "--timeout=2m");
        }
        Thread.sleep(settleTime);
        return countMemberWrites() - before;
    }

    private double countMemberWrites() throws IOException {
        double total = 0;
        for (String member : BenchmarkLab.MEMBERS) {
            total +=
                    WRITE_COUNTERS
                            .matcher(lab.kubectl(member, "get", "--raw", "/metrics"))
                            .results()
                            .mapToDouble(sample -> Double.parseDouble(sample.group(1)))
                            .sum();
        }
        return total;
    }

    private void apply(String cluster, String namespace, String yaml) throws IOException {
        Path file = Files.writeString(Files.createTempFile("bench", ".yaml"), yaml);
        try {
            lab.kubectl(cluster, "-n", namespace, "apply", "--server-side", "-f", file.toString());
        } finally {
            Files.delete(file);
        }
    }
}
