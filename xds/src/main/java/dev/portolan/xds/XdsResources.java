package dev.portolan.xds;

import com.google.common.net.InetAddresses;
import com.google.protobuf.Any;
import com.google.protobuf.UInt32Value;

import dev.portolan.model.net.HostPort;
import dev.portolan.propagation.imports.MemberRoute;

import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.core.v3.AggregatedConfigSource;
import io.envoyproxy.envoy.config.core.v3.ApiVersion;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds the resources that a gRPC client needs for a target (gRFC A27). All have the target's
 * name. Only the endpoints depend on the federation, so a call to a service that is not exported
 * fails at once, and succeeds once it is. Pure.
 */
final class XdsResources {
    /** Members whose round trips fall into one such step share a priority. */
    private static final int MILLIS_PER_DISTANCE = 5;

    private static final Comparator<MemberRoute> PREFERENCE =
            Comparator.comparing(MemberRoute::state).thenComparingLong(XdsResources::distanceOf);

    /** Stands for no endpoints, because grpc-java keeps calling its last ones if it gets none. */
    private static final HostPort NOWHERE = new HostPort("127.0.0.1", 0);

    private XdsResources() {}

    static Any listener(String name) {
        var http = HttpConnectionManager.newBuilder();
        http.addHttpFiltersBuilder()
                .setName("router")
                .setTypedConfig(Any.pack(Router.getDefaultInstance()));
        var route =
                http.getRouteConfigBuilder()
                        .setName(name)
                        .addVirtualHostsBuilder()
                        .setName(name)
                        .addDomains("*")
                        .addRoutesBuilder();
        route.getMatchBuilder().setPrefix("");
        route.getRouteBuilder().setCluster(name);
        var listener = Listener.newBuilder().setName(name);
        listener.getApiListenerBuilder().setApiListener(Any.pack(http.build()));
        return Any.pack(listener.build());
    }

    static Any cluster(String name) {
        var cluster = Cluster.newBuilder().setName(name).setType(Cluster.DiscoveryType.EDS);
        cluster.getEdsClusterConfigBuilder()
                .getEdsConfigBuilder()
                .setResourceApiVersion(ApiVersion.V3)
                .setAds(AggregatedConfigSource.getDefaultInstance());
        return Any.pack(cluster.build());
    }

    /**
     * Returns one locality for each exporter, with its ready endpoints as the weight. The priority
     * follows health first, and then latency.
     *
     * @param gateway the service's address at the caller's managed gateway. A client refuses an
     *     address that occurs twice, so only the best of the members behind it gets a locality.
     */
    static Any endpoints(String name, List<MemberRoute> routes, List<HostPort> gateway) {
        var assignment = ClusterLoadAssignment.newBuilder().setClusterName(name);
        Set<HostPort> used = new HashSet<>();
        Set<MemberRoute> priorities = new TreeSet<>(PREFERENCE);
        for (MemberRoute route :
                routes.stream().filter(MemberRoute::canServe).sorted(PREFERENCE).toList()) {
            boolean needsGateway =
                    route.via() == MemberRoute.Via.ManagedGateway || !route.namespaces().isEmpty();
            List<HostPort> addresses =
                    (needsGateway ? gateway : route.addresses())
                            .stream()
                                    .filter(address -> InetAddresses.isInetAddress(address.host()))
                                    .filter(used::add)
                                    .toList();
            if (!addresses.isEmpty()) {
                priorities.add(route);
                assignment.addEndpoints(
                        locality(route.member().value(), route.readyEndpoints(), addresses)
                                .setPriority(priorities.size() - 1));
            }
        }
        if (used.isEmpty()) {
            assignment.addEndpoints(locality("no-endpoints", 1, List.of(NOWHERE)));
        }
        return Any.pack(assignment.build());
    }

    private static LocalityLbEndpoints.Builder locality(
            String name, int weight, List<HostPort> addresses) {
        var locality =
                LocalityLbEndpoints.newBuilder().setLoadBalancingWeight(UInt32Value.of(weight));
        locality.getLocalityBuilder().setSubZone(name);
        addresses.forEach(address ->
                locality.addLbEndpointsBuilder()
                        .getEndpointBuilder()
                        .getAddressBuilder()
                        .getSocketAddressBuilder()
                        .setAddress(address.host())
                        .setPortValue(address.port()));
        return locality;
    }

    private static long distanceOf(MemberRoute route) {
        return route.via() == MemberRoute.Via.OwnMember
                ? -1
                : route.latencyMillis()
                        .map(millis -> (long) (millis / MILLIS_PER_DISTANCE))
                        .orElse(Long.MAX_VALUE);
    }
}
