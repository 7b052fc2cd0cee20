package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Checks that reverse lookups reach server blocks with CIDR keys as in CoreDNS. */
class ReverseRoutingConformanceTest {
    /** The server block key that each CoreDNS test uses. */
    private static final Map<String, String> KEYS =
            Map.of(
                    "TestClasslessReverse", "192.168.1.0/25:0",
                    "TestReverse", "192.168.1.0/24:0",
                    "TestReverseInAddr", "1.168.192.in-addr.arpa:0");

    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<JsonNode> cases() {
        return ConformanceCases.select(
                "dns", node -> node.path("kind").asText().equals("reverse-zone-routing"))
                .stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void routesOnlyAddressesInsideNetwork(JsonNode testCase) {
        String key = testCase.path("key").asText(KEYS.get(ConformanceCases.table(testCase)));
        String address = testCase.path("fields").path("addr").asText();
        DomainName name =
                IpLiteral.parse(address)
                        .map(ReverseZones::nameOf)
                        .orElseGet(() -> DomainName.parse(address));
        Corefile corefile = Corefile.parse(key + " {\n}\n");
        ServerPlan plan = ServerPlanner.plan(corefile, new LinkedHashMap<>(), services(), 53, "");
        Query query = Query.of(name, RecordType.PTR);

        boolean served =
                plan.routers().values().stream()
                        .anyMatch(router ->
                                router.route(query, DnsTestRequests.of(query).connectionInfo())
                                        .isPresent());

        assertThat(served).isEqualTo(testCase.path("rcode").asText().equals("NOERROR"));
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("reverse-routing", PASSED.get(), 0);
    }

    static PluginServices services() {
        return new PluginServices(
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> Instant.EPOCH,
                new SplittableRandom(1));
    }
}
