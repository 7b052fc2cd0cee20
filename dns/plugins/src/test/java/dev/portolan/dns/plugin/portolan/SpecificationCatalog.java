package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a catalog with the services used in the examples of KEP-1645. */
final class SpecificationCatalog {
    private static final ServicePort HTTPS = new ServicePort("https", "TCP", 443);

    private SpecificationCatalog() {}

    static ServiceCatalog forCase(String source) {
        boolean noneReady = source.contains("no ready endpoints");
        return MergedServices.catalog(
                new Revision(1),
                List.of(
                        imported("myservice", "10.42.42.42"),
                        imported("kubernetes", "10.3.0.1"),
                        headless(!noneReady)),
                ClientNetworks.NONE,
                LatencyMatrix.EMPTY);
    }

    private static ImportedService imported(String name, String ip) {
        return new ImportedService(
                ServiceName.of("test", name),
                ImportType.CLUSTER_SET_IP,
                false,
                List.of(HTTPS),
                List.of(FixtureCatalog.exporter("clustera", List.of(HTTPS), List.of())),
                Map.of(FixtureCatalog.IMPORTER, List.of(ip)),
                List.of());
    }

    private static ImportedService headless(boolean ready) {
        var exporter =
                FixtureCatalog.exporter(
                        "clustera",
                        List.of(HTTPS),
                        List.of(new ServiceEndpoint("10.3.0.100", Optional.of("my-pet"), ready)));
        return new ImportedService(
                ServiceName.of("test", "headless"),
                ImportType.HEADLESS,
                false,
                List.of(HTTPS),
                List.of(exporter),
                Map.of(),
                List.of());
    }
}
