package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.Endpoint;
import dev.portolan.model.service.ServicePort;

import java.util.List;
import java.util.Optional;

/**
 * A member cluster that exports a service, with its endpoints.
 * @param member the cluster's ability to take traffic
 * @param gatewayAddresses the addresses that reach the service from outside the cluster
 * @param share the number of answers out of ten that may include it; below ten only during slow start
 * @param drained whether new clients of this service should go to other members if possible
 * @param endpointPorts the ports of a headless service that this member backs, with the numbers that its pods listen on; absent if these are the service's ports
 */
public record Exporter(
        ClusterName cluster,
        Availability member,
        List<ServicePort> ports,
        List<String> gatewayAddresses,
        List<Endpoint> endpoints,
        int share,
        boolean drained,
        Optional<List<ServicePort>> endpointPorts) {
    /**
 * Creates an exporter that is neither in slow start nor drained.
 */
    public Exporter(
            ClusterName cluster,
            Availability member,
            List<ServicePort> ports,
            List<String> gatewayAddresses,
            List<Endpoint> endpoints) {
        this(
                cluster,
                member,
                ports,
                gatewayAddresses,
                endpoints,
                SlowStart.FULL,
                false,
                Optional.empty());
    }

    public Exporter {
        ports = List.copyOf(ports);
        gatewayAddresses = PackedAddresses.copyOf(gatewayAddresses);
        endpoints = endpoints instanceof PackedEndpoints ? endpoints : List.copyOf(endpoints);
    }

    public boolean isStarting() {
        return share < SlowStart.FULL;
    }

    /**
 * Returns this exporter as seen from another pod network, with gateways in place of pods. Unchanged if it has no gateway.
 */
    Exporter behindGateway() {
        if (gatewayAddresses.isEmpty()) {
            return this;
        }
        boolean ready = readyEndpoints() > 0;
        List<Endpoint> gateways =
                gatewayAddresses.stream()
                        .map(address -> new Endpoint(address, Optional.empty(), ready))
                        .toList();
        return new Exporter(
                cluster,
                member,
                ports,
                gatewayAddresses,
                gateways,
                share,
                drained,
                Optional.empty());
    }

    public int readyEndpoints() {
        if (endpoints instanceof PackedEndpoints packed) {
            return packed.ready();
        }
        int ready = 0;
        for (Endpoint endpoint : endpoints) {
            if (endpoint.ready()) {
                ready++;
            }
        }
        return ready;
    }
}
