package dev.portolan.autoscaling;

import static dev.portolan.autoscaling.AutoscalerFixture.CPU_50;
import static dev.portolan.autoscaling.AutoscalerFixture.NOW;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpsServer;

import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.fixture.LocalKubeApiserver;
import dev.portolan.model.resource.Document;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares {@link AutoscalerStep} with the first decision of a real kube-controller-manager, for
 * random pods whose usage a fake metrics API serves. Portolan gets the same pods spread over two
 * members.
 */
@Timeout(300)
@Tag("long")
class AutoscalerDifferentialIT {
    private static final int CASES = 100;
    private static final String AUTOSCALERS =
            "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
    private static final List<String> RARE_STATES =
            List.of(
                    "pending",
                    "missing",
                    "starting",
                    "warming",
                    "failing",
                    "neverready",
                    "sidecar");
    private static final List<String> METRICS =
            List.of(
                    CPU_50,
                    AutoscalerFixture.jobsMetric(
                            "Pods", AutoscalerMetric.TargetType.AverageValue, 50),
                    AutoscalerFixture.jobsMetric("Object", AutoscalerMetric.TargetType.Value, 200),
                    AutoscalerFixture.jobsMetric(
                            "Object", AutoscalerMetric.TargetType.AverageValue, 50),
                    AutoscalerFixture.jobsMetric(
                            "External", AutoscalerMetric.TargetType.Value, 200),
                    AutoscalerFixture.jobsMetric(
                            "External", AutoscalerMetric.TargetType.AverageValue, 50),
                    "{'type': 'Resource', 'resource': {'name': 'cpu', 'target': {'type':"
                            + " 'AverageValue', 'averageValue': '45m'}}}",
                    "{'type': 'Resource', 'resource': {'name': 'memory', 'target': {'type':"
                            + " 'AverageValue', 'averageValue': '60Mi'}}}",
                    "{'type': 'ContainerResource', 'containerResource': {'name': 'cpu',"
                            + " 'container': 'main', 'target': {'type': 'Utilization',"
                            + " 'averageUtilization': 40}}}");
    private static final List<String> BEHAVIORS =
            List.of(
                    "null",
                    "{'scaleDown': {'stabilizationWindowSeconds': 0}}",
                    "{'scaleDown': {'stabilizationWindowSeconds': 0}}",
                    "{'scaleUp': {'stabilizationWindowSeconds': 60}}",
                    "{'scaleUp': {'policies': [{'type': 'Percent', 'value': 30, 'periodSeconds':"
                        + " 60}]}, 'scaleDown': {'stabilizationWindowSeconds': 0, 'selectPolicy':"
                        + " 'Min', 'policies': [{'type': 'Percent', 'value': 30, 'periodSeconds':"
                        + " 60}, {'type': 'Pods', 'value': 2, 'periodSeconds': 60}]}}");

    private record Case(String name, int replicas, String spec, String members) {
        WorkloadUsage workload() {
            return AutoscalerFixture.withResults(
                    AutoscalerFixture.workload(replicas, members),
                    AutoscalerFixture.autoscaler(spec));
        }

        List<WorkloadUsage.Pod> pods() {
            return workload().members().stream().flatMap(member -> member.pods().stream()).toList();
        }
    }

    private final Duration clockOffset =
            Duration.between(NOW, Instant.now().truncatedTo(ChronoUnit.SECONDS));
    private final Map<String, Case> cases = new TreeMap<>();

