package dev.portolan.dns.plugin.portolan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Runs the test cases of Submariner's Lighthouse. Only the rcode and the answer section are
 * compared, because Lighthouse omits the SOA from negative responses and the addresses from SRV
 * responses.
 */
class LighthouseConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("lighthouse-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "dns", node -> node.path("kind").asText().equals("query-lighthouse"))
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersLikeLighthouse(Case testCase) {
        JsonNode state = testCase.json().path("state");
        ServiceCatalog catalog = catalog(testCase.json());
        String local = state.path("local_cluster").asText();
        ClientLocation client =
                local.isEmpty()
                        ? ClientLocation.anywhere()
                        : new ClientLocation.InMember(new ClusterName(local));
        List<DomainName> fallthrough =
                strings(state.path("fallthrough")).stream().map(DomainName::parse).toList();
        var plugin =
                new PortolanPlugin(
                        "portolan",
                        new PortolanPluginSettings(
                                List.of(ZONE),
                                NamingSchema.LIGHTHOUSE,
                                5,
                                true,
                                fallthrough,
                                PortolanPluginSettings.AnswerOptions.DEFAULT,
                                AnswerRules.COREDNS,
                                List.of()),
                        () -> Optional.of(catalog),
                        client,
                        new Random(1));
        Query query =
                Query.of(
                                DomainName.parse(testCase.json().path("qname").asText()),
                                Type.value(testCase.json().path("qtype").asText()))
                        .withEdns(Optional.of(new Query.Edns(1232, 0, false, List.of())));

        Reply reply =
                plugin.serve(
                        DnsTestRequests.of(query),
                        request -> Reply.failure(Rcode.BADCOOKIE, "next", ""));

        ExpectedAnswer.of(testCase.json()).check(query, reply);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-lighthouse", PASSED.get(), EXCLUDED.size());
    }

    private static ServiceCatalog catalog(JsonNode json) {
        JsonNode state = json.path("state");
        List<ImportedService> services = new ArrayList<>();
        for (JsonNode imported : state.path("service_imports")) {
            var name =
                    ServiceName.of(
                            imported.path("namespace").asText(), imported.path("name").asText());
            boolean headless = imported.path("type").asText().equals("Headless");
            List<ServiceExporter> exporters =
                    StreamSupport.stream(state.path("endpoint_slices").spliterator(), false)
                            .filter(slice ->
                                    name.equals(
                                            ServiceName.of(
                                                    slice.path("namespace").asText(),
                                                    slice.path("service").asText())))
                            .map(slice -> exporter(json, slice, headless))
                            .toList();
            if (services.stream().noneMatch(service -> service.name().equals(name))) {
                services.add(
                        new ImportedService(
                                name,
                                ImportType.of(headless),
                                false,
                                exporters.stream()
                                        .flatMap(exporter -> exporter.ports().stream())
                                        .distinct()
                                        .toList(),
                                exporters,
                                Map.of(),
                                List.of()));
            }
        }
        return MergedServices.catalog(
                new Revision(3), services, ClientNetworks.NONE, LatencyMatrix.EMPTY);
    }

    private static ServiceExporter exporter(JsonNode json, JsonNode slice, boolean headless) {
        JsonNode state = json.path("state");
        String cluster = slice.path("cluster").asText();
        List<ServicePort> ports = new ArrayList<>();
        for (JsonNode port : slice.path("ports")) {
            ports.add(
                    new ServicePort(
                            port.path("name").asText(),
                            port.path("protocol").asText(),
                            port.path("port").asInt()));
        }
        List<ServiceEndpoint> endpoints = new ArrayList<>();
        for (JsonNode endpoint : slice.path("endpoints")) {
            endpoints.add(
                    new ServiceEndpoint(
                            endpoint.path("ip").asText(),
                            Optional.of(endpoint.path("hostname").asText())
                                    .filter(hostname -> !hostname.isEmpty()),
                            endpoint.path("ready").asBoolean()));
        }
        if (headless && endpoints.isEmpty()) {
            endpoints.addAll(endpointsFromTitle(json.path("source").asText()));
        }
        boolean connected =
                strings(state.path("connected")).contains(cluster)
                        && !strings(state.path("disconnected")).contains(cluster);
        return MergedServices.exporter(
                new ClusterName(cluster),
                new MemberAvailability(connected, false, 0),
                ports,
                headless ? List.of() : endpoints.stream().map(ServiceEndpoint::address).toList(),
                endpoints);
    }

    /**
     * Infers endpoints from a case's title. The original tests add them at run time, so the
     * extracted cases lack them.
     */
    private static List<ServiceEndpoint> endpointsFromTitle(String title) {
        if (title.contains("no endpoint")) {
            return List.of();
        }
        var first = new ServiceEndpoint("100.96.157.101", Optional.of("hostName1"), true);
        var second = new ServiceEndpoint("100.96.157.102", Optional.of("hostName2"), true);
        return title.contains("two endpoints") ? List.of(first, second) : List.of(first);
    }

    private static List<String> strings(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).map(JsonNode::asText).toList();
    }

    /** A test case, with unresolved Go constants replaced by protocol names. */
    record Case(JsonNode json) {
        Case {
            ObjectNode normalized = json.deepCopy();
            normalized.remove(List.of("ns", "extra"));
            normalized.put("qname", normalize(json.path("qname").asText()));
            ArrayNode answers = normalized.putArray("answer");
            json.path("answer").forEach(answer -> answers.add(normalize(answer.asText())));
            json = normalized;
        }

        private static String normalize(String text) {
            return text.replace("v1.ProtocolTCP", "tcp").replace("v1.ProtocolUDP", "udp");
        }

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
