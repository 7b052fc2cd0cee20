package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Tests the selection and order of addresses when several member clusters export a service. The
 * nearest member comes first, but is omitted once its utilization reaches the spill percentage. A
 * spill percentage of 101 disables that rule.
 */
final class AnswerSelectionTest {
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");
    private static final DomainName CART = DomainName.parse("cart.shop.svc.clusterset.local.");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName TYO = new ClusterName("tyo");

    /** {@code fra} and {@code tyo} are 220 ms apart in both directions. */
    private static final LatencyMatrix LATENCY =
            new LatencyMatrix(Map.of(FRA, Map.of(TYO, 220.0), TYO, Map.of(FRA, 220.0)));

    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");

    private static final ServiceCatalog CATALOG =
            catalog(exporter(FRA, 90, "192.0.2.1"), exporter(TYO, 40, "192.0.2.2"));

    private static ServiceCatalog catalog(ServiceExporter... exporters) {
        return MergedServices.catalog(
                new Revision(7),
                List.of(cart(exporters)),
                ClientNetworks.of(Map.of(FRA, List.of("10.1.0.0/16"), TYO, List.of("10.2.0.0/16"))),
                NetworkPaths.allReachable(LATENCY),
                new SlowStart(Duration.ofSeconds(90)),
                NOW);
    }

    /** Returns the service {@code shop/cart}. */
    static ImportedService cart(ServiceExporter... exporters) {
        return new ImportedService(
                ServiceName.of("shop", "cart"),
                ImportType.CLUSTER_SET_IP,
                true,
                List.of(new ServicePort("http", "TCP", 80)),
                List.of(exporters),
                Map.of(),
                List.of());
    }

    static ServiceExporter exporter(ClusterName cluster, int loadPercent, String gateway) {
        return MergedServices.exporter(
                cluster,
                new MemberAvailability(true, false, loadPercent),
                List.of(new ServicePort("http", "TCP", 80)),
                List.of(gateway),
                List.of(new ServiceEndpoint("10.9.9.9", Optional.empty(), true)));
    }

    private static PortolanPluginSettings.AnswerOptions options(
            int spillPercent, int maxAnswers, boolean ecsEnabled, boolean whyEnabled) {
        return options(
                spillPercent, RoutingPreference.Nearest.FIRST, maxAnswers, ecsEnabled, whyEnabled);
    }

    private static PortolanPluginSettings.AnswerOptions options(
            int spillPercent,
            RoutingPreference.Policy policy,
            int maxAnswers,
            boolean ecsEnabled,
            boolean whyEnabled) {
        return new PortolanPluginSettings.AnswerOptions(
                spillPercent,
                policy,
                maxAnswers,
                ecsEnabled,
                whyEnabled,
                PortolanPluginSettings.AnswerOptions.FOREVER);
    }

    private static Reply resolve(PortolanPluginSettings.AnswerOptions options, Query query) {
        return plugin(options, CATALOG).serve(DnsTestRequests.of(query), refusingHandler());
    }

    private static PortolanPlugin plugin(
            PortolanPluginSettings.AnswerOptions options, ServiceCatalog catalog) {
        return plugin(options, () -> Optional.of(catalog));
    }

    private static PortolanPlugin plugin(
            PortolanPluginSettings.AnswerOptions options, CatalogSource source) {
        return new PortolanPlugin(
                "portolan",
                new PortolanPluginSettings(
                        List.of(ZONE),
                        NamingSchema.MCS,
                        5,
                        true,
                        List.of(),
                        options,
                        AnswerRules.COREDNS,
                        List.of()),
                source,
                ClientLocation.anywhere(),
                new Random(1));
    }

    private static Query queryFromSubnet(String subnet, int prefix) {
        String[] octets = subnet.split("\\.");
        byte[] data = new byte[4 + octets.length];
        data[1] = 1;
        data[2] = (byte) prefix;
        for (int i = 0; i < octets.length; i++) {
            data[4 + i] = (byte) Integer.parseInt(octets[i]);
        }
        return Query.of(CART, RecordType.A)
                .withEdns(
                        Optional.of(
                                new Query.Edns(
                                        1232,
                                        0,
                                        false,
                                        List.of(new EdnsOption(EdnsOption.CLIENT_SUBNET, data)))));
    }

    private static List<String> addresses(Reply reply) {
        return reply.answers().stream().map(record -> "192.0.2." + record.dataCopy()[3]).toList();
    }

    @Test
    void ordersAddressesByEdnsClientSubnet() {
        var options = options(101, 9, true, false);

        Reply fromTokyo = resolve(options, queryFromSubnet("10.2.3", 24));
        assertThat(addresses(fromTokyo)).containsExactly("192.0.2.2", "192.0.2.1");
        assertThat(fromTokyo.options().getFirst().data())
                .as("ECS scope covers 10.2.0.0/16")
                .containsExactly(0, 1, 24, 16, 10, 2, 3);
        assertThat(addresses(resolve(options, queryFromSubnet("10.1.3", 24))))
                .containsExactly("192.0.2.1", "192.0.2.2");
        assertThat(resolve(options, queryFromSubnet("10.1.3", 33)).code())
                .isEqualTo(ResponseCode.FORMERR);
        assertThat(
                        resolve(
                                        PortolanPluginSettings.AnswerOptions.DEFAULT,
                                        queryFromSubnet("10.2.3", 24))
                                .options())
                .isEmpty();
    }

    @Test
    void omitsNearestMemberWhenOverloaded() {
        assertThat(addresses(resolve(options(80, 9, true, false), queryFromSubnet("10.1.3", 24))))
                .containsExactly("192.0.2.2");
    }

