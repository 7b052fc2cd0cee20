package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.RouteReference;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.workload.ServiceRef;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reports the Ingresses and Gateway API routes of one member as MemberServices, for GlobalNames. A
 * route serves while one of its backends is ready, and is drained unless all are ready and
 * resolved. Each backend is one endpoint, with its Service as the host name. No I/O; not
 * thread-safe.
 */
public final class RouteReports {
    private static final int MAX_BACKENDS = 256;

    private final ClusterName member;

    /** The Gateways and Services that each route's report has read, and the inverse. */
    private final SetMultimap<ResourceKey, ResourceKey> inputs = HashMultimap.create();

    private final SetMultimap<ResourceKey, ResourceKey> readers = HashMultimap.create();

    RouteReports(ClusterName member) {
        this.member = member;
    }

    /** Returns the types to watch for some routes. */
    static Set<ResourceType> typesOf(Set<ResourceKey> routes) {
        Set<ResourceType> types = new HashSet<>(ResourceRanges.types(routes));
        if (!Set.of(ResourceType.INGRESSES).containsAll(types)) {
            types.add(ResourceType.GATEWAYS);
        }
        return types;
    }

    /** Returns true if a member may have a route, but a list that its report needs has failed. */
    public static boolean isUnknown(ResourceKey route, MemberView view) {
        return typesOf(Set.of(route)).stream()
                .anyMatch(type ->
                        !view.facts().syncedTypes().contains(type)
                                && !view.facts().isUnserved(type));
    }

    /** Returns the routes whose report depends on a Gateway or Service. */
    Set<ResourceKey> readersOf(ResourceKey input) {
        return readers.get(input);
    }

    void forget(ResourceKey route) {
        inputs.removeAll(route).forEach(input -> readers.remove(input, route));
    }

    /** Returns a route's report; empty if the member lacks the route, or gives it no address. */
    Optional<MemberService> report(
            ResourceKey key,
            MemberSnapshot snapshot,
            Predicate<ServiceRef> isReady,
            Predicate<ServiceRef> isDrained) {
        Document route =
                snapshot.find(key).filter(found -> !ObjectFields.isTerminating(found)).orElse(null);
        if (route == null) {
            return Optional.empty();
        }
        boolean isIngress = key.type().equals(ResourceType.INGRESSES);
        List<JsonNode> parents = acceptingParents(route);
        List<ResourceKey> gateways =
                parents.stream()
                        .flatMap(parent -> gatewayOf(parent.path("parentRef"), route).stream())
                        .toList();
        boolean hasUnresolvedBackend =
                parents.stream().anyMatch(parent -> hasCondition(parent, "ResolvedRefs", "False"));
        List<ServiceRef> backends =
                (isIngress ? ingressBackends(route) : backendRefs(route))
                        .map(backend ->
                                new ServiceRef(key.namespace(), backend.path("name").asText()))
                        .filter(backend -> backend.name().matches("[a-z0-9-]{1,63}"))
                        .distinct()
                        .limit(MAX_BACKENDS)
                        .toList();
        inputs.putAll(key, gateways);
        backends.forEach(backend -> inputs.put(key, backend.key(ResourceType.SERVICES)));
        inputs.get(key).forEach(input -> readers.put(input, key));

        LoadBalancerAddresses addresses =
                isIngress ? LoadBalancerAddresses.of(route) : addressesOf(gateways, snapshot);
        String address =
                Stream.concat(addresses.ips().stream(), addresses.hosts().stream())
                        .findFirst()
                        .orElse(null);
        if (address == null) {
            return Optional.empty();
        }
        List<ServiceEndpoint> endpoints =
                backends.isEmpty()
                        ? List.of(
                                new ServiceEndpoint(
                                        address, Optional.empty(), !hasOnlyZeroWeights(route)))
                        : backends.stream()
                                .map(backend ->
                                        new ServiceEndpoint(
                                                address,
                                                Optional.of(backend.name()),
                                                isReady.test(backend)))
                                .toList();
        return Optional.of(
                new MemberService(
                        key.namespace(),
                        MemberService.Spec.empty(RouteReference.reportedAs(key).name(), member)
                                .with()
                                .gatewayAddresses(addresses.ips())
                                .loadBalancerHosts(addresses.hosts())
                                .endpoints(endpoints)
                                .drained(
                                        hasUnresolvedBackend
                                                || !endpoints.stream()
                                                        .allMatch(ServiceEndpoint::ready)
                                                || backends.stream().anyMatch(isDrained))
                                .build()));
    }

    /**
     * Leaves out the actions of AWS's controller, such as a redirect, which only look like
     * Services.
     */
    private static Stream<JsonNode> ingressBackends(Document ingress) {
        return ingress.at("spec").findValues("service").stream()
                .filter(backend -> !backend.at("/port/name").asText().equals("use-annotation"));
    }

    private static boolean hasOnlyZeroWeights(Document route) {
        return Set.copyOf(route.at("spec").findValuesAsText("weight")).equals(Set.of("0"));
    }

    /**
     * Returns the status entries of the Gateways that have accepted a route. A controller may leave
     * its entry behind when the route no longer names its Gateway, as Traefik does.
     */
    private static List<JsonNode> acceptingParents(Document route) {
        List<ResourceKey> named =
                route.items("spec", "parentRefs").stream()
                        .flatMap(parent -> gatewayOf(parent, route).stream())
                        .toList();
        return route.items("status", "parents").stream()
                .filter(parent -> hasCondition(parent, "Accepted", "True"))
                .filter(parent ->
                        gatewayOf(parent.path("parentRef"), route)
                                .filter(named::contains)
                                .isPresent())
                .toList();
    }

    private static Optional<ResourceKey> gatewayOf(JsonNode parentRef, Document route) {
        return parentRef.path("kind").asText("Gateway").equals("Gateway")
                ? Optional.of(
                        new ResourceKey(
                                ResourceType.GATEWAYS,
                                Namespace.of(namespaceOf(parentRef, route)),
                                parentRef.path("name").asText()))
                : Optional.empty();
    }

    private static boolean hasCondition(JsonNode parent, String type, String status) {
        return parent.path("conditions")
                .valueStream()
                .anyMatch(condition ->
                        condition.path("type").asText().equals(type)
                                && condition.path("status").asText().equals(status));
    }

    /** Leaves out other namespaces, whose readiness is not the route's to disclose. */
    private static Stream<JsonNode> backendRefs(Document route) {
        return route.items("spec", "rules").stream()
                .flatMap(rule -> rule.path("backendRefs").valueStream())
                .filter(backend ->
                        backend.path("kind").asText("Service").equals("Service")
                                && backend.path("weight").asInt(1) > 0
                                && namespaceOf(backend, route).equals(route.namespace().name()));
    }

    private static String namespaceOf(JsonNode reference, Document route) {
        return reference.path("namespace").asText(route.namespace().name());
    }

    private static LoadBalancerAddresses addressesOf(
            List<ResourceKey> gateways, MemberSnapshot snapshot) {
        return LoadBalancerAddresses.of(
                gateways.stream()
                        .flatMap(gateway -> snapshot.find(gateway).stream())
                        .flatMap(gateway -> gateway.items("status", "addresses").stream())
                        .filter(address ->
                                Set.of("IPAddress", "Hostname")
                                        .contains(address.path("type").asText("IPAddress")))
                        .map(address -> address.path("value").asText()));
    }
}
