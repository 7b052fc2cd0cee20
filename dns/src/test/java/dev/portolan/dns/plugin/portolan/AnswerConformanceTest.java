package dev.portolan.dns.plugin.portolan;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.Rules;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Compares responses, decoded by dnsjava, with those of CoreDNS's multicluster plugins and the examples in KEP-1645.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class AnswerConformanceTest {
    private static final Map<String, String> EXCLUDED = Cases.exclusions("dns-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<Case> cases() {
        return Cases.select("dns-cases.json", AnswerConformanceTest::isOfClusterSet).stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersAsMeasured(Case given) {
        JsonNode json = given.json();
        ServiceCatalog catalog = catalog(json);
        boolean spec = json.path("kind").asText().equals("spec");
        DomainName zone = DomainName.parse(spec ? "clusterset.local." : "cluster.local.");
        var settings =
                new PortolanSettings(
                        List.of(zone, DomainName.parse("in-addr.arpa.")),
                        Schema.MCS,
                        5,
                        true,
                        Optional.empty(),
                        PortolanSettings.Choice.ALL,
                        Rules.COREDNS,
                        List.of());
        DomainName name = DomainName.parse(json.path("qname").asText());
        DomainName asked = name.isWithin(zone) ? zone : DomainName.parse("in-addr.arpa.");
        Query query = Query.of(name, Type.value(json.path("qtype").asText()));

        Reply reply =
                new ClusterSetNames(settings, catalog, "portolan", new Random(1))
                        .answer(query, asked, new ClientLocation.InMember(FixtureCatalog.IMPORTER));
        ExpectedAnswer.of(json).check(query, reply);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("dns-clusterset", PASSED.get(), EXCLUDED.size());
    }

    private static boolean isOfClusterSet(JsonNode json) {
        return json.path("mode").asText().equals("multicluster")
                || json.path("fixture").asText().equals("multicluster")
                || (json.path("mode").asText().equals("default") && meansTheSameInBoth(json))
                || (json.path("kind").asText().equals("spec")
                        && json.path("source").asText().contains("KEP-1645"));
    }

    /**
 * Returns true if a single-cluster case also applies to a cluster set, because it involves no endpoint names or ExternalName services.
 */
    private static boolean meansTheSameInBoth(JsonNode json) {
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
        return FixtureCatalog.of(
                Cases.read("dns-fixtures.json").path("fixtures").path(fixture).path("data"));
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
