package dev.portolan.discovery.service;

import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.packed.PackedAddresses;
import dev.portolan.discovery.packed.PackedEndpoints;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Optional;

/**
 * A member cluster that exports a service, with its endpoints.
 *
 * @param availability the cluster's ability to take traffic
 * @param gatewayAddresses the addresses that reach the service from outside the cluster
 * @param shareTenths the number of answers out of ten that may include it; below ten only during
 *     slow start
 * @param drained whether new clients of this service should go to other members if possible
 * @param endpointPorts the ports of a headless service that this member backs, with the numbers
 *     that its pods listen on; absent if these are the service's ports
 */
@RecordBuilder
public record ServiceExporter(
        ClusterName cluster,
        MemberAvailability availability,
        List<ServicePort> ports,
        List<String> gatewayAddresses,
        List<ServiceEndpoint> endpoints,
        int shareTenths,
        boolean drained,
        Optional<List<ServicePort>> endpointPorts)
        implements ServiceExporterBuilder.With {
    public ServiceExporter {
        ports = List.copyOf(ports);
        gatewayAddresses = PackedAddresses.copyOf(gatewayAddresses);
        endpoints = endpoints instanceof PackedEndpoints ? endpoints : List.copyOf(endpoints);
    }

    /**
     * Returns this exporter as seen from another pod network, with gateways in place of pods.
     * Unchanged if it has no gateway.
     */
    public ServiceExporter behindGateway() {
        if (gatewayAddresses.isEmpty()) {
            return this;
        }
        boolean ready = readyEndpointCount() > 0;
        List<ServiceEndpoint> gateways =
                gatewayAddresses.stream()
                        .map(address -> new ServiceEndpoint(address, Optional.empty(), ready))
                        .toList();
        return withEndpoints(gateways).withEndpointPorts(Optional.empty());
    }

    public int readyEndpointCount() {
        if (endpoints instanceof PackedEndpoints packed) {
            return packed.readyCount();
        }
        int ready = 0;
        for (ServiceEndpoint endpoint : endpoints) {
            if (endpoint.ready()) {
                ready++;
            }
        }
        return ready;
    }
}
