package dev.portolan.dns.plugin.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Replays the live-cluster tests of coredns/ci, and the examples of the Kubernetes DNS
 * specification 1.1.0 and KEP-1645, against in-memory fixtures.
 */
class LiveClusterConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("kubernetes-live-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final DomainName EXAMPLE = DomainName.parse("example.net.");
    private static final TestPluginChain CI_CHAIN =
            TestPluginChain.of(
                    """
                    . {
                        autopath @kubernetes
                        kubernetes cluster.local 172.17.0.0/24 ip6.arpa {
                            pods verified
                        }
                    }
                    """,
                    ciCluster().source(),
                    LiveClusterConformanceTest::stubUpstream);
    private static final TestPluginChain SPECIFICATION_CHAIN =
            TestPluginChain.of(
                    """
                    . {
                        kubernetes cluster.local clusterset.local in-addr.arpa {
                            multicluster clusterset.local
                        }
                    }
                    """,
                    specificationCluster().source(),
                    TestPluginChain::fallthroughReply);

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "dns",
                        json ->
                                json.path("fixture").asText().equals("ci.dns-test.yaml")
                                        || json.path("kind").asText().equals("spec"))
                .stream()
                .filter(json -> !EXCLUDED.containsKey(json.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void returnsExpectedResponse(Case testCase) {
        JsonNode json = testCase.json();
        boolean usesAutopath = json.path("source").asText().contains("autopath_test");
        String name = json.path("qname").asText();
        Query query =
                Query.of(
                        DomainName.parse(usesAutopath ? name + ".test-1.svc.cluster.local." : name),
                        Type.value(json.path("qtype").asText()));

        Reply reply =
                (json.path("kind").asText().equals("spec") ? SPECIFICATION_CHAIN : CI_CHAIN)
                        .query(query);

        ExpectedAnswer.of(CoreDnsCaseCorrections.apply(json)).check(query, reply);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-kubernetes-live", PASSED.get(), EXCLUDED.size());
    }

    private static Reply stubUpstream(Request request) {
        return request.query().name().equals(EXAMPLE)
                ? Reply.answer(
                        "outside",
                        List.of(ResourceRecord.address(EXAMPLE, 30, new byte[] {13, 14, 15, 16})),
                        List.of())
                : Reply.failure(ResponseCode.NXDOMAIN, "outside", "");
    }

    /** Loads the manifests of coredns/ci, and adds the test client as a pod in {@code test-1}. */
    private static ClusterDnsFixture ciCluster() {
        var cluster = new ClusterDnsFixture();
        cluster.object("Pod", "test-1/client", "{status:{phase:'Running',podIP:'127.0.0.1'}}");

        JsonNode objects =
                ConformanceData.dnsFixture("ci.dns-test.yaml").path("objects").deepCopy();
        for (JsonNode object : objects) {
            String path = object.path("namespace").asText() + "/" + object.path("name").asText();
            switch (object.path("kind").asText()) {
                case "Namespace" -> cluster.namespace(object.path("name").asText());
                case "Service" ->
                        cluster.object("Service", path, "{spec:" + object.path("spec") + "}");
                case "Endpoints" -> cluster.object("EndpointSlice", path, toEndpointSlice(object));
                default -> {
                    // Skip other kinds: only a real cluster assigns pod IPs.
                }
            }
        }
        return cluster;
    }

    private static String toEndpointSlice(JsonNode endpoints) {
        JsonNode subset = endpoints.at("/raw/subsets/0");
        for (JsonNode address : subset.path("addresses")) {
            ((ObjectNode) address).putArray("addresses").add(address.path("ip").asText());
        }
        return "{labels:{'kubernetes.io/service-name':'%s'},endpoints:%s,ports:%s}"
                .formatted(
                        endpoints.path("name").asText(),
                        subset.path("addresses"),
                        subset.path("ports"));
    }

    private static ClusterDnsFixture specificationCluster() {
        String https = "ports:[{name:'https',protocol:'TCP',port:443}]";
        return new ClusterDnsFixture()
                .namespace("default")
                .namespace("test")
                .object(
                        "Service",
                        "default/kubernetes",
                        "{spec:{clusterIPs:['10.3.0.1','2001:db8::1'],%s}}".formatted(https))
                .object(
                        "ServiceImport",
                        "test/myservice",
                        "{spec:{type:'ClusterSetIP',ips:['10.42.42.42'],%s}}".formatted(https))
                .object(
                        "ServiceImport",
                        "test/headless",
                        "{spec:{type:'Headless',%s}}".formatted(https))
                .object(
                        "EndpointSlice",
                        "test/headless-1",
                        """
                        {labels:{'multicluster.kubernetes.io/service-name':'headless',
                                 'multicluster.kubernetes.io/source-cluster':'clusterA'},
                         endpoints:[{addresses:['10.3.0.100'],hostname:'my-pet'}],
                         %s}
                        """
                                .formatted(https));
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return "%s %s %s"
                    .formatted(
                            json.path("id").asText(),
                            json.path("qname").asText(),
                            json.path("qtype").asText());
        }
    }
}
