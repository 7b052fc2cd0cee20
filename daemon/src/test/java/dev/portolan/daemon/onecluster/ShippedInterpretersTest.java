package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.model.workload.VolumeRequirement;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.scheduler.loop.workload.WorkloadReader;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests {@code deploy/interpreters.yaml}. {@code POD} stands for a template with 1 core and 1 GiB.
 */
final class ShippedInterpretersTest {
    static final Path FILE = Path.of("../deploy/interpreters.yaml");

    @ParameterizedTest(name = "{0}: {2} pods")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    jobsets | replicatedJobs: [{replicas: 2, template: {spec: {parallelism: 9, completions: 3, template: POD}}}, {template: {spec: {template: POD}}}] | 7 | 7 | 7Gi
                    leaderworkersets | replicas: 9, leaderWorkerTemplate: {size: 4, workerTemplate: POD} | 4 | 4 | 4Gi
                    rayclusters | headGroupSpec: {template: POD}, workerGroupSpecs: [{replicas: 1, minReplicas: 2, numOfHosts: 2, template: POD}, {suspend: true}] | 5 | 5 | 5Gi
                    rayjobs | rayClusterSpec: {headGroupSpec: {template: POD}, workerGroupSpecs: [{replicas: 2, template: POD}]} | 4 | 3500m | 3272Mi
                    rayjobs | clusterSelector: {a: b}, submissionMode: HTTPMode | 1 | 0 | 0
                    pytorchjobs | pytorchReplicaSpecs: {Master: {template: POD}, Worker: {replicas: 2, template: POD}} | 3 | 3 | 3Gi
                    sparkapplications | type: Scala, driver: {memory: 512m}, executor: {instances: 2, cores: 2, memory: 10g} | 3 | 5 | 23424Mi
                    sparkapplications | type: Python, driver: {coreRequest: 500m, memoryOverhead: '1024'}, executor: {memory: 10G} | 2 | 1500m | 16Gi
                    flinkdeployments | job: {parallelism: 5}, flinkConfiguration: {taskmanager.numberOfTaskSlots: '2'}, jobManager: {resource: {cpu: 0.5, memory: 2048m}}, taskManager: {resources: {requests: {cpu: 1, memory: 1024m}}} | 4 | 3500m | 5Gi
                    """)
    void countsAllPartsOfAReplica(
            String plural, String spec, String pods, String cpu, String memory) throws IOException {
        WorkloadInterpreter interpreter = interpreter(plural);
        Document object =
                parse(
                        "spec",
                        spec.replace(
                                "POD",
                                "{spec: {containers: [{resources: {limits: {cpu: 1, memory:"
                                        + " 1Gi}}}]}}"));

        assertThat(interpreter.request(object, interpreter.podTemplate(object).path("spec")))
                .isEqualTo(
                        ResourceVector.parse(Map.of("pods", pods, "cpu", cpu, "memory", memory)));
        assertThat(interpreter.dependencies(object)).isEmpty();
        assertThat(interpreter.isScalable()).isEqualTo(plural.equals("leaderworkersets"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    jobsets           | conditions: [{type: Completed, status: 'True'}]
                    rayjobs           | jobDeploymentStatus: Failed
                    pytorchjobs       | conditions: [{type: Succeeded, status: 'True'}]
                    sparkapplications | applicationState: {state: COMPLETED}
                    """)
    void knowsWhenARunHasEnded(String plural, String status) throws IOException {
        assertThat(interpreter(plural).isFinished(parse("status", status))).isTrue();
        assertThat(interpreter(plural).isFinished(parse("status", "restarts: 0"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    storage: {volumeClaimTemplate: {}}                       | prometheus-k8s-db-prometheus-k8s-0 |
                    storage: {volumeClaimTemplate: {metadata: {name: data}}} | data-prometheus-k8s-0              |
                    storage: {volumeClaimTemplate: {}}, shards: 2            | prometheus-k8s-db-prometheus-k8s-0 | each shard
                    storage: {volumeClaimTemplate: {}}, paused: true         | prometheus-k8s-db-prometheus-k8s-0 | while spec.paused
                    storage: {volumeClaimTemplate: {}, emptyDir: {}}         |                                    | it has no persistent
                    replicas: 1                                              |                                    | it has no persistent
                    """)
    void aPrometheusStaysWithTheClaimsOfItsOperator(
            String spec, @Nullable String claim, @Nullable String reason) throws IOException {
        WorkloadInterpreter interpreter = interpreter("prometheuses");
        var kind =
                new CustomKind(
                        ResourceType.parse(interpreter.source().name()),
                        "Prometheus",
                        Optional.empty(),
                        false,
                        interpreter.replicasPath(),
                        true,
                        true,
                        Optional.of(interpreter));
        Document object =
                parse("spec", spec)
                        .edit(root ->
                                root.put("apiVersion", "monitoring.coreos.com/v1")
                                        .put("kind", "Prometheus")
                                        .putObject("metadata")
                                        .put("namespace", "shop")
                                        .put("name", "k8s"));
        var reader =
                new WorkloadReader(
                        _ -> List.of(), _ -> Optional.empty(), List::of, _ -> Optional.of(kind));

        assertThat(reader.read(object).claimTemplates())
                .map(VolumeRequirement::claim)
                .isEqualTo(Stream.ofNullable(claim).toList());
        assertThat(interpreter.reasonNotToProtect(object).orElse("none"))
                .startsWith(reason == null ? "none" : reason);
    }

    private static Document parse(String field, String content) {
        return KubectlApply.read("sample", field + ": {" + content + "}").getFirst();
    }

    private static WorkloadInterpreter interpreter(String plural) throws IOException {
        Document source =
                KubectlApply.read(FILE.toString(), Files.readString(FILE)).stream()
                        .filter(found -> found.name().startsWith(plural + "."))
                        .findFirst()
                        .orElseThrow();
        ResourceInterpreter.validate(source);
        return WorkloadInterpreter.of(
                ResourceInterpreter.read(source),
                Json.mapper()
                        .createObjectNode()
                        .put("specReplicasPath", ".spec.taskManager.replicas"));
    }
}
