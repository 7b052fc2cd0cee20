package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.Availability;
import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ClientNetworks;
import dev.portolan.discovery.Exporter;
import dev.portolan.discovery.ImportType;
import dev.portolan.discovery.ImportedService;
import dev.portolan.discovery.Paths;
import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.ServiceName;
import dev.portolan.discovery.SlowStart;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.Endpoint;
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
 * Tests the selection and order of addresses when several member clusters export a service.
 */
final class ChoiceTest {
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");
    private static final DomainName CART = DomainName.parse("cart.shop.svc.clusterset.local.");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName TYO = new ClusterName("tyo");

    /**
 * {@code fra} and {@code tyo} are 220 ms apart in both directions.
 */
    private static final LatencyMatrix LATENCY =
            new LatencyMatrix(Map.of(FRA, Map.of(TYO, 220.0), TYO, Map.of(FRA, 220.0)));

    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");

    private static final ServiceCatalog CATALOG =
            catalog(exporter(FRA, 90, "192.0.2.1"), exporter(TYO, 40, "192.0.2.2"));

    private static ServiceCatalog catalog(Exporter... exporters) {
        return ServiceCatalog.of(
                new Revision(7),
                List.of(cart(exporters)),
                ClientNetworks.of(Map.of(FRA, List.of("10.1.0.0/16"), TYO, List.of("10.2.0.0/16"))),
                Paths.open(LATENCY),
                new SlowStart(Duration.ofSeconds(90)),
                NOW);
    }

    /**
 * Returns the service {@code shop/cart}.
 */
    static ImportedService cart(Exporter... exporters) {
        return new ImportedService(
                ServiceName.of("shop", "cart"),
                ImportType.CLUSTER_SET_IP,
                true,
                List.of(new ServicePort("http", "TCP", 80)),
                List.of(exporters),
                Map.of(),
                List.of());
    }

    static Exporter exporter(ClusterName cluster, int load, String gateway) {
        return new Exporter(
                cluster,
                new Availability(true, false, load),
                List.of(new ServicePort("http", "TCP", 80)),
                List.of(gateway),
                List.of(new Endpoint("10.9.9.9", Optional.empty(), true)));
    }

    private static PortolanSettings.Choice choice(
            int spill, int most, boolean subnets, boolean explained) {
        return choice(spill, Preference.Nearest.FIRST, most, subnets, explained);
    }

    private static PortolanSettings.Choice choice(
            int spill, Preference.Policy policy, int most, boolean subnets, boolean explained) {
        return new PortolanSettings.Choice(
                spill, policy, most, subnets, explained, PortolanSettings.Choice.FOREVER);
    }

    private static Reply ask(PortolanSettings.Choice choice, Query query) {
        return plugin(choice, CATALOG).serve(Requests.of(query), unknown());
    }

    private static PortolanPlugin plugin(PortolanSettings.Choice choice, ServiceCatalog catalog) {
        return plugin(choice, () -> Optional.of(catalog));
    }

    private static PortolanPlugin plugin(PortolanSettings.Choice choice, CatalogSource source) {
        return new PortolanPlugin(
                "portolan",
                new PortolanSettings(
                        List.of(ZONE),
                        Schema.MCS,
                        5,
                        true,
                        Optional.empty(),
                        choice,
                        Rules.COREDNS,
                        List.of()),
                source,
                ClientLocation.anywhere(),
                new Random(1));
    }

