package dev.portolan.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

class ServiceControllersTest {
    @TempDir Path directory;
    private VirtualTimeMember member;

    @BeforeEach
    void start() {
        member = VirtualTimeMember.withTwoNodes(directory);
    }

    @Test
    void allocatesUniqueClusterIpsAndLoadBalancerIps() {
        member.apply(service("a", "type: LoadBalancer,", "http"));
        member.apply(service("b", "type: LoadBalancer,", "http"));
        member.apply(service("c", "", "http"));
        assertThat(member.list(ResourceType.SERVICES))
                .extracting(service -> service.content().text("spec", "clusterIP"))
                .doesNotHaveDuplicates()
                .allMatch(address -> address.startsWith("10.41."));
        assertThat(loadBalancerIp("a")).isEqualTo("127.20.1.10");
        assertThat(loadBalancerIp("b")).isEqualTo("127.20.1.11");
        assertThat(loadBalancerIp("c")).isEmpty();
        assertThat(port("a").path("nodePort").asInt()).isBetween(30_000, 32_767);
        assertThat(port("c").has("nodePort")).isFalse();
    }

    @Test
    void headlessServiceGetsNoClusterIp() {
        member.apply(service("db", "clusterIP: None,", "http"));
        assertThat(member.get(ResourceType.SERVICES, "db").content().text("spec", "clusterIP"))
                .isEqualTo("None");
    }

    @Test
    void endpointsFollowTheReadinessOfPods() {
        member.apply(service("web", "", "http"));
        member.apply(WorkloadControllersTest.deployment("web", 2, "web:1", "100m"));
        assertThat(slice().content().items("endpoints")).isEmpty();
        member.advance(Duration.ofSeconds(3));
        assertThat(slice().content().items("endpoints"))
                .hasSize(2)
                .allMatch(endpoint -> endpoint.path("conditions").path("ready").asBoolean())
                .allMatch(endpoint -> endpoint.path("zone").asText().startsWith("eu-central-1"));
        assertThat(slice().content().items("ports").getFirst().path("port").asInt())
                .isEqualTo(8080);
        assertThat(slice().content().labels()).containsEntry("kubernetes.io/service-name", "web");

        member.apply(WorkloadControllersTest.deployment("web", 1, "web:1", "100m"));
        List<JsonNode> endpoints = slice().content().items("endpoints");
        assertThat(
                        endpoints.stream()
                                .filter(e -> e.path("conditions").path("terminating").asBoolean()))
                .hasSize(1)
                .noneMatch(endpoint -> endpoint.path("conditions").path("ready").asBoolean());
        member.advance(Duration.ofSeconds(3));
        assertThat(slice().content().items("endpoints")).hasSize(1);
    }

    @Test
    void endpointOfStatefulSetPodHasItsHostname() {
        member.apply(service("db", "clusterIP: None,", "5432"));
        member.apply(WorkloadControllersTest.statefulSet("db", 1));
        member.advance(Duration.ofSeconds(3));
        assertThat(slice().content().items("endpoints").getFirst().path("hostname").asText())
                .isEqualTo("db-0");
    }

    @Test
    void aServiceWithManyPodsHasSeveralSlices() {
        member =
                new VirtualTimeMember(
                        directory, SimulatedMemberSpec.NodeGroup.of("huge", 2, 64, 256));
        member.apply(service("web", "", "http"));
        member.apply(WorkloadControllersTest.deployment("web", 150, "web:1", "10m"));
        member.advance(Duration.ofSeconds(3));
        assertThat(member.list(ResourceType.ENDPOINT_SLICES))
                .extracting(slice -> slice.content().items("endpoints").size())
                .containsExactlyInAnyOrder(100, 50);
    }

    @Test
    void deletingAServiceDeletesItsSlices() {
        member.apply(service("web", "", "http"));
        member.delete(member.get(ResourceType.SERVICES, "web"));
        assertThat(member.list(ResourceType.ENDPOINT_SLICES)).isEmpty();
    }

    @Test
    void deletesASurplusSliceThatSortsBeforeTheLiveOne() {
        member.apply(service("web", "", "http"));
        StoredObject live = slice();

        member.store.write(
                Write.create(
                        new ResourceKey(ResourceType.ENDPOINT_SLICES, VirtualTimeMember.SHOP, "a"),
                        live.content()
                                .edit(root ->
                                        root.withObject("/metadata")
                                                .put("name", "a")
                                                .put("uid", "a"))));
        member.advance(Duration.ofSeconds(1));

        assertThat(member.list(ResourceType.ENDPOINT_SLICES)).containsExactly(live);
    }

    @Test
    void malformedObjectsDoNotStopTheLaterControllers() {
        member.store.write(
                Write.create(
                        ResourceKey.of(ResourceType.VOLUMES, "no-capacity"), Document.empty()));
        member.apply(
"""
{apiVersion: v1, kind: Pod, spec: {containers: [{name: main}]},
 metadata: {name: web, labels: {app: web},
   annotations: {simulator.portolan.dev/start-delay-ms: soon}}}
""");
        member.apply(service("web", "", "80"));
        member.advance(Duration.ofSeconds(3));

        assertThat(slice().content().items("endpoints")).hasSize(1);
    }

    private StoredObject slice() {
        return member.list(ResourceType.ENDPOINT_SLICES).getFirst();
    }

    private JsonNode port(String service) {
        return member.get(ResourceType.SERVICES, service)
                .content()
                .items("spec", "ports")
                .getFirst();
    }

    private String loadBalancerIp(String service) {
        List<JsonNode> ingress =
                member.get(ResourceType.SERVICES, service)
                        .content()
                        .items("status", "loadBalancer", "ingress");
        return ingress.isEmpty() ? "" : ingress.getFirst().path("ip").asText();
    }

    private static String service(String name, String extraSpec, String targetPort) {
        return """
        {apiVersion: v1, kind: Service, metadata: {name: %1$s}, spec: {%2$s selector: {app: %1$s},
          ports: [{name: http, port: 80, targetPort: %3$s}]}}
        """
                .formatted(name, extraSpec, targetPort);
    }
}
