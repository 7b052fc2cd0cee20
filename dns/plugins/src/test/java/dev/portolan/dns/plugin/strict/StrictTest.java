package dev.portolan.dns.plugin.strict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the rcode and answer count of responses with and without the {@code strict} directive.
 * By default the plugins copy CoreDNS, even where it departs from the RFCs. With {@code strict}, a
 * name exists for all types or for none, empty non-terminals exist, and port names need underscores
 * and have only SRV records.
 */
class StrictTest {
    @TempDir private Path directory;

    private static final ClusterDnsFixture CLUSTER =
            new ClusterDnsFixture()
                    .namespace("shop")
                    .object(
                            "Service",
                            "shop/web",
                            "{spec:{clusterIPs:['10.0.0.9'],"
                                    + "ports:[{name:'http',port:80,protocol:'TCP'}]}}");

    private static final ServiceCatalog CATALOG =
            MergedServices.catalog(
                    new Revision(7),
                    List.of(
                            service("web", ImportType.CLUSTER_SET_IP),
                            service("db", ImportType.HEADLESS)),
                    ClientNetworks.NONE,
                    LatencyMatrix.EMPTY);

    private static ImportedService service(String name, ImportType type) {
        List<ServicePort> ports = List.of(new ServicePort("http", "TCP", 80));
        return new ImportedService(
                ServiceName.of("shop", name),
                type,
                true,
                ports,
                List.of(
                        MergedServices.exporter(
                                new ClusterName("fra"),
                                new MemberAvailability(true, false, 10),
                                ports,
                                List.of("192.0.2.1"),
                                List.of(
                                        new ServiceEndpoint(
                                                "10.9.9.9", Optional.of("pod"), true)))),
                Map.of(),
                List.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cluster.local                    | TXT | NXDOMAIN 0 | NOERROR 0
                    cluster.local                    | SOA | NOERROR 1  | NOERROR 1
                    svc.cluster.local                | TXT | NXDOMAIN 0 | NOERROR 0
                    shop.svc.cluster.local           | TXT | NXDOMAIN 0 | NOERROR 0
                    dns-version.cluster.local        | TXT | NOERROR 1  | NOERROR 1
                    dns-version.cluster.local        | A   | NXDOMAIN 0 | NOERROR 0
                    nobody.shop.svc.cluster.local    | SOA | NOERROR 0  | NXDOMAIN 0
                    nobody.shop.svc.cluster.local    | A   | NXDOMAIN 0 | NXDOMAIN 0
                    web.shop.svc.cluster.local       | A   | NOERROR 1  | NOERROR 1
                    web.shop.svc.cluster.local       | SOA | NOERROR 0  | NOERROR 0
                    _http._tcp.web.shop.svc.cluster.local | SRV | NOERROR 1  | NOERROR 1
                    _http._tcp.web.shop.svc.cluster.local | A   | NOERROR 1  | NOERROR 0
                    _ftp._tcp.web.shop.svc.cluster.local  | A   | NXDOMAIN 0 | NXDOMAIN 0
                    http.tcp.web.shop.svc.cluster.local   | SRV | NOERROR 1  | NXDOMAIN 0
                    _tcp.web.shop.svc.cluster.local       | A   | NXDOMAIN 0 | NOERROR 0
                    _udp.web.shop.svc.cluster.local       | A   | NXDOMAIN 0 | NXDOMAIN 0
                    10.in-addr.arpa                       | PTR | NXDOMAIN 0 | NOERROR 0
                    """)
    void correctsClusterZoneResponses(
            String name, String type, String expectedDefault, String expectedStrict) {
        String plugins = "kubernetes cluster.local in-addr.arpa";

        assertThat(resolve(chain(plugins, CLUSTER.source()), name, type))
                .isEqualTo(expectedDefault);
        assertThat(resolve(chain("strict\n" + plugins, CLUSTER.source()), name, type))
                .isEqualTo(expectedStrict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    clusterset.local                   | TXT | NXDOMAIN 0 | NOERROR 0
                    shop.svc.clusterset.local          | TXT | NXDOMAIN 0 | NOERROR 0
                    web.shop.svc.clusterset.local      | A   | NOERROR 1  | NOERROR 1
                    nobody.shop.svc.clusterset.local   | SOA | NOERROR 0  | NXDOMAIN 0
                    _http._tcp.web.shop.svc.clusterset.local | A   | NOERROR 1  | NOERROR 0
                    _http._tcp.web.shop.svc.clusterset.local | SRV | NOERROR 1  | NOERROR 1
                    _http.tcp.web.shop.svc.clusterset.local  | SRV | NOERROR 1  | NXDOMAIN 0
                    pod.fra.db.shop.svc.clusterset.local     | A   | NOERROR 1  | NOERROR 1
                    fra.db.shop.svc.clusterset.local         | A   | NXDOMAIN 0 | NOERROR 0
                    tyo.db.shop.svc.clusterset.local         | A   | NXDOMAIN 0 | NXDOMAIN 0
                    """)
    void correctsClusterSetZoneResponses(
            String name, String type, String expectedDefault, String expectedStrict) {
        assertThat(
                        resolve(
                                TestPluginChain.of(block("portolan"), () -> Optional.of(CATALOG)),
                                name,
                                type))
                .isEqualTo(expectedDefault);
        assertThat(
                        resolve(
                                TestPluginChain.of(
                                        block("strict\nportolan"), () -> Optional.of(CATALOG)),
                                name,
                                type))
                .isEqualTo(expectedStrict);
    }

    /**
     * Covers a CNAME whose target lacks the queried type, an ANY query, and a zone with only an
     * apex.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    example.org       | alias.example.org | TXT | NOERROR 1 NS   | NOERROR 1 SOA
                    example.org       | www.example.org   | ANY | NOERROR 0 SOA  | NOERROR 1 NS
                    empty.example.org | empty.example.org | TXT | NXDOMAIN 0 SOA | NOERROR 0 SOA
                    """)
    void correctsZoneFileResponses(
            String zone, String name, String type, String expectedDefault, String expectedStrict)
            throws IOException {
        Path file = directory.resolve("db");
        String apexRecords =
                "@ 60 SOA ns hostmaster 1 3600 600 86400 60\n@ 60 NS ns.example.com.\n";
        Files.writeString(
                file,
                zone.startsWith("empty")
                        ? apexRecords
                        : apexRecords + "www 60 A 192.0.2.1\nalias 60 CNAME www\n");
        String plugins = "file " + file + " " + zone;

        assertThat(resolveWithAuthority(chain(plugins, KubernetesSource.NONE), name, type))
                .isEqualTo(expectedDefault);
        assertThat(
                        resolveWithAuthority(
                                chain("strict\n" + plugins, KubernetesSource.NONE), name, type))
                .isEqualTo(expectedStrict);
    }

    private static TestPluginChain chain(String plugins, KubernetesSource source) {
        return TestPluginChain.of(block(plugins), source, TestPluginChain::fallthroughReply);
    }

    private static String block(String plugins) {
        return ". clusterset.local {\nbind 127.0.0.1\n" + plugins + "\n}\n";
    }

    private static String resolve(TestPluginChain chain, String name, String type) {
        return summarize(reply(chain, name, type));
    }

    private static String resolveWithAuthority(TestPluginChain chain, String name, String type) {
        Reply reply = reply(chain, name, type);
        return summarize(reply) + " " + RecordType.name(reply.authority().getFirst().type());
    }

    private static String summarize(Reply reply) {
        return ResponseCode.name(reply.code()) + " " + reply.answers().size();
    }

    private static Reply reply(TestPluginChain chain, String name, String type) {
        return chain.query(Query.of(DomainName.parse(name), RecordType.parse(type).orElseThrow()));
    }
}