    @Test
    void decidesAsKubernetesDoesUnlessMetricsAreMissing(@TempDir Path directory) throws Exception {
        var random = new Random(21);
        IntStream.range(0, CASES).forEach(i -> cases.put("web" + i, randomCase("web" + i, random)));
        Map<String, JsonNode> real = new HashMap<>();
        try (var kubernetes =
                        LocalKubeApiserver.start(
                                directory, "--disable-admission-plugins=ServiceAccount");
                KubernetesClient client =
                        new KubernetesClientBuilder()
                                .withConfig(
                                        Config.fromKubeconfig(
                                                Files.readString(kubernetes.kubeconfig())))
                                .build()) {
            HttpsServer metrics =
                    new FakeMetricsApi(app -> cases.get(app).pods(), clockOffset)
                            .start(directory.resolve("certificates"));
            try {
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> client.raw("/api/v1/namespaces/default") != null);
                register(client, metrics.getAddress().getPort());
                cases.values().forEach(example -> create(client, example));
                kubernetes.startControllers("horizontalpodautoscaling");
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> {
                            Document.parse(client.raw(AUTOSCALERS)).items("items").stream()
                                    .filter(item -> item.path("status").has("conditions"))
                                    .forEach(item -> collect(client, item, real));
                            return real.size() == CASES;
                        });
            } finally {
                metrics.stop(0);
            }
        }
        SoftAssertions.assertSoftly(softly ->
                cases.forEach((name, example) -> compare(softly, example, real.get(name))));
        assertThat(
                        cases.values().stream()
                                .map(example ->
                                        Integer.signum(
                                                real.get(example.name())
                                                                .path("desiredReplicas")
                                                                .asInt()
                                                        - example.replicas())))
                .contains(-1, 0, 1);
    }

    /**
     * Keeps an autoscaler's first status. A case starts again if the API server could not reach the
     * metrics API.
     */
    private void collect(KubernetesClient client, JsonNode autoscaler, Map<String, JsonNode> real) {
        Case example = cases.get(autoscaler.at("/metadata/name").asText());
        JsonNode status = autoscaler.path("status");
        if (real.containsKey(example.name())
                || !status.path("currentMetrics").findValuesAsText("type").contains("")) {
            real.putIfAbsent(example.name(), status);
            return;
        }
        client.raw(AUTOSCALERS + "/" + example.name(), "DELETE", null);
        client.raw(
                "/apis/apps/v1/namespaces/default/deployments/" + example.name() + "/scale",
                "PUT",
                json(
                        "{'metadata': {'name': '%s'}, 'spec': {'replicas': %d}}"
                                .formatted(example.name(), example.replicas())));
        createAutoscaler(client, example);
    }

    private static Case randomCase(String name, Random random) {
        int replicas = random.nextInt(2, 8);
        int load = List.of(15, 45, 60, 120, 250).get(random.nextInt(5));
        List<String> pods = new ArrayList<>();
        while (pods.size() < replicas) {
            String state =
                    pods.isEmpty() || random.nextInt(4) > 0
                            ? ""
                            : RARE_STATES.get(random.nextInt(RARE_STATES.size()));
            pods.add(
                    state
                            + (state.equals("missing") || state.equals("pending")
                                    ? ""
                                    : random.nextInt(load / 2, load * 3 / 2))
                            + "/"
                            + random.nextInt(80, 130));
        }
        String metrics =
                Stream.generate(() -> METRICS.get(random.nextInt(METRICS.size())))
                        .limit(random.nextInt(1, 3))
                        .collect(Collectors.joining(", "));
        return new Case(
                name,
                replicas,
                "'minReplicas': %d, 'maxReplicas': %d, 'metrics': [%s], 'behavior': %s"
                        .formatted(
                                random.nextInt(1, 4),
                                random.nextInt(6, 20),
                                metrics.replace("APP", name).replace("jobs", name),
                                BEHAVIORS.get(random.nextInt(BEHAVIORS.size()))),
                "1: %s; %d: %s"
                        .formatted(
                                pods.getFirst(),
                                replicas - 1,
                                String.join(" ", pods.subList(1, replicas))));
    }

    private static void compare(SoftAssertions softly, Case example, JsonNode real) {
        ScalingDecision decision =
                new AutoscalerStep(
                                AutoscalerFixture.autoscaler(example.spec()),
                                example.replicas(),
                                example.workload(),
                                ScalingHistory.start(example.replicas(), Optional.empty(), NOW),
                                NOW)
                        .decide();
        JsonNode ours = AutoscalerStatus.of(Document.empty(), decision, NOW).next();
        softly.assertThat(ours.path("currentMetrics"))
                .as("%s", example)
                .containsExactlyElementsOf(real.path("currentMetrics"));
        if (decision.warnings().containsKey("MissingMetrics")) {
            softly.assertThat(decision.desired())
                    .as("%s", example)
                    .isEqualTo(example.replicas())
                    .isGreaterThanOrEqualTo(real.path("desiredReplicas").asInt());
            return;
        }
        softly.assertThat(decision.desired())
                .as("%s", example)
                .isEqualTo(real.path("desiredReplicas").asInt());
        int first =
                decision.changesCount()
                        ? 1
                        : 0; // A change replaces AbleToScale after the decision.
        softly.assertThat(conditions(ours, first))
                .as("%s", example)
                .isEqualTo(conditions(real, first));
    }

    private static List<String> conditions(JsonNode status, int first) {
        return status.path("conditions")
                .valueStream()
                .skip(first)
                // Kubernetes prints an absent selector, and calls an Object's average an external
                // metric.
                .map(condition ->
                        condition
                                .<ObjectNode>deepCopy()
                                .without("lastTransitionTime")
                                .toString()
                                .replaceAll("(external|Service) metric (\\w+)(\\(nil\\))?", "$2"))
                .toList();
    }

    private static void register(KubernetesClient client, int port) {
        client.raw(
                "/api/v1/namespaces/default/services",
                "POST",
                json(
                        "{'metadata': {'name': 'metrics'}, 'spec': {'type': 'ExternalName',"
                                + " 'externalName': 'localhost'}}"));
        FakeMetricsApi.GROUPS.forEach(group -> register(client, port, group));
    }

    private static void register(KubernetesClient client, int port, String group) {
        client.raw(
                "/apis/apiregistration.k8s.io/v1/apiservices",
                "POST",
                json(
                        """
                        {'metadata': {'name': 'v1beta1.%s'}, 'spec': {'group': '%1$s', 'version': 'v1beta1', 'groupPriorityMinimum': 100,
                         'versionPriority': 100, 'insecureSkipTLSVerify': true, 'service': {'namespace': 'default', 'name': 'metrics', 'port': %d}}}
                        """
                                .formatted(group, port)));
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> client.raw("/apis/" + group + "/v1beta1") != null);
    }

    private void create(KubernetesClient client, Case example) {
        client.raw(
                "/apis/apps/v1/namespaces/default/deployments",
                "POST",
                json(
                        """
                        {'metadata': {'name': '%1$s'}, 'spec': {'replicas': %2$d, 'selector': {'matchLabels': {'app': '%1$s'}},
                         'template': {'metadata': {'labels': {'app': '%1$s'}}, 'spec': {'containers': [{'name': 'main', 'image': 'web'}]}}}}
                        """
                                .formatted(example.name(), example.replicas())));
        client.raw(
                "/apis/apps/v1/namespaces/default/deployments/" + example.name() + "/status",
                "PUT",
                json(
                        "{'metadata': {'name': '%s'}, 'status': {'replicas': %d}}"
                                .formatted(example.name(), example.replicas())));
        List<WorkloadUsage.Pod> pods = example.pods();
        for (int i = 0; i < pods.size(); i++) {
            ObservedPod pod = pods.get(i).state();
            String containers =
                    pod.containerRequests().entrySet().stream()
                            .map(container ->
                                    "{'name': '%s', 'image': 'web', 'resources': {'requests': {'cpu': '%dm'}}}"
                                            .formatted(
                                                    container.getKey(),
                                                    container.getValue().get("cpu")))
                            .collect(Collectors.joining(", "));
            String manifest =
                    json(
                            """
                            {'metadata': {'name': '%1$s-%2$d', 'labels': {'app': '%1$s'}}, 'spec': {'containers': [%3$s]},
                             'status': {'phase': '%4$s', 'startTime': '%5$s', 'conditions': [{'type': 'Ready', 'status': '%6$s', 'lastTransitionTime': '%7$s'}]}}
                            """
                                    .formatted(
                                            example.name(),
                                            i,
                                            containers,
                                            pod.isPending() ? "Pending" : "Running",
                                            pod.startedAt().orElseThrow().plus(clockOffset),
                                            pod.isUnready() ? "False" : "True",
                                            pod.readyChangedAt().orElseThrow().plus(clockOffset)));
            client.raw("/api/v1/namespaces/default/pods", "POST", manifest);
            client.raw(
                    "/api/v1/namespaces/default/pods/%s-%d/status".formatted(example.name(), i),
                    "PUT",
                    manifest);
        }
        createAutoscaler(client, example);
    }

    private static void createAutoscaler(KubernetesClient client, Case example) {
        client.raw(
                AUTOSCALERS,
                "POST",
                json(
                        "{'metadata': {'name': '%1$s'}, 'spec': {'scaleTargetRef': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': '%1$s'}, %2$s}}"
                                .formatted(example.name(), example.spec())));
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }
}
