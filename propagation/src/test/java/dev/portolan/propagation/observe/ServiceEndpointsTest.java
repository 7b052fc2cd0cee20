package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests the merging of a Service's EndpointSlices. The lowest number of each named port is the
 * default, and an endpoint lists its own ports only if they differ.
 */
class ServiceEndpointsTest {
    @Test
    void anEndpointKeepsATargetPortThatDiffersFromTheOthers() {
        var merged =
                ServiceEndpoints.of(
                        List.of(slice("10.1.0.2", 9090, true), slice("10.1.0.1", 8080, true)));

        assertThat(merged.ports()).containsExactly(new ServicePort("http", "TCP", 8080));
        assertThat(merged.endpoints().getFirst().ports()).isEmpty();
        assertThat(merged.endpoints().getLast().ports())
                .containsExactly(new ServicePort("http", "TCP", 9090));
    }

    @Test
    void addressInTwoSlicesIsReadyIfReadyInEither() {
        List<Document> slices = List.of(slice("10.1.0.1", 80, true), slice("10.1.0.1", 80, false));

        assertThat(ServiceEndpoints.of(slices).endpoints())
                .extracting(ServiceEndpoint::ready)
                .containsExactly(true);
        assertThat(ServiceEndpoints.of(slices.reversed())).isEqualTo(ServiceEndpoints.of(slices));
    }

    private static Document slice(String address, int port, boolean ready) {
        return json(
                """
                {'ports': [{'name': 'http', 'port': %d}],
                 'endpoints': [{'addresses': ['%s'], 'conditions': {'ready': %b}}]}
                """
                        .formatted(port, address, ready));
    }
}
