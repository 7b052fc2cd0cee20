package dev.portolan.discovery.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.List;
import java.util.Optional;

/**
 * A service endpoint and the member cluster that it runs in.
 *
 * @param rank 0 for the member nearest to the client and higher for farther ones; 0 if no latency
 *     is known
 * @param ports see {@link ServiceExporter#endpointPorts}
 */
public record ClusterEndpoint(
        ClusterName cluster,
        ServiceEndpoint endpoint,
        int rank,
        Optional<List<ServicePort>> ports) {
    public String address() {
        return endpoint.address();
    }

    /**
     * Returns the endpoint's DNS label: its hostname, or else its address with dashes, as in {@code
     * 172-0-0-2}.
     */
    public String label() {
        return endpoint.hostname()
                .filter(name -> !name.isEmpty())
                .orElseGet(() -> ServiceEndpoint.labelOf(endpoint.address()));
    }
}
