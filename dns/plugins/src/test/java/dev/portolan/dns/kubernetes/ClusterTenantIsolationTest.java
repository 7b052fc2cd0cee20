package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests that objects which Kubernetes accepts from one tenant cannot break DNS for the others. */
class ClusterTenantIsolationTest {
    private static final String LONG = "x".repeat(63);

    private final ClusterDnsFixture cluster =
            new ClusterDnsFixture().namespace("shop").namespace(LONG);

    @BeforeEach
    void addHarmlessService() {
        addService("shop", "web", "fra", "{addresses:['10.1.0.7'],hostname:'a'}", "{port:80}");
    }

    @Test
    void overlongEndpointNameIsOmitted() {
        addService(
                LONG, LONG, LONG, "{addresses:['10.1.0.7'],hostname:'" + LONG + "'}", "{port:80}");

        assertOnlyHarmlessServiceIsTransferred();
        assertThat(answers("7.0.1.10.in-addr.arpa", RecordType.PTR))
                .singleElement()
                .asString()
                .endsWith("a.fra.web.shop.svc.set.local.");
        assertThat(answers(LONG + "." + LONG + ".svc.set.local", RecordType.SRV)).isEmpty();
    }

    /**
     * An SRV name prefixes the port name with an underscore, which takes this one past the label
     * limit of 63 bytes.
     */
    @Test
    void portNameWithoutRoomForTheUnderscoreIsOmitted() {
        addService(LONG, "db", "fra", "{addresses:['10.1.0.8']}", "{port:80,name:'" + LONG + "'}");

        assertOnlyHarmlessServiceIsTransferred();
    }

    @Test
    void endpointsTimesPortsIsBounded() {
        addService(
                LONG,
                "db",
                "fra",
                thousand("{addresses:['fd00::%d']}"),
                thousand("{port:%1$d,name:'p%1$d'}"));
        String name = "db." + LONG + ".svc.set.local";

        assertOnlyHarmlessServiceIsTransferred();
        assertThat(answers(name, RecordType.AAAA)).hasSize(1_000);
        assertThat(answers(name, RecordType.SRV).size()).isBetween(4_000, 20_000);
    }

    /**
     * An ExternalName may need an upstream lookup, so its queries leave the listener's I/O thread.
     * One such Service must not put the queries for other Services on that slower path.
     */
    @Test
    void onlyQueriesForAnExternalNameMayBlock() {
        var updater = new ClusterIndexUpdater(() -> Instant.EPOCH);
        cluster.object("Service", "shop/out", "{spec:{type:'ExternalName',externalName:'a.org'}}")
                .publishTo(updater);
        updater.onSynced();
        DomainName zone = DomainName.parse("local");

        assertThat(updater.index().isExternalName(DomainName.parse("out.shop.svc.local"), zone))
                .isTrue();
        assertThat(updater.index().isExternalName(DomainName.parse("web.shop.svc.local"), zone))
                .isFalse();
    }

    @Test
    void namesWithEqualStringHashesAreSpread() {
        List<String> names = List.of("anan", "anc0", "c0an", "c0c0");

        assertThat(names.stream().map(String::hashCode).distinct()).hasSize(1);
        assertThat(
                        names.stream()
                                .map(name ->
                                        new ClusterIndexKey(
                                                        ClusterIndexKey.IndexType.SERVICE,
                                                        ServiceName.of("shop", name))
                                                .hashCode())
                                .distinct())
                .hasSizeGreaterThan(2);
    }

    private static String thousand(String format) {
        return IntStream.rangeClosed(1, 1_000)
                .mapToObj(format::formatted)
                .collect(Collectors.joining(","));
    }

    private void assertOnlyHarmlessServiceIsTransferred() {
        assertThat(
                        answers("set.local", RecordType.AXFR).stream()
                                .map(record -> record.owner().toString())
                                .filter(owner -> owner.contains(".svc.")))
                .containsExactly("web.shop.svc.set.local.", "a.fra.web.shop.svc.set.local.");
    }

    private void addService(
            String namespace, String name, String source, String endpoints, String ports) {
        String slice =
                """
                {labels:{'multicluster.kubernetes.io/service-name':'%s',
                         'multicluster.kubernetes.io/source-cluster':'%s'},
                 endpoints:[%s], ports:[%s]}
                """
                        .formatted(name, source, endpoints, ports);
        cluster.object("ServiceImport", namespace + "/" + name, "{spec:{type:'Headless'}}")
                .object("EndpointSlice", namespace + "/" + name, slice);
    }

    private List<ResourceRecord> answers(String name, int type) {
        String corefile =
                """
                . {
                    transfer {
                        to *
                    }
                    kubernetes set.local in-addr.arpa {
                        multicluster set.local
                    }
                }
                """;
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 53);
        var request =
                new Request(
                        Query.of(DomainName.parse(name), type),
                        new Request.ConnectionInfo(address, address, DnsTransport.TCP, "dns://:53"),
                        DomainName.ROOT,
                        new QueryMetadata(),
                        0,
                        Request.InternalResolver.REFUSE_ALL);
        return TestPluginChain.of(corefile, cluster.source(), TestPluginChain::fallthroughReply)
                .query(request)
                .answers();
    }
}
