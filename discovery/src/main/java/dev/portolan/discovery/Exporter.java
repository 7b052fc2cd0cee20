package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.Endpoint;
import dev.portolan.model.service.ServicePort;

import java.util.List;
import java.util.Optional;

/**
 * A member that exports a service.
 *
 * @param member whether it can take traffic
 * @param gatewayAddresses where the service can be reached from outside the member
 * @param share in how many of ten answers it may be: all but where it starts slowly
 * @param drained whether it gets no new clients of this service while others can take them
 * @param endpointPorts the ports of a headless service that this member backs, with the numbers
 *     that its pods listen on; absent if these are the service's ports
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
    /** One that has long served. */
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

    /** Whether it is to be spared until it gets all the answers that it should. */
    public boolean isStarting() {
        return share < SlowStart.FULL;
    }

    /**
     * As it is seen from other networks: its gateways in place of its pods. One without a gateway
     * stays as it is.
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
