package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.summary.NodeSummary;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.RouteReference;
import dev.portolan.propagation.apply.DesiredState;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class RouteReportsTest {
    private static final Namespace SHOP = Namespace.of("shop");
    private static final ResourceKey INGRESS =
            new RouteReference(RouteReference.Kind.Ingress, "front").keyIn(SHOP);
    private static final ResourceKey ROUTE =
            new RouteReference(RouteReference.Kind.HTTPRoute, "front").keyIn(SHOP);
    private static final ResourceKey GATEWAY =
            new ResourceKey(ResourceType.GATEWAYS, Namespace.of("infra"), "edge");

    private final Map<ResourceType, Map<ResourceKey, Document>> objects = new HashMap<>();
    private final MemberViewUpdater updater =
            new MemberViewUpdater(
                    new ClusterName("fra"),
                    FEDERATION,
                    new WorkloadRules(AdoptionScope.NONE, PersistentMap.empty()),
                    _ -> 0);

    @Test
    void anIngressServesWithOneReadyBackendAndIsPreferredWithAll() {
        put(
                INGRESS,
                """
                {'spec': {'defaultBackend': {'service': {'name': 'web'}}, 'rules': [{'http': {'paths': [{'backend': {'service': {'name': 'api'}}}]}}]},
                 'status': {'loadBalancer': {'ingress': [{'hostname': 'lb.example.org'}]}}}
                """);
        assertThat(report(INGRESS).map(MemberService.Spec::loadBalancerHosts))
                .contains(List.of("lb.example.org"));
        assertThat(report(INGRESS).map(MemberService.Spec::readyEndpoints)).contains(0);

        makeReady("web");
        assertThat(report(INGRESS))
                .get()
                .matches(spec -> spec.readyEndpoints() == 1 && spec.drained());
        makeReady("api");
        assertThat(report(INGRESS))
                .get()
                .matches(spec -> spec.readyEndpoints() == 2 && !spec.drained());
        assertThat(report(ROUTE)).as("no name leads to the Ingress any more").isEmpty();
    }

    @Test
    void aRouteFollowsTheGatewayThatAcceptsIt() {
        String route =
                """
                {'spec': {'parentRefs': [{'name': 'edge', 'namespace': 'infra'}], 'rules': [{'backendRefs': [{'name': 'web'}, {'name': 'old', 'weight': 0}]}]},
                 'status': {'parents': [{'parentRef': {'namespace': 'infra', 'name': 'edge'}, 'conditions': [{'type': 'Accepted', 'status': 'True'}]}]}}
                """;
        put(ROUTE, route);
        makeReady("web");
        assertThat(report(ROUTE)).isEmpty();

        put(
                GATEWAY,
                "{'status': {'addresses': [{'value': '192.0.2.1'}, {'type': 'NamedAddress',"
                        + " 'value': 'pool'}]}}");
        assertThat(
                        report(ROUTE)
                                .filter(spec -> !spec.drained())
                                .map(MemberService.Spec::gatewayAddresses))
                .contains(List.of("192.0.2.1"));
        put(ROUTE, route.replace("'web'", "'web', 'weight': 0"));
        assertThat(report(ROUTE).map(MemberService.Spec::readyEndpoints)).contains(0);
        put(ROUTE, route.replace("True", "False"));
        assertThat(report(ROUTE)).isEmpty();
    }

    @Test
    void aRouteLeavesAGatewayThatOnlyItsStatusStillNames() {
        putServedRoute("other", "True");
        assertThat(report(ROUTE)).isEmpty();
    }

    @Test
    void aRouteWithABackendThatItsControllerCannotResolveIsNotPreferred() {
        putServedRoute("edge", "True");
        assertThat(report(ROUTE).map(MemberService.Spec::drained)).contains(false);
        putServedRoute("edge", "False");
        assertThat(report(ROUTE))
                .get()
                .matches(spec -> spec.readyEndpoints() == 1 && spec.drained());
    }

    private void putServedRoute(String parent, String resolvedRefs) {
        put(GATEWAY, "{'status': {'addresses': [{'value': '192.0.2.1'}]}}");
        makeReady("web");
        put(
                ROUTE,
                """
                {'spec': {'parentRefs': [{'namespace': 'infra', 'name': '%s'}], 'rules': [{'backendRefs': [{'name': 'web'}]}]},
                 'status': {'parents': [{'parentRef': {'namespace': 'infra', 'name': 'edge'},
                   'conditions': [{'type': 'Accepted', 'status': 'True'}, {'type': 'ResolvedRefs', 'status': '%s'}]}]}}
                """
                        .formatted(parent, resolvedRefs));
    }

    private void makeReady(String service) {
        put(
                new ResourceKey(ResourceType.ENDPOINT_SLICES, SHOP, service),
                "{'metadata': {'labels': {'kubernetes.io/service-name': '"
                        + service
                        + "'}}, 'endpoints': [{'addresses': ['10.0.0.1']}]}");
    }

    private void put(ResourceKey key, String text) {
        objects.computeIfAbsent(key.type(), _ -> new HashMap<>())
                .put(
                        key,
                        json(text)
                                .edit(root ->
                                        root.withObject("/metadata")
                                                .put("namespace", key.namespace().name())
                                                .put("name", key.name())));
    }

    private Optional<MemberService.Spec> report(ResourceKey route) {
        return updater
                .next(
                        new MemberViewUpdater.Input(
                                new MemberSnapshot(objects, true),
                                NodeSummary.EMPTY,
                                DesiredState.EMPTY,
                                Map.of(),
                                Set.of(route),
                                Optional.empty(),
                                "v1.34.0",
                                Set.of()))
                .services()
                .values()
                .stream()
                .map(MemberService::spec)
                .findAny();
    }
}
