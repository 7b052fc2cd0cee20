package dev.portolan.benchmarks.members;

import com.google.common.math.Quantiles;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/**
 * Compares the rates at which a ServiceAccount with the role {@code edit} and an administrator
 * create ConfigMaps.
 */
final class EditorRate {
    private static final int ROUNDS = 5;
    private static final String NAMESPACE = "/api/v1/namespaces/editors";

    private final Duration window;
    private int created;

    /**
     * @param window the time for which each of them writes in a round
     */
    EditorRate(Duration window) {
        this.window = window;
    }

    /** The two take turns, with one request at a time. The first round is a warm-up. */
    ResultRow measure(BenchmarkDaemon daemon, DaemonLauncher launcher) throws IOException {
        double[] administrator = new double[ROUNDS];
        double[] editor = new double[ROUNDS];
        String kubeconfig =
                new Kubeconfig(
                                "bench",
                                launcher.url(),
                                Files.readString(launcher.directory().resolve("pki/ca.crt")),
                                new Kubeconfig.Token(createEditor(daemon)))
                        .toYaml();
        try (var client =
                new ControlClient(UserKubeconfig.parse("the editor's kubeconfig", kubeconfig))) {
            for (int round = -1; round < ROUNDS; round++) {
                administrator[Math.max(0, round)] = createsPerSecond(daemon.api(), daemon);
                editor[Math.max(0, round)] = createsPerSecond(client, daemon);
            }
        }
        double editorRate = Quantiles.median().compute(editor);
        double administratorRate = Quantiles.median().compute(administrator);
        return ResultRow.atLeast(
                        "ConfigMaps that a user with the role edit creates",
                        editorRate / administratorRate,
                        "times an administrator's rate",
                        0.8)
                .withPeer("%.0f and %.0f a second", editorRate, administratorRate);
    }

    /** Returns the token of a new ServiceAccount. */
    private static String createEditor(BenchmarkDaemon daemon) {
        daemon.createNamespace("editors");
        daemon.create(NAMESPACE + "/serviceaccounts", "{\"metadata\": {\"name\": \"editor\"}}");
        daemon.create(
                "/apis/rbac.authorization.k8s.io/v1/namespaces/editors/rolebindings",
                """
                {"metadata": {"name": "editor"}, "subjects": [{"kind": "ServiceAccount", "name": "editor", "namespace": "editors"}],
                 "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "edit"}}
                """);
        String path = NAMESPACE + "/serviceaccounts/editor/token";
        var answer = daemon.api().send("POST", path, "application/json", "{\"spec\": {}}");
        return ControlClient.require(answer, "request a token").body().text("status", "token");
    }

    /** Deletes the objects afterwards, so that the namespace stays within its quota. */
    private double createsPerSecond(ControlClient client, BenchmarkDaemon daemon) {
        int before = created;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < window.toNanos()) {
            String configMap =
                    """
                    {"metadata": {"name": "settings-%d"}, "data": {"mode": "fast"}}
                    """
                            .formatted(created++);
            ControlClient.require(
                    client.send("POST", NAMESPACE + "/configmaps", "application/json", configMap),
                    "create a ConfigMap");
        }
        double rate = (created - before) * 1e9 / (System.nanoTime() - startNanos);
        ControlClient.require(
                daemon.api().send("DELETE", NAMESPACE + "/configmaps", "", ""),
                "delete the ConfigMaps");
        return rate;
    }
}