    @Test
    void omitsMembersBeyondLatencyMargin() {
        assertThat(addresses(resolve(nearestWithin(1_000), queryFromSubnet("10.2.3", 24))))
                .hasSize(2);
        assertThat(addresses(resolve(nearestWithin(10), queryFromSubnet("10.2.3", 24))))
                .containsExactly("192.0.2.2");
    }

    private static PortolanPluginSettings.AnswerOptions nearestWithin(int marginMillis) {
        return options(101, new RoutingPreference.Nearest(marginMillis), 9, true, false);
    }

    @Test
    void memberWithMoreFreeCapacityComesFirstMoreOften() {
        PortolanPlugin plugin =
                plugin(
                        options(101, new RoutingPreference.ByFreeCapacity(), 9, true, false),
                        catalog(exporter(FRA, 75, "192.0.2.1"), exporter(TYO, 25, "192.0.2.2")));

        long tokyoFirst =
                IntStream.range(0, 1_000)
                        .mapToObj(i ->
                                plugin.serve(
                                        DnsTestRequests.of(queryFromSubnet("10.1.3", 24)),
                                        refusingHandler()))
                        .filter(reply -> addresses(reply).getFirst().equals("192.0.2.2"))
                        .count();

        assertThat(tokyoFirst)
                .as("tyo has three times the free capacity of fra")
                .isBetween(650L, 850L);
    }

    @Test
    void maxAnswersKeepsMostPreferredAddresses() {
        assertThat(addresses(resolve(options(101, 1, true, false), queryFromSubnet("10.2.3", 24))))
                .containsExactly("192.0.2.2");
    }

    /**
     * Slow start raises a newly serving member from one to ten of every ten answers. After 25 of 90
     * seconds, tyo has reached three.
     */
    @Test
    void memberInSlowStartGetsFractionOfAnswers() {
        ServiceExporter established = exporter(FRA, 0, "192.0.2.1");
        ServiceExporter newcomer = exporter(TYO, 0, "192.0.2.2");
        var starting =
                MergedServices.exporter(
                        newcomer.cluster(),
                        new MemberAvailability(true, false, 0, Optional.of(NOW.minusSeconds(25))),
                        newcomer.ports(),
                        newcomer.gatewayAddresses(),
                        newcomer.endpoints());
        PortolanPlugin plugin = plugin(options(101, 9, true, true), catalog(established, starting));
        long tokyoFirst =
                IntStream.range(0, 1_000)
                        .mapToObj(i ->
                                plugin.serve(
                                        DnsTestRequests.of(queryFromSubnet("10.2.3", 24)),
                                        refusingHandler()))
                        .filter(reply -> addresses(reply).getFirst().equals("192.0.2.2"))
                        .count();

        assertThat(tokyoFirst).isBetween(250L, 350L);
        Query why = Query.of(DomainName.parse("_why." + CART), RecordType.TXT);
        assertThat(
                        plugin.serve(DnsTestRequests.of(why), refusingHandler())
                                .answers()
                                .getLast()
                                .toString())
                .contains("2. tyo: left out: in slow start, included in 3 of 10 answers");
    }

    /**
     * The server has had no quorum for two hours. Extended DNS Error 14 is Not Ready, and 3 is
     * Stale Answer.
     */
    @ParameterizedTest
    @CsvSource({"1, SERVFAIL, 14", "3, NOERROR, 3"})
    void servesWithoutQuorumUntilStalenessLimit(int hours, String code, int extendedError) {
        var staleSource =
                new CatalogSource() {
                    @Override
                    public Optional<ServiceCatalog> current() {
                        return Optional.of(CATALOG);
                    }

                    @Override
                    public Duration staleness() {
                        return Duration.ofHours(2);
                    }
                };
        var options =
                new PortolanPluginSettings.AnswerOptions(
                        101,
                        RoutingPreference.Nearest.FIRST,
                        9,
                        true,
                        false,
                        Duration.ofHours(hours));

        Reply reply =
                plugin(options, staleSource)
                        .serve(
                                DnsTestRequests.of(queryFromSubnet("10.2.3", 24)),
                                refusingHandler());

        assertThat(ResponseCode.name(reply.code())).isEqualTo(code);
        assertThat(reply.options())
                .filteredOn(option -> option.code() == EdnsOption.EXTENDED_ERROR)
                .singleElement()
                .satisfies(option -> assertThat(option.data()[1]).isEqualTo((byte) extendedError));
    }

    private static QueryHandler refusingHandler() {
        return request -> Reply.failure(ResponseCode.REFUSED, "next", "");
    }

    @Test
    void returnsSharedGatewayOnce() {
        ServiceCatalog shared =
                catalog(exporter(FRA, 0, "192.0.2.1"), exporter(TYO, 0, "192.0.2.1"));

        Reply reply =
                plugin(options(101, 9, true, false), shared)
                        .serve(
                                DnsTestRequests.of(queryFromSubnet("10.9.3", 24)),
                                refusingHandler());

        assertThat(addresses(reply)).containsExactly("192.0.2.1");
    }

    @Test
    void whyRecordsExplainSelection() {
        Query why = Query.of(DomainName.parse("_why." + CART), RecordType.TXT);
        assertThat(resolve(options(80, 9, false, true), why).answers())
                .extracting(Object::toString)
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains("1. tyo: latency unknown, 1 of 1 endpoint ready"),
                        second ->
                                assertThat(second)
                                        .contains(
                                                "2. fra: left out: overloaded at 90% utilization"));
        assertThat(resolve(PortolanPluginSettings.AnswerOptions.DEFAULT, why).code())
                .isEqualTo(ResponseCode.NXDOMAIN);
    }
}
