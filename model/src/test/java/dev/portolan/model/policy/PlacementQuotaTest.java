package dev.portolan.model.policy;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class PlacementQuotaTest {
    private static final ResourceVector NOTHING = ResourceVector.ZERO;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cpu: 2                     | cpu               | 2000",
                "requests.cpu: 1500m        | cpu               | 1500",
                "requests.memory: 1Ki       | memory            | 1024",
                "requests.ephemeral-storage: 1k | ephemeral-storage | 1000",
                "pods: 0                    | pods              | 0",
                "requests.nvidia.com/gpu: 4 | nvidia.com/gpu    | 4",
                "example.org/licence: 7     | example.org/licence | 7",
                "hugepages-2Mi: 1Mi         | hugepages-2Mi     | 1048576"
            })
    void parsesTheRequestKeysOfAResourceQuota(String limit, String resource, long amount) {
        String[] parts = limit.strip().split(": ", 2);

        assertThat(HardLimit.parse(Map.of(parts[0], parts[1])))
                .singleElement()
                .returns(resource.strip(), HardLimit::resource)
                .returns(amount, HardLimit::amount);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | spec: a quota needs limits: set hard, such as {requests.cpu: \"16\"}, or"
                        + " perCluster",
                "{\"hard\": {\"limits.cpu\": \"1\"}} | spec: limits.cpu is not supported: use",
                "{\"hard\": {\"devices.portolan.dev/x\": \"1\"}} | spec: devices.portolan.dev/x is"
                        + " not supported: limit",
                "{\"hard\": {\"x.deviceclass.resource.k8s.io/devices\": \"1\"}} | spec:"
                        + " x.deviceclass",
                "{\"hard\": {\"services\": \"1\"}} | spec: services is not supported: use pods",
                "{\"hard\": {\"count/jobs.batch\": \"1\"}} | spec: count/jobs.batch is not"
                        + " supported",
                "{\"hard\": {\"limits.nvidia.com/gpu\": \"1\"}} | spec: limits.nvidia.com/gpu is",
                "{\"hard\": {\"fast.storageclass.storage.k8s.io/requests.storage\": \"1\"}} | spec:"
                        + " fast.storageclass.storage.k8s.io/requests.storage is not supported",
                "{\"hard\": {\"cpu\": \"-1\"}} | spec: cpu must not be negative, but is -1",
                "{\"perCluster\": [{\"hard\": {\"cpu\": \"a lot\"}}]} | spec.perCluster[0]: cpu:"
                        + " \"a lot\" is not a quantity"
            })
    void rejectsInvalidLimitsWithTheFieldAndTheReason(String spec, String message) {
        Document document = Document.parse("{\"spec\": " + spec.strip() + "}");

        assertThatThrownBy(() -> PlacementQuota.read(document))
                .isInstanceOf(DocumentException.class)
                .hasMessageStartingWith(message.strip());
    }

    /** In every case, the placement under test holds 3 of the used cores. */
    @ParameterizedTest
    @CsvSource({
        // limit, used cores, cores per pod, replicas allowed, whether 6 cores are admitted
        "16, 12, 3, 2, true",
        "16, 13, 3, 2, true",
        "15, 13, 3, 1, false",
        "2,  13, 3, 0, false",
        "0,  3,  1, 0, false"
    })
    void subtractsOnlyTheUsageOfOtherPlacements(
            String hard, long used, String coresPerPod, int expectedReplicas, boolean admitsSix) {
        QuotaLimit limit =
                new QuotaLimit(
                        Namespace.of("shop"),
                        "team",
                        Optional.empty(),
                        HardLimit.parse(Map.of("cpu", hard)).getFirst(),
                        1000 * used,
                        3000);

        assertThat(limit.maxReplicas(cpuResources(coresPerPod))).isEqualTo(expectedReplicas);
        assertThat(limit.admits(cpuResources("6"))).isEqualTo(admitsSix);
    }

    @Test
    void formatsTheRejectionWithAndWithoutUsage() {
        QuotaLimit limit =
                new QuotaLimit(
                        Namespace.of("shop"),
                        "team",
                        Optional.of(new ClusterName("fra")),
                        HardLimit.parse(Map.of("requests.memory", "16Gi")).getFirst(),
                        12L << 30,
                        1L << 30);
        ResourceVector requested = ResourceVector.parse(Map.of("memory", "4Gi", "pods", "2"));

        assertThat(limit.rejectionMessage(requested))
                .isEqualTo(
                        "quota team of namespace shop allows 16Gi memory on fra, of which other"
                                + " workloads use 11Gi, but 2 replicas ask for 4Gi");
    }

    @Test
    void theFirstMatchingPerClusterEntryApplies() {
        PlacementQuota quota =
                PlacementQuota.read(
                        Document.parse(
                                """
                                {"metadata": {"name": "team", "namespace": "shop"},
                                 "spec": {"hard": {"cpu": 16},
                                          "perCluster": [
                                            {"clusters": {"clusterNames": ["fra"]}, "hard": {"cpu": "8", "pods": "9"}},
                                            {"clusters": {"exclude": ["rio"]}, "hard": {"cpu": "2"}}]}}
                                """));
        QuotaLimit.Reserved namespaceUsage =
                new QuotaLimit.Reserved(
                        cpuResources("5"),
                        name -> cpuResources(name.value().equals("fra") ? "4" : "1"));

        PlacementQuota.Status status =
                quota.status(
                        List.of(
                                aCluster("fra").build(),
                                aCluster("lon").build(),
                                aCluster("rio").build()),
                        namespaceUsage);

        assertThat(status)
                .isEqualTo(
                        new PlacementQuota.Status(
                                Map.of("cpu", "16"),
                                Map.of("cpu", "5"),
                                List.of(
                                        new PlacementQuota.ClusterUsage(
                                                new ClusterName("fra"),
                                                Map.of("cpu", "8", "pods", "9"),
                                                Map.of("cpu", "4", "pods", "0")),
                                        new PlacementQuota.ClusterUsage(
                                                new ClusterName("lon"),
                                                Map.of("cpu", "2"),
                                                Map.of("cpu", "1")))));
        assertThat(
                        quota.limits(
                                List.of(aCluster("rio").build()),
                                namespaceUsage,
                                new QuotaLimit.Reserved(NOTHING, name -> NOTHING)))
                .singleElement()
                .returns(Optional.empty(), QuotaLimit::cluster)
                .returns(5000L, QuotaLimit::used);
    }

    private static ResourceVector cpuResources(String cpu) {
        return ResourceVector.parse(Map.of("cpu", cpu));
    }
}
