package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests the service reports of the member {@code fra}, from which DNS answers and imports are
 * built. The field {@code exports} holds the control cluster's ServiceExports, which cover all
 * members. A Service is propagated if Portolan applied it, and drained if new clients should go to
 * other members.
 */
class ServiceReportsTest {
    private static final ServiceRef WEB = new ServiceRef(Namespace.of("shop"), "web");

    private final Map<ResourceType, Map<ResourceKey, Document>> objects = new HashMap<>();
    private final Map<ServiceRef, ExportSettings> exports = new HashMap<>();

    @Test
    void reportsOnlyExportedOrPropagatedServices() {
        putService("web", "'clusterIP': '10.0.0.1'", "");
        assertThat(reports()).isEmpty();
        exports.put(WEB, ExportSettings.NONE);
        assertThat(reports()).containsOnlyKeys(WEB);
        exports.clear();
        putService("web", "'clusterIP': '10.0.0.1'", "'portolan.dev/federation': 'the-federation'");
        assertThat(reports()).containsOnlyKeys(WEB);
        assertThat(reports().get(WEB).spec().labels()).isEmpty();
    }

    @Test
    void mergesEndpointSlicesOfService() {
        exports.put(
                WEB,
                new ExportSettings("gateways", "lon", ExportedMetadata.NONE, AllowedCallers.ALL));
        putService("web", "'clusterIP': '10.0.0.1', 'ports': [{'port': 80}]", "");
        putSlice("web-2", "{'addresses': ['10.1.0.2'], 'conditions': {'ready': false}}");
        putSlice("web-1", "{'addresses': ['10.1.0.1'], 'hostname': 'web-0'}");
        MemberService.Spec web = reports().get(WEB).spec();
        assertThat(web.endpoints())
                .containsExactly(
                        new ServiceEndpoint("10.1.0.1", Optional.of("web-0"), true),
                        new ServiceEndpoint("10.1.0.2", Optional.empty(), false));
        assertThat(web.answer()).isEqualTo("gateways");
        assertThat(web.drained()).isFalse();
        assertThat(web.clusterIps()).containsExactly("10.0.0.1");
        assertThat(web.gatewayAddresses()).containsExactly("127.20.1.1");
    }

