package dev.portolan.dns.plugin.portolan;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Compares responses, decoded by dnsjava, with those of CoreDNS's multicluster plugins and the
 * examples in KEP-1645.
 */
class ClusterSetConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("dns-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<Case> cases() {
        return ConformanceCases.select("dns", ClusterSetConformanceTest::isClusterSetCase).stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void matchesRecordedResponse(Case testCase) {
        JsonNode json = testCase.json();
        ServiceCatalog catalog = catalog(json);
        boolean isSpecCase = json.path("kind").asText().equals("spec");
        DomainName zone = DomainName.parse(isSpecCase ? "clusterset.local." : "cluster.local.");
        var settings =
                new PortolanPluginSettings(
                        List.of(zone, DomainName.parse("in-addr.arpa.")),
                        NamingSchema.MCS,
                        5,
                        true,
                        List.of(),
                        PortolanPluginSettings.AnswerOptions.DEFAULT,
                        AnswerRules.COREDNS,
                        List.of());
        DomainName name = DomainName.parse(json.path("qname").asText());
        DomainName queryZone = name.isWithin(zone) ? zone : DomainName.parse("in-addr.arpa.");
        Query query = Query.of(name, Type.value(json.path("qtype").asText()));

        Reply reply =
                new ClusterSetResolver(settings, catalog, "portolan", new Random(1))
                        .answer(
                                query,
                                queryZone,
                                new ClientLocation.InMember(FixtureCatalog.IMPORTER));
        ExpectedAnswer.of(json).check(query, reply);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-clusterset", PASSED.get(), EXCLUDED.size());
    }

    private static boolean isClusterSetCase(JsonNode json) {
        return json.path("mode").asText().equals("multicluster")
                || json.path("fixture").asText().equals("multicluster")
                || (json.path("fixture").asText().equals("kubernetes.serve")
                        && json.path("mode").asText().equals("default")
                        && appliesToClusterSet(json))
                || (json.path("kind").asText().equals("spec")
                        && json.path("source").asText().contains("KEP-1645"));
    }

    /**
     * Returns true if a single-cluster case also applies to a cluster set, because it involves no
     * endpoint names or ExternalName services.
     */
    private static boolean appliesToClusterSet(JsonNode json) {
        DomainName name = DomainName.parse(json.path("qname").asText());
        DomainName zone = DomainName.parse("cluster.local.");
        if (!name.isWithin(zone) || json.path("qtype").asText().endsWith("XFR")) {
            return false;
        }
        List<String> labels = name.labelsBelow(zone);
        boolean endpoint =
                labels.size() == 4 || (labels.size() == 5 && !labels.getFirst().startsWith("_"));
        boolean namesEndpoints =
                json.path("qtype").asText().equals("SRV")
                        && labels.stream().anyMatch(label -> label.startsWith("hdls"));
        return !endpoint
                && !namesEndpoints
                && labels.stream().noneMatch(label -> label.startsWith("external"));
    }

    private static ServiceCatalog catalog(JsonNode json) {
        if (json.path("kind").asText().equals("spec")) {
            return SpecificationCatalog.forCase(json.path("source").asText());
        }
        String fixture = json.path("fixture").asText();
        return FixtureCatalog.of(ConformanceData.dnsFixture(fixture));
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText()
                    + " "
                    + json.path("qname").asText()
                    + " "
                    + json.path("qtype").asText();
        }
    }
}