    private static Query from(String subnet, int prefix) {
        String[] numbers = subnet.split("\\.");
        byte[] data = new byte[4 + numbers.length];
        data[1] = 1;
        data[2] = (byte) prefix;
        for (int i = 0; i < numbers.length; i++) {
            data[4 + i] = (byte) Integer.parseInt(numbers[i]);
        }
        return Query.of(CART, RecordType.A)
                .with(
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
    void theNetworkThatAResolverNamesDecides() {
        var choice = choice(101, 9, true, false);

        Reply fromTokyo = ask(choice, from("10.2.3", 24));
        assertThat(addresses(fromTokyo)).containsExactly("192.0.2.2", "192.0.2.1");
        assertThat(fromTokyo.options().getFirst().data())
                .as("ECS scope covers 10.2.0.0/16")
                .containsExactly(0, 1, 24, 16, 10, 2, 3);
        assertThat(addresses(ask(choice, from("10.1.3", 24))))
                .containsExactly("192.0.2.1", "192.0.2.2");
        assertThat(ask(choice, from("10.1.3", 33)).code()).isEqualTo(ResponseCode.FORMERR);
        assertThat(ask(PortolanSettings.Choice.ALL, from("10.2.3", 24)).options()).isEmpty();
    }

    @Test
    void whoIsNearButOverloadedIsSpared() {
        assertThat(addresses(ask(choice(80, 9, true, false), from("10.1.3", 24))))
                .containsExactly("192.0.2.2");
    }

    @Test
    void whoIsMuchFartherThanTheNearestCanBeLeftOut() {
        assertThat(addresses(ask(within(1_000), from("10.2.3", 24)))).hasSize(2);
        assertThat(addresses(ask(within(10), from("10.2.3", 24)))).containsExactly("192.0.2.2");
    }

    private static PortolanSettings.Choice within(int marginMillis) {
        return choice(101, new Preference.Nearest(marginMillis), 9, true, false);
    }

    @Test
    void whoHasMoreRoomComesFirstMoreOften() {
        PortolanPlugin plugin =
                plugin(
                        choice(101, new Preference.Room(), 9, true, false),
                        catalog(exporter(FRA, 75, "192.0.2.1"), exporter(TYO, 25, "192.0.2.2")));

        long roomy =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> plugin.serve(Requests.of(from("10.1.3", 24)), unknown()))
                        .filter(reply -> addresses(reply).getFirst().equals("192.0.2.2"))
                        .count();

        assertThat(roomy).as("tyo has three times the free capacity of fra").isBetween(650L, 850L);
    }

    @Test
    void theBestAreEnoughWhereFewAreWanted() {
        assertThat(addresses(ask(choice(101, 1, true, false), from("10.2.3", 24))))
                .containsExactly("192.0.2.2");
    }

    @Test
    void whoHasJustBegunIsInAFewAnswersOnly() {
        Exporter settled = exporter(FRA, 0, "192.0.2.1");
        Exporter newcomer = exporter(TYO, 0, "192.0.2.2");
        var starting =
                new Exporter(
                        newcomer.cluster(),
                        new Availability(true, false, 0, Optional.of(NOW.minusSeconds(25))),
                        newcomer.ports(),
                        newcomer.gatewayAddresses(),
                        newcomer.endpoints());
        PortolanPlugin plugin = plugin(choice(101, 9, true, true), catalog(settled, starting));
        long nearest =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> plugin.serve(Requests.of(from("10.2.3", 24)), unknown()))
                        .filter(reply -> addresses(reply).getFirst().equals("192.0.2.2"))
                        .count();

        assertThat(nearest).isBetween(250L, 350L);
        Query why = Query.of(DomainName.parse("_why." + CART), RecordType.TXT);
        assertThat(plugin.serve(Requests.of(why), unknown()).answers().getLast().toString())
                .contains("2. tyo: left out: it has just begun and is in 3 of 10 answers");
    }

    @ParameterizedTest
    @CsvSource({"1, SERVFAIL, 14", "3, NOERROR, 3"})
    void withoutAQuorumAnswersGoOnForAsLongAsIsWanted(int hours, String code, int told) {
        var alone =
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
        var choice =
                new PortolanSettings.Choice(
                        101, Preference.Nearest.FIRST, 9, true, false, Duration.ofHours(hours));

        Reply reply = plugin(choice, alone).serve(Requests.of(from("10.2.3", 24)), unknown());

        assertThat(ResponseCode.name(reply.code())).isEqualTo(code);
        assertThat(reply.options())
                .filteredOn(option -> option.code() == EdnsOption.EXTENDED_ERROR)
                .singleElement()
                .satisfies(option -> assertThat(option.data()[1]).isEqualTo((byte) told));
    }

    private static Handler unknown() {
        return unknown -> Reply.failure(ResponseCode.REFUSED, "next", "");
    }

    @Test
    void aGatewayThatMembersShareIsAnsweredOnce() {
        ServiceCatalog shared =
                catalog(exporter(FRA, 0, "192.0.2.1"), exporter(TYO, 0, "192.0.2.1"));

        Reply reply =
                plugin(choice(101, 9, true, false), shared)
                        .serve(Requests.of(from("10.9.3", 24)), unknown());

        assertThat(addresses(reply)).containsExactly("192.0.2.1");
    }

    @Test
    void saysWhy() {
        Query why = Query.of(DomainName.parse("_why." + CART), RecordType.TXT);
        assertThat(ask(choice(80, 9, false, true), why).answers())
                .extracting(Object::toString)
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains(
                                                "1. tyo: at an unknown distance, 1 of 1 endpoints"
                                                        + " ready"),
                        second ->
                                assertThat(second)
                                        .contains("2. fra: left out: 90% of the member is taken"));
        assertThat(ask(PortolanSettings.Choice.ALL, why).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }
}
