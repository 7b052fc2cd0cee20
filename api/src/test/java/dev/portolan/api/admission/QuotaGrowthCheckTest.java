package dev.portolan.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests that admission denies a larger pod request if the running replicas would then exceed the
 * quota. A higher replica count is allowed, because the scheduler can hold back new replicas.
 *
 * <p>The quota is eight CPUs. The workload runs three replicas of one CPU each, and another
 * workload uses two CPUs. The request {@code x} stands for an old pod template that cannot be
 * parsed.
 */
class QuotaGrowthCheckTest {
    private static final KindRegistry KINDS = KindRegistry.federation();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // old CPU request | new CPU request | new replica count | expected error
                "1 | 2    | 3 | ''",
                "1 | 2100m | 3 | quota team of namespace shop allows 8 cpu, of which other"
                        + " workloads use 2, but 3 replicas ask for 6300m",
                "x | 3    | 3 | quota team of namespace shop allows 8 cpu, of which other workloads"
                        + " use 2, but 3 replicas ask for 9",
                "x | 2    | 3 | ''",
                "1 | 1    | 9 | ''",
                "1 | 500m | 9 | ''"
            })
    void deniesRequestIncreaseThatPushesRunningReplicasOverQuota(
            String oldCpu, String newCpu, int replicas, String expectedError) {
        Map<ResourceType, List<Document>> storedObjects =
                Map.of(
                        ResourceType.PLACEMENT_QUOTAS,
                        List.of(
                                Document.parse(
                                        """
                                        {"metadata": {"name": "team", "namespace": "shop"},
                                         "spec": {"hard": {"requests.cpu": "8"}}}
                                        """)),
                        ResourceType.PLACEMENTS,
                        List.of(placement("web", 3), placement("other", 2)));
        AdmissionCheck.Input input =
                new AdmissionCheck.Input(
                        KINDS.byType(ResourceType.DEPLOYMENTS).orElseThrow(),
                        deployment(newCpu, replicas),
                        Optional.of(deployment(oldCpu, 3)),
                        (type, namespace) -> storedObjects.getOrDefault(type, List.of()));

        assertThat(new QuotaGrowthCheck().review(input).causes())
                .extracting(StatusCause::message)
                .containsExactlyElementsOf(
                        expectedError.isEmpty()
                                ? List.of()
                                : List.of("Forbidden: " + expectedError));
    }

    @Test
    void deniesLargerRequestsOfACronJob() {
        var stored =
                Map.of(
                        ResourceType.PLACEMENT_QUOTAS,
                        Document.parse("{\"spec\": {\"hard\": {\"cpu\": \"8\"}}}"),
                        ResourceType.PLACEMENTS,
                        placement("web", 1)
                                .edit(root ->
                                        root.withObject("/spec/workload").put("kind", "CronJob")));
        var input =
                new AdmissionCheck.Input(
                        KINDS.byType(ResourceType.CRON_JOBS).orElseThrow(),
                        cronJob("9"),
                        Optional.of(cronJob("1")),
                        (type, _) -> Stream.ofNullable(stored.get(type)).toList());

        assertThat(new QuotaGrowthCheck().review(input).causes())
                .extracting(StatusCause::field)
                .containsExactly("spec.jobTemplate.spec.template.spec.containers");
    }

    private static Document cronJob(String cpu) {
        return deployment(cpu, 1)
                .edit(root -> {
                    var job = root.remove("spec");
                    root.put("apiVersion", "batch/v1")
                            .put("kind", "CronJob")
                            .withObject("/spec/jobTemplate")
                            .set("spec", job);
                });
    }

    private static Document deployment(String cpu, int replicas) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"},
                 "spec": {"replicas": %d, "template": {"spec": {"containers": [
                   {"name": "server", "resources": {"requests": {"cpu": "%s"}}}]}}}}
                """
                        .formatted(replicas, cpu));
    }

    private static Document placement(String name, int replicas) {
        return Document.parse(
                """
                {"metadata": {"name": "%1$s-deployment", "namespace": "shop"},
                 "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "%1$s"},
                          "request": {"cpu": "1", "pods": "1"},
                          "clusters": [{"cluster": "fra", "replicas": %2$d}]}}
                """
                        .formatted(name, replicas));
    }
}
