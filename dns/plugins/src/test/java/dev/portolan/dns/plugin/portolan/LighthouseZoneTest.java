package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.dns.zone.Zone;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Tests which names a transferred cluster set zone contains under each naming schema. The schema of
 * Submariner's Lighthouse adds {@code CLUSTER.SERVICE} names and gives the service one address. The
 * MCS schema (KEP-1645) has no cluster names and lists the gateway of each exporting member.
 */
class LighthouseZoneTest {
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");
    private static final List<ServicePort> PORTS = List.of(new ServicePort("http", "TCP", 80));
    private static final ServiceCatalog CATALOG =
            MergedServices.catalog(
                    new Revision(7),
                    List.of(
                            new ImportedService(
                                    ServiceName.of("shop", "web"),
                                    ImportType.CLUSTER_SET_IP,
                                    true,
                                    PORTS,
                                    List.of(exporter("fra", 1), exporter("tyo", 2)),
                                    Map.of(),
                                    List.of())),
                    ClientNetworks.NONE,
                    LatencyMatrix.EMPTY);

    private static ServiceExporter exporter(String cluster, int host) {
        return MergedServices.exporter(
                new ClusterName(cluster),
                new MemberAvailability(true, false, 0),
                PORTS,
                List.of("192.0.2." + host),
                List.of(new ServiceEndpoint("10.9.9." + host, Optional.empty(), true)));
    }

    @ParameterizedTest
    @CsvSource({
        "LIGHTHOUSE, tyo.web.shop.svc, 1",
        "LIGHTHOUSE, _http._tcp.tyo.web.shop.svc, 1",
        "LIGHTHOUSE, web.shop.svc, 1",
        "MCS, web.shop.svc, 2",
        "MCS, tyo.web.shop.svc, 0",
    })
    void containsClusterNamesOnlyWithLighthouseSchema(
            NamingSchema schema, String name, int answers) {
        var settings =
                new PortolanPluginSettings(
                        List.of(ZONE),
                        schema,
                        5,
                        true,
                        List.of(),
                        PortolanPluginSettings.AnswerOptions.DEFAULT,
                        AnswerRules.COREDNS,
                        List.of());
        Zone zone =
                new ClusterSetZoneBuilder(
                                new ClusterSetResolver(
                                        settings, CATALOG, "portolan", new Random(1)),
                                ZONE,
                                ClientLocation.anywhere())
                        .build();

        int type = name.startsWith("_") ? RecordType.SRV : RecordType.A;
        assertThat(
                        zone.lookup(
                                        DomainName.parse(name + ".clusterset.local."),
                                        type,
                                        false,
                                        AnswerRules.COREDNS)
                                .answers())
                .hasSize(answers);
    }
}
