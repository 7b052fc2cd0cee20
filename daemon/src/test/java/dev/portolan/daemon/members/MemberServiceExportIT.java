package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Tests that a Service exported directly in the member {@code fra} is imported into the member
 * {@code lon}.
 */
@Timeout(90)
class MemberServiceExportIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(25);
    private static final ResourceKey EXPORT =
            new ResourceKey(ResourceType.SERVICE_EXPORTS, Namespace.of("shop"), "web");

    private final InMemoryStore federation = new InMemoryStore();
    private ApiOnlyMember fra = new ApiOnlyMember("fra");
    private final ApiOnlyMember lon = new ApiOnlyMember("lon");
    private MembersRuntime runtime;

    @BeforeEach
    void exportService() {
        runtime =
                MembersRuntime.start(
                        new ControllerRuntime.Ports(
                                federation,
                                Leadership.always(new Term(3)),
                                (object, severity, reason, message) -> {}),
                        federation,
                        MemberWriteObserver.NONE,
                        MembersRuntime.Extensions.NONE,
                        MembersOptions.DEMO,
                        new FederationUid("the-federation"),
                        InstantSource.system());
        put(lon, ResourceType.NAMESPACES, "{'kind': 'Namespace', 'metadata': {'name': 'shop'}}");
        put(
                fra,
                ResourceType.SERVICES,
                """
                {'apiVersion': 'v1', 'kind': 'Service', 'metadata': {'namespace': 'shop', 'name': 'web'},
                 'spec': {'clusterIP': '10.41.0.7', 'ports': [{'port': 80}]}}
                """);
        put(fra, ResourceType.ENDPOINT_SLICES, slice("10.141.0.1"));
        put(
                fra,
                ResourceType.SERVICE_EXPORTS,
                """
                {'apiVersion': 'multicluster.x-k8s.io/v1beta1', 'kind': 'ServiceExport',
                 'metadata': {'namespace': 'shop', 'name': 'web', 'uid': 'e1'},
                 'spec': {'exportedLabels': {'tier': 'gold'}}}
                """);
        fra.join(federation);
        lon.join(federation);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> existsInImporter(ResourceType.SERVICES, "portolan-import-web"));
        // Allocate a cluster IP, as a real API server would.
        lon.put(
                ResourceType.SERVICES,
                getFromImporter(ResourceType.SERVICES, "portolan-import-web")
                        .edit(root -> root.withObject("/spec").put("clusterIP", "10.42.0.9")));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> existsInImporter(ResourceType.SERVICE_IMPORTS, "web"));
    }

    @AfterEach
    void stop() {
        runtime.close();
        fra.close();
        lon.close();
        federation.close();
    }

    @Test
    void importsServiceOnceAndUpdatesExportStatus() {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        getFromImporter(ResourceType.SERVICE_IMPORTS, "web")
                                                .at("status")
                                                .toString())
                                .contains("\"cluster\":\"fra\""));
        assertThat(
                        getFromImporter(ResourceType.SERVICE_IMPORTS, "web")
                                .at("spec", "ips")
                                .toString())
                .isEqualTo("[\"10.42.0.9\"]");
        assertThat(getFromImporter(ResourceType.SERVICE_IMPORTS, "web").labels())
                .containsEntry("tier", "gold");
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        fra.store()
                                                .get(EXPORT, ReadConsistency.LOCAL)
                                                .orElseThrow()
                                                .content()
                                                .at("status")
                                                .toString())
                                .contains("\"reason\":\"Exported\""));

        long revisionBefore = importRevision();
        put(fra, ResourceType.ENDPOINT_SLICES, slice("10.141.0.2"));
        patchMember("fra", "podNetwork", "emea");
        patchMember("lon", "podNetwork", "emea");
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(importedSlice().at("endpoints").toString())
                                .contains("10.141.0.2"));
        assertThat(importRevision())
                .as("an unchanged ServiceImport is not rewritten")
                .isEqualTo(revisionBefore);
    }

    @Test
    void keepsImportWhileExporterIsUnreachableAndDeletesItWhenMemberIsRemoved() {
        fra.close();
        fra = new ApiOnlyMember("fra"); // on a new port, so fra stays unreachable
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        !MemberCluster.read(member("fra").content()).status().conditions().isEmpty()
                                && !MemberCluster.read(member("fra").content()).isReady());
        patchMember("lon", "podNetwork", "emea");
        patchMember("fra", "podNetwork", "emea");
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(importedSlice().at("endpoints").toString())
                                .as(
                                        "the last known endpoints are kept, because no other member"
                                                + " exports the service")
                                .contains("10.141.0.1", "\"ready\":true"));

        federation.write(new Write.Delete(member("fra").key(), Optional.empty()));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> !existsInImporter(ResourceType.SERVICES, "portolan-import-web"));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> !existsInImporter(ResourceType.SERVICE_IMPORTS, "web"));
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        !existsInImporter(ResourceType.ENDPOINT_SLICES, "portolan-import-web.fra"));
    }

    @Test
    void aMemberExportsAManagedServiceOnlyIfItWasPlacedThereOrIsNamed() {
        putService("s1");
        placeIn("lon");
        awaitOwnExport("NotAnExporter");
        await().atMost(AWAIT_TIMEOUT).until(() -> reportOfFra().isEmpty());

        nameExporters("ams, fra");
        awaitOwnExport("Exported");
        nameExporters("ams");
        awaitOwnExport("NotAnExporter");

        placeIn("fra");
        awaitOwnExport("Exported");
        placeIn("lon");
        await().during(Duration.ofSeconds(1)).until(() -> reportOfFra().isPresent());

        federation.write(
                new Write.Delete(
                        new ResourceKey(ResourceType.SERVICES, EXPORT.namespace(), "web"),
                        Optional.empty()));
        putService("s2");
        awaitOwnExport("NotAnExporter");
    }

    private void putService(String uid) {
        putInFederation(
                ResourceType.SERVICES,
                """
                {'apiVersion': 'v1', 'kind': 'Service', 'metadata': {'namespace': 'shop', 'name': 'web', 'uid': '%s'},
                 'spec': {'ports': [{'port': 80}]}}
                """
                        .formatted(uid));
    }

    private void placeIn(String member) {
        putInFederation(
                ResourceType.PLACEMENTS,
                """
                {'metadata': {'namespace': 'shop', 'name': 'web-service'},
                 'spec': {'workload': {'apiVersion': 'v1', 'kind': 'Service', 'name': 'web'},
                          'clusters': [{'cluster': '%s', 'replicas': 0}]}}
                """
                        .formatted(member));
    }

    private void nameExporters(String members) {
        putInFederation(
                ResourceType.SERVICE_EXPORTS,
                """
                {'apiVersion': 'multicluster.x-k8s.io/v1beta1', 'kind': 'ServiceExport',
                 'metadata': {'namespace': 'shop', 'name': 'web', 'annotations': {'portolan.dev/exporters': '%s'}}}
                """
                        .formatted(members));
    }

    private void putInFederation(ResourceType type, String json) {
        ApiOnlyMember.put(federation, type, Document.parse(json.replace('\'', '"')));
    }

    private Optional<StoredObject> reportOfFra() {
        return federation.getLocal(
                MemberService.key(EXPORT.namespace(), "web", new ClusterName("fra")));
    }

    private void awaitOwnExport(String reason) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        fra.store()
                                                .getLocal(EXPORT)
                                                .orElseThrow()
                                                .content()
                                                .at("status")
                                                .findValuesAsText("reason"))
                                .contains(reason));
    }

    private long importRevision() {
        return lon.store()
                .get(
                        new ResourceKey(ResourceType.SERVICE_IMPORTS, Namespace.of("shop"), "web"),
                        ReadConsistency.LOCAL)
                .orElseThrow()
                .revision()
                .value();
    }

    private void patchMember(String name, String field, String value) {
        ApiOnlyMember.put(
                federation,
                ResourceType.MEMBER_CLUSTERS,
                member(name).content().edit(root -> root.withObject("/spec").put(field, value)));
    }

    private StoredObject member(String name) {
        return federation
                .get(MemberCluster.key(new ClusterName(name)), ReadConsistency.LOCAL)
                .orElseThrow();
    }

    private Document importedSlice() {
        return getFromImporter(ResourceType.ENDPOINT_SLICES, "portolan-import-web.fra");
    }

    private boolean existsInImporter(ResourceType type, String name) {
        return lon.find(type, "shop", name).isPresent();
    }

    private Document getFromImporter(ResourceType type, String name) {
        return lon.find(type, "shop", name).orElseThrow();
    }

    private static void put(ApiOnlyMember member, ResourceType type, String json) {
        member.put(type, Document.parse(json.replace('\'', '"')));
    }

    private static String slice(String address) {
        return """
        {'apiVersion': 'discovery.k8s.io/v1', 'kind': 'EndpointSlice',
         'metadata': {'namespace': 'shop', 'name': 'web-1', 'uid': 'es1',
                      'labels': {'kubernetes.io/service-name': 'web'}},
         'addressType': 'IPv4', 'ports': [{'port': 8080}],
         'endpoints': [{'addresses': ['%s'], 'conditions': {'ready': true}}]}
        """
                .formatted(address);
    }
}
