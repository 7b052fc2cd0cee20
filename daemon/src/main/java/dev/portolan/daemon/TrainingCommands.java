package dev.portolan.daemon;

import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The commands with which {@code deploy/class-archive} trains the AOT caches of the command line
 * and the daemon. They use TLS, both APIs of an empty control node, and every output format.
 */
final class TrainingCommands {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ConditionPoller POLLER = new ConditionPoller(Duration.ofMillis(100));

    private static final String MANIFESTS =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: MemberCluster
            metadata: {name: north}
            spec: {endpoint: "https://127.0.0.1:1", credentialsRef: {namespace: portolan-system, name: none}}
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: web}
            spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: web}]}
            """;

    private TrainingCommands() {}

    /** Takes the kubeconfig and the gRPC port of a running node. */
    public static void main(String[] arguments) throws InterruptedException {
        String kubeconfig = arguments[0];
        String[] node = {"--kubeconfig", kubeconfig, "--grpc-port", arguments[1]};
        require(run("nodes --help"), "nodes --help");
        require(run("completion kubectl -- dr fa"), "completion");
        require(run("nodes", node), "nodes");
        try (var client = new ControlClient(UserKubeconfig.find(kubeconfig, Map.of()))) {
            KubectlApply.read("manifests", MANIFESTS).forEach(new KubectlApply(client)::apply);
        }
        require(POLLER.until(TIMEOUT, () -> run("explain deployment/web", node)), "explain");
        for (String command : new String[] {"status", "status -o json", "status -o yaml"}) {
            require(run(command, node), command);
        }
        // The node stands in for the member's API server. The checks fail, because no agent runs.
        var _ =
                run(
                        "doctor north --member-kubeconfig",
                        Stream.concat(Stream.of(kubeconfig), Stream.of(node))
                                .toArray(String[]::new));
        System.exit(0);
    }

    private static boolean run(String words, String... options) {
        return Portolan.run(
                        Stream.concat(Stream.of(words.split(" ")), Stream.of(options))
                                .toArray(String[]::new))
                == 0;
    }

    private static void require(boolean succeeded, String step) {
        if (!succeeded) {
            throw new IllegalStateException(step + " failed");
        }
    }
}