    @Test
    void readsServiceExportCreatedInMember() {
        putService(
                "web",
                "'clusterIP': '10.0.0.1', 'sessionAffinity': 'ClientIP',"
                        + " 'sessionAffinityConfig': {'clientIP': {'timeoutSeconds': 60}}",
                "");
        put(
                ResourceType.SERVICE_EXPORTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web',
                                      'creationTimestamp': '2026-01-01T00:00:00Z'},
                         'spec': {'exportedLabels': {'tier': 'gold', 'portolan.dev/derived': 'import'},
                                  'exportedAnnotations': {'example.org/note': 'a b', 'a b': 'c'}}}
                        """));
        MemberService.Spec web = reports().get(WEB).spec();
        assertThat(web.exportedAt()).contains(Instant.parse("2026-01-01T00:00:00Z"));
        assertThat(web.sessionAffinitySeconds()).contains(60);
        assertThat(web.exportedMetadata())
                .isEqualTo(
                        new ExportedMetadata(
                                Map.of("tier", "gold"), Map.of("example.org/note", "a b")));
    }

    @ParameterizedTest
    @CsvSource({"'fra, lon', '', true", "lon, '', false", "'', true, true", "'', fra, true"})
    void aServiceIsDrainedByTheFederationOrByTheMember(
            String federationAnnotation, String memberAnnotation, boolean drained) {
        exports.put(
                WEB, ExportSettings.of(annotated("portolan.dev/drained", federationAnnotation)));
        putService("web", "'clusterIP': '10.0.0.1'", "");
        put(ResourceType.SERVICE_EXPORTS, annotated("portolan.dev/drained", memberAnnotation));
        assertThat(reports().get(WEB).spec().drained()).isEqualTo(drained);
    }

    private static Document annotated(String annotation, String value) {
        return json(
                "{'metadata': {'namespace': 'shop', 'name': 'web', 'annotations': {'%s': '%s'}}}"
                        .formatted(annotation, value));
    }

    @Test
    void reportsTargetPorts() {
        exports.put(WEB, ExportSettings.NONE);
        putService("web", "'clusterIP': '10.0.0.1', 'ports': [{'name': 'http', 'port': 80}]", "");
        put(
                ResourceType.ENDPOINT_SLICES,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-1',
                                      'labels': {'kubernetes.io/service-name': 'web'}},
                         'endpoints': [], 'ports': [{'name': 'http', 'port': 8080}]}
                        """));
        MemberService.Spec web = reports().get(WEB).spec();
        assertThat(web.ports()).containsExactly(new ServicePort("http", "TCP", 80));
        assertThat(web.targetPorts()).containsExactly(new ServicePort("http", "TCP", 8080));
    }

    @Test
    void externalNameServiceHasNoAddresses() {
        exports.put(WEB, ExportSettings.NONE);
        putService("web", "'type': 'ExternalName', 'externalName': 'example.org'", "");
        assertThat(reports().get(WEB).spec().hasAddresses()).isFalse();
    }

    @Test
    void prefersLoadBalancerToMemberGateway() {
        exports.put(WEB, ExportSettings.NONE);
        put(
                ResourceType.SERVICES,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web'}, 'spec': {'clusterIP': '10.0.0.1'},
                         'status': {'loadBalancer': {'ingress': [{'ip': '127.20.1.10'}]}}}
                        """));
        assertThat(reports().get(WEB).spec().gatewayAddresses()).containsExactly("127.20.1.10");
    }

    @Test
    void headlessServiceHasNoClusterIp() {
        exports.put(WEB, ExportSettings.NONE);
        putService("web", "'clusterIP': 'None', 'clusterIPs': ['None']", "");
        assertThat(reports().get(WEB).spec().headless()).isTrue();
        assertThat(reports().get(WEB).spec().clusterIps()).isEmpty();
    }

    @Test
    void aMemberThatOnlyImportsReportsTheImportsAddress() {
        putService(
                "portolan-import-web",
                "'clusterIP': '10.0.0.9'",
                "'portolan.dev/federation': 'the-federation', 'portolan.dev/derived': 'import',"
                        + " 'multicluster.kubernetes.io/service-name': 'web'");
        MemberService.Spec web = reports().get(WEB).spec();
        assertThat(web.importIps()).containsExactly("10.0.0.9");
        assertThat(web.clusterIps()).isEmpty();
        assertThat(web.gatewayAddresses()).isEmpty();
    }

    @Test
    void aServiceOfASystemNamespaceIsNeverExported() {
        put(
                ResourceType.SERVICES,
                json("{'metadata': {'namespace': 'kube-system', 'name': 'dns'}, 'spec': {}}"));
        exports.put(new ServiceRef(Namespace.of("kube-system"), "dns"), ExportSettings.NONE);
        assertThat(reports()).isEmpty();
    }

    @Test
    void aServiceWhoseNameIsNoLabelIsNotReported() {
        var forged = new ServiceRef(WEB.namespace(), "db/beta/db-0");
        exports.put(forged, ExportSettings.NONE);
        putService(forged.name(), "'ports': [{'port': 80}]", "");

        assertThat(reports()).doesNotContainKey(forged);
    }

    @Test
    void boundsReportOfOversizedExport() {
        Document export =
                Document.empty()
                        .edit(root -> {
                            IntStream.range(0, 40_000)
                                    .forEach(i ->
                                            root.withObject("/spec/exportedLabels")
                                                    .put("k" + i, ""));
                            root.withObject("/spec/exportedAnnotations")
                                    .put("small", "x")
                                    .put("large", "x".repeat(5_000));
                            root.withObject("/metadata/annotations")
                                    .put(ManagedMetadata.ANSWER, "x".repeat(100_000))
                                    .put(ManagedMetadata.DRAINED, "a,".repeat(60_000) + " fra");
                        });
        exports.put(WEB, ExportSettings.of(export));
        putService("web", "'ports': " + Collections.nCopies(1_000, "{'port': 80}"), "");

        MemberService.Spec web = reports().get(WEB).spec();

        assertThat(web.exportedMetadata())
                .isEqualTo(new ExportedMetadata(Map.of(), Map.of("small", "x")));
        assertThat(ExportedMetadata.rejectedEntries(export))
                .containsExactly("exportedLabels with more than 64 entries", "annotation large");
        assertThat(web.answer()).hasSize(63);
        assertThat(web.ports()).hasSize(256);
        assertThat(web.drained()).isTrue();
    }

    private Map<ServiceRef, MemberService> reports() {
        return ServiceReports.of(
                new ClusterName("fra"),
                new MemberSnapshot(objects, true),
                exports,
                Optional.of(new Gateway("127.20.1.1", 8080)),
                FEDERATION);
    }

    private void putService(String name, String spec, String labels) {
        put(
                ResourceType.SERVICES,
                json(
                        "{'metadata': {'namespace': 'shop', 'name': '%s', 'labels': {%s}}, 'spec': {%s}}"
                                .formatted(name, labels, spec)));
    }

    private void putSlice(String name, String endpoint) {
        put(
                ResourceType.ENDPOINT_SLICES,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': '%s',
                                      'labels': {'kubernetes.io/service-name': 'web'}},
                         'endpoints': [%s]}
                        """
                                .formatted(name, endpoint)));
    }

    private void put(ResourceType type, Document object) {
        objects.computeIfAbsent(type, _ -> new HashMap<>())
                .put(new ResourceKey(type, object.namespace(), object.name()), object);
    }
}
