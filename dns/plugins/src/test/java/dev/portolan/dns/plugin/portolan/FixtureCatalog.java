package dev.portolan.dns.plugin.portolan;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Builds a service catalog from the ServiceImports and EndpointSlices in the namespace {@code
 * testns} of a CoreDNS test fixture.
 */
final class FixtureCatalog {
    /** The member cluster that imports the fixture's services. */
    static final ClusterName IMPORTER = new ClusterName("importer");

    private FixtureCatalog() {}

    static ServiceCatalog of(JsonNode fixture) {
        List<ImportedService> services = new ArrayList<>();
        JsonNode slices =
                fixture.has("multicluster_endpoints")
                        ? fixture.path("multicluster_endpoints")
                        : fixture.path("endpoints");
        for (JsonNode imports : fixture.path("service_imports")) {
            for (JsonNode imported : imports) {
                if (imported.path("Namespace").asText().equals("testns")) {
                    services.add(service(imported, slices));
                }
            }
        }
        return MergedServices.catalog(
                new Revision(3), services, ClientNetworks.NONE, LatencyMatrix.EMPTY);
    }

    private static ImportedService service(JsonNode imported, JsonNode slices) {
        String name = imported.path("Name").asText();
        String namespace = imported.path("Namespace").asText();
        boolean headless = imported.path("Type").asText().endsWith("Headless");
        List<ServicePort> ports = ports(imported.path("Ports"));
        List<ServiceExporter> exporters = new ArrayList<>();
        for (JsonNode slice : slices.path(name + "." + namespace)) {
            List<ServiceEndpoint> endpoints = new ArrayList<>();
            for (JsonNode subset : slice.at("/Endpoints/Subsets")) {
                if (headless) {
                    ports = ports(subset.path("Ports"));
                }
                subset.path("Addresses")
                        .forEach(address ->
                                endpoints.add(
                                        new ServiceEndpoint(
                                                address.path("IP").asText(),
                                                Optional.of(address.path("Hostname").asText())
                                                        .filter(text -> !text.isEmpty()),
                                                true)));
            }
            exporters.add(exporter(slice.path("ClusterId").asText(), ports, endpoints));
        }
        if (exporters.isEmpty()) {
            exporters.add(exporter("exporter", ports, List.of()));
        }
        List<String> ips = new ArrayList<>();
        imported.path("ClusterIPs").forEach(ip -> ips.add(ip.asText()));
        return new ImportedService(
                ServiceName.of(namespace, name),
                ImportType.of(headless),
                false,
                ports,
                exporters,
                headless ? Map.of() : Map.of(IMPORTER, ips),
                List.of());
    }

    static ServiceExporter exporter(
            String cluster, List<ServicePort> ports, List<ServiceEndpoint> endpoints) {
        return MergedServices.exporter(
                new ClusterName(cluster), MemberAvailability.READY, ports, List.of(), endpoints);
    }

    private static List<ServicePort> ports(JsonNode array) {
        List<ServicePort> ports = new ArrayList<>();
        for (JsonNode port : array) {
            if (port.path("Port").asInt() > 0) {
                ports.add(
                        new ServicePort(
                                port.path("Name").asText(),
                                port.path("Protocol").asText().toUpperCase(Locale.ROOT),
                                port.path("Port").asInt()));
            }
        }
        return ports;
    }
}
