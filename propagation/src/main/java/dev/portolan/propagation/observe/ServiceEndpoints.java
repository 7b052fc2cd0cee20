package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The endpoints of one Service, merged from its EndpointSlices.
 *
 * @param ports the target ports by name; if slices differ, the lowest number
 */
record ServiceEndpoints(List<ServiceEndpoint> endpoints, List<ServicePort> ports) {
    static final String SERVICE_LABEL = "kubernetes.io/service-name";

    /** Groups the member's own EndpointSlices by Service, without those that hold DNS names. */
    static Map<ServiceRef, List<Document>> slicesByService(MemberSnapshot snapshot) {
        Map<ServiceRef, List<Document>> slices = new HashMap<>();
        for (Document slice : snapshot.all(ResourceType.ENDPOINT_SLICES)) {
            Map<String, String> labels = slice.labels();
            String service = labels.get(SERVICE_LABEL);
            if (service != null
                    && !labels.containsKey(ManagedMetadata.DERIVED)
                    && !slice.text("addressType").equals("FQDN")) {
                slices.computeIfAbsent(
                                new ServiceRef(slice.namespace(), service), _ -> new ArrayList<>())
                        .add(slice);
            }
        }
        return slices;
    }

    static ServiceEndpoints of(List<Document> slices) {
        Map<String, ServicePort> byName = new TreeMap<>();
        for (Document slice : slices) {
            for (ServicePort port : ports(slice)) {
                byName.merge(
                        port.name(),
                        port,
                        (first, second) -> first.port() <= second.port() ? first : second);
            }
        }
        List<ServicePort> commonPorts =
                byName.values().stream().limit(ServiceReports.MAX_PORTS).toList();
        Map<String, ServiceEndpoint> byAddress = new TreeMap<>();
        for (Document slice : slices) {
            List<ServicePort> ports = ports(slice);
            if (ports.isEmpty() && !commonPorts.isEmpty()) {
                continue; // These pods have none of the named target ports.
            }
            for (JsonNode entry : slice.items("endpoints")) {
                ServiceEndpoint endpoint =
                        endpoint(entry, ports.equals(commonPorts) ? List.of() : ports);
                // An address occurs twice while it moves between slices or pods.
                byAddress.merge(
                        endpoint.address(),
                        endpoint,
                        (first, second) -> first.ready() ? first : second);
            }
        }
        return new ServiceEndpoints(List.copyOf(byAddress.values()), commonPorts);
    }

    private static List<ServicePort> ports(Document slice) {
        return slice.items("ports").stream()
                .filter(port -> port.hasNonNull("port"))
                .map(ServiceReports::port)
                .sorted(Comparator.comparing(ServicePort::name))
                .limit(ServiceReports.MAX_PORTS)
                .toList();
    }

    /** Only the first address of an endpoint counts, as in kube-proxy. */
    private static ServiceEndpoint endpoint(JsonNode entry, List<ServicePort> ports) {
        return new ServiceEndpoint(
                entry.path("addresses").path(0).asText(),
                Optional.ofNullable(entry.path("hostname").textValue()),
                entry.path("conditions").path("ready").asBoolean(true),
                entry.path("nodeName").asText(""),
                entry.path("zone").asText(""),
                ports);
    }
}
