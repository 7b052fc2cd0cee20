package dev.portolan.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;
import dev.portolan.propagation.imports.MemberRoute;
import dev.portolan.propagation.imports.MemberRoute.State;
import dev.portolan.propagation.imports.MemberRoute.Via;

import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

class XdsResourcesTest {
    @Test
    void membersBehindGatewaysShareOneLocality() throws IOException {
        assertThat(
                        localities(
                                route("tyo", Via.ManagedGateway, State.Healthy, 200),
                                route("lon", Via.ManagedGateway, State.Healthy, 10),
                                route("fra", Via.OwnMember, State.Healthy, 0)))
                .containsExactly("0 fra 10.0.0.0", "1 lon 10.96.0.1");
    }

    @Test
    void healthComesBeforeDistanceAndPrioritiesHaveNoGaps() throws IOException {
        assertThat(
                        localities(
                                route("fra", Via.OwnMember, State.Drained, 0),
                                route("lon", Via.PodNetwork, State.NotAllowed, 10),
                                route("tyo", Via.LoadBalancer, State.Healthy, 200)))
                .containsExactly("0 tyo 10.0.0.200", "1 fra 10.0.0.0");
    }

    @Test
    void aServiceThatNamesItsCallersIsCalledOnlyThroughTheGateway() throws IOException {
        assertThat(localities(route("fra", Via.OwnMember, State.Healthy, 0, "billing")))
                .containsExactly("0 fra 10.96.0.1");
    }

    /** Returns a route whose address ends in its latency. */
    private static MemberRoute route(
            String member, Via via, State state, int millis, String... namespaces) {
        return new MemberRoute(
                new ClusterName(member),
                via,
                state,
                1,
                Optional.of((double) millis),
                List.of(new HostPort("10.0.0." + millis, 8080)),
                List.of(namespaces));
    }

    /** Returns {@code PRIORITY MEMBER ADDRESS} for each locality. */
    private static List<String> localities(MemberRoute... routes) throws IOException {
        return XdsResources.endpoints(
                        "cart.shop", List.of(routes), List.of(new HostPort("10.96.0.1", 80)))
                .unpack(ClusterLoadAssignment.class)
                .getEndpointsList()
                .stream()
                .map(locality ->
                        "%d %s %s"
                                .formatted(
                                        locality.getPriority(),
                                        locality.getLocality().getSubZone(),
                                        locality.getLbEndpoints(0)
                                                .getEndpoint()
                                                .getAddress()
                                                .getSocketAddress()
                                                .getAddress()))
                .toList();
    }
}
