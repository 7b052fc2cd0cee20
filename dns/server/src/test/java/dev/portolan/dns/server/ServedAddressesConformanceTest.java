package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.net.HostPort;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Checks listener grouping, zone conflicts and the startup banner against CoreDNS. */
class ServedAddressesConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    private static Stream<Case> casesOfKind(String kind) {
        return ConformanceCases.select("corefile", node -> node.path("kind").asText().equals(kind))
                .stream()
                .map(Case::new);
    }

    static Stream<Case> names() {
        return casesOfKind("zone-name-syntax-1035");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("names")
    void detectsNamesOutsidePreferredSyntax(Case testCase) {
        assertThat(StartupBanner.followsPreferredSyntax(testCase.json().path("input").asText()))
                .isEqualTo(testCase.json().path("expected").path("match").asBoolean());
        PASSED.incrementAndGet();
    }

    static Stream<Case> banners() {
        return casesOfKind("startup-banner");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("banners")
    void bannerMatchesCoreDns(Case testCase) {
        JsonNode input = testCase.json().path("input");
        String transport = input.path("protocol").asText().replace("://", "");
        HostPort address = UpstreamAddresses.parse(input.path("addr").asText(), 53);
        List<String> zones = new ArrayList<>();
        input.path("zones").fieldNames().forEachRemaining(zones::add);
        var listenAddress =
                new ListenAddress(
                        ListenAddress.Scheme.find(transport.isEmpty() ? "dns" : transport)
                                .orElseThrow(),
                        address.host(),
                        address.port());

        assertThat(StartupBanner.of(listenAddress, zones))
                .isEqualTo(testCase.json().path("expected").path("output").asText());
        PASSED.incrementAndGet();
    }

    static Stream<Case> overlaps() {
        return casesOfKind("zone-overlap");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("overlaps")
    void detectsOverlappingZones(Case testCase) {
        ZoneConflicts zoneConflicts = new ZoneConflicts();
        for (JsonNode step : testCase.json().path("sequence")) {
            JsonNode zone = step.path("zone");
            Optional<String> conflict =
                    zoneConflicts.register(
                            new ZoneConflicts.ZoneBinding(
                                    DomainName.parse(zone.path("Zone").asText()),
                                    new ListenAddress(
                                            ListenAddress.Scheme.find(
                                                            zone.path("Transport").asText())
                                                    .orElseThrow(),
                                            zone.path("Address").asText(),
                                            zone.path("Port").asInt())));

            Optional<String> expected =
                    step.path("same").asBoolean()
                            ? Optional.of("it is already defined")
                            : step.path("overlap").asBoolean()
                                    ? Optional.of(
                                            "zone overlap listener capacity with "
                                                    + step.path("overlapKey").asText())
                                    : Optional.empty();
            assertThat(conflict).as(step.toString()).isEqualTo(expected);
        }
        PASSED.incrementAndGet();
    }

    static Stream<Case> groups() {
        return casesOfKind("listen-grouping");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("groups")
    void groupsServerBlocksByListenAddress(Case testCase) {
        StringBuilder corefile = new StringBuilder();
        for (JsonNode config : testCase.json().path("configs")) {
            corefile.append(config.path("Transport").asText().toLowerCase(Locale.ROOT))
                    .append("://")
                    .append(config.path("Zone").asText())
                    .append(':')
                    .append(config.path("Port").asText())
                    .append(" {\n");
            for (JsonNode host : config.path("ListenHosts")) {
                corefile.append(host.asText().isEmpty() ? "" : "bind " + host.asText() + "\n");
            }
            corefile.append("}\n");
        }
        List<String> expected = new ArrayList<>();
        testCase.json().path("expected").forEach(address -> expected.add(address.asText()));

        ServerPlan plan =
                ServerPlanner.plan(
                        Corefile.parse(corefile.toString()),
                        new LinkedHashMap<>(Map.of("bind", new FakeBindSetup())),
                        ReverseRoutingConformanceTest.services(),
                        53,
                        "");

        assertThat(plan.routers().keySet())
                .extracting(ListenAddress::toString)
                .containsExactlyInAnyOrderElementsOf(expected);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("served-addresses", PASSED.get(), 0);
    }

    private static final class FakeBindSetup implements PluginSetup {
        @Override
        public Optional<Plugin> setUp(SetupInput input) {
            input.context().bind(input.directives().stream().map(Directive::singleArg).toList());
            return Optional.empty();
        }
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText();
        }
    }
}
