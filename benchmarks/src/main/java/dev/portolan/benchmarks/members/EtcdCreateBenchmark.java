package dev.portolan.benchmarks.members;

import com.google.common.math.Quantiles;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.benchmarks.api.Wrk;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.UserKubeconfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A comparison of one daemon with one kube-apiserver on the same etcd. wrk creates ConfigMaps
 * through each, with a bearer token over TLS, in alternating rounds.
 */
final class EtcdCreateBenchmark {
    private static final int CLIENTS = 16;
    private static final double GOAL_RATIO = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String COLLECTION = "/api/v1/namespaces/default/configmaps";
    private static final String STORAGE =
            "storage: {namespace: {objects: 10000000, megabytes: 4000}, total: {objects: 10000000,"
                    + " megabytes: 4000}}";

    private static final String SCRIPT =
            """
            function init(args) prefix = args[1]; count = 0 end
            function request()
              count = count + 1
              return wrk.format("POST", nil, nil, '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"'
                .. prefix .. count .. '"},"data":{"value":"' .. string.rep("x", 256) .. '"}}')
            end
            """;

    private final Path script;
    private final String token;
    private int runs;

    private EtcdCreateBenchmark(Path script, String token) {
        this.script = script;
        this.token = token;
    }

    static ResultRow measure(LocalEtcdCluster etcd, Path directory, boolean quick)
            throws IOException {
        var launcher = new DaemonLauncher(directory, "bench");
        int kubePort = LocalPorts.findFree(1).getFirst();
        try (var _ =
                BenchmarkDaemon.await(launcher, launcher.startOnEtcd(etcd.endpoints(), STORAGE))) {
            String token =
                    Files.readString(directory.resolve("pki").resolve("admin.token")).strip();
            try (var kubeApiserver = startKubeApiserver(etcd, directory, kubePort, token)) {
                String kubeUrl = "https://127.0.0.1:" + kubePort;
                awaitDefaultNamespace(kubeApiserver, kubeUrl, directory, token);
                var benchmark =
                        new EtcdCreateBenchmark(
                                Files.writeString(directory.resolve("create.lua"), SCRIPT), token);
                return benchmark.compare(
                        UserKubeconfig.find(launcher.kubeconfig().toString(), Map.of())
                                .server()
                                .toString(),
                        kubeUrl,
                        quick);
            }
        }
    }

    private ResultRow compare(String portolanUrl, String kubeUrl, boolean quick)
            throws IOException {
        // The JIT compiler needs this long to reach the steady state of a long-running daemon.
        var _ = createsPerSecond(portolanUrl, quick ? 10 : 45);
        var _ = createsPerSecond(kubeUrl, quick ? 2 : 5);
        int rounds = quick ? 1 : 5;
        double[] portolan = new double[rounds];
        double[] kube = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            portolan[round] = createsPerSecond(portolanUrl, 4);
            kube[round] = createsPerSecond(kubeUrl, 4);
        }
        double portolanMedian = Quantiles.median().compute(portolan);
        double kubeMedian = Quantiles.median().compute(kube);
        return new ResultRow(
                "creates through the Kubernetes API on one etcd member, %d clients, median of %d (%.0f/s)"
                        .formatted(CLIENTS, rounds, portolanMedian),
                portolanMedian / kubeMedian,
                "times kube-apiserver",
                new ResultRow.Goal.AtLeast(GOAL_RATIO),
                Optional.of("kube-apiserver on the same etcd: %.0f/s".formatted(kubeMedian)));
    }

    private double createsPerSecond(String server, int seconds) throws IOException {
        ToolOutput output =
                BenchmarkTool.WRK.run(
                        "--threads=1",
                        "--connections=" + CLIENTS,
                        "--timeout=10",
                        "--duration=" + seconds,
                        "--script=" + script,
                        "--header=Authorization: Bearer " + token,
                        "--header=Content-Type: application/json",
                        server + COLLECTION,
                        "--",
                        "run" + runs++ + "-");
        Wrk.requireSuccess(output);
        return output.number("Requests/sec: +([0-9.]+)");
    }

    private static ChildProcess startKubeApiserver(
            LocalEtcdCluster etcd, Path directory, int port, String token) throws IOException {
        Path tokens =
                Files.writeString(
                        directory.resolve("kube-tokens"), token + ",admin,admin,system:masters\n");
        Path signingKey = directory.resolve("pki").resolve("ca.key");
        return ChildProcess.start(
                "kube-apiserver",
                List.of(
                        BenchmarkTool.KUBE_APISERVER.executable(),
                        "--etcd-servers=" + etcd.endpoints().getFirst(),
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--cert-dir=" + directory.resolve("kube"),
                        "--token-auth-file=" + tokens,
                        "--authorization-mode=RBAC",
                        "--service-account-key-file=" + signingKey.resolveSibling("ca.crt"),
                        "--service-account-signing-key-file=" + signingKey,
                        "--service-account-issuer=https://kubernetes.default.svc",
                        "--service-cluster-ip-range=10.96.0.0/16",
                        "--endpoint-reconciler-type=none"),
                directory);
    }

    private static void awaitDefaultNamespace(
            ChildProcess kubeApiserver, String url, Path directory, String token) {
        var _ =
                BenchmarkPoller.until(
                        TIMEOUT,
                        "kube-apiserver's default namespace",
                        () -> {
                            kubeApiserver.requireAlive();
                            try {
                                String authority =
                                        Files.readString(
                                                directory.resolve("kube").resolve("apiserver.crt"));
                                String kubeconfig =
                                        new Kubeconfig(
                                                        "kube",
                                                        url,
                                                        authority,
                                                        new Kubeconfig.Token(token))
                                                .toYaml();
                                try (var client =
                                        new ControlClient(
                                                UserKubeconfig.parse("kube", kubeconfig))) {
                                    return client.find("/api/v1/namespaces/default");
                                }
                            } catch (IOException | ClientException stillStarting) {
                                return Optional.empty();
                            }
                        });
    }
}
