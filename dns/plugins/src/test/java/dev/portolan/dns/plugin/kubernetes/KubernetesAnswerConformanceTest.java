package dev.portolan.dns.plugin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks cluster DNS responses against CoreDNS's test tables and against responses recorded from a
 * running CoreDNS.
 */
class KubernetesAnswerConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("kubernetes-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Map<String, TestPluginChain> CHAINS = new ConcurrentHashMap<>();

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "dns",
                        json ->
                                json.path("fixture").asText().startsWith("kubernetes.")
                                        || json.path("fixture").asText().equals("k8s_external"))
                .stream()
                .filter(json -> !EXCLUDED.containsKey(json.path("id").asText()))
                .filter(json -> !json.path("kind").asText().equals("kubernetes-transfer"))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersLikeCoreDns(Case testCase) {
        JsonNode json = testCase.json();
        Query query =
                Query.of(
                        DomainName.parse(json.path("qname").asText()),
                        Type.value(json.path("qtype").asText()));
        String corefile = ConformanceCorefiles.forCase(json);
        TestPluginChain chain =
                CHAINS.computeIfAbsent(
                        corefile + testCase.fixtureName(), _ -> testCase.chain(corefile));

        Reply reply = chain.query(query);

        if (json.path("passed_to_next").asBoolean()) {
            assertThat(reply.source()).isEqualTo("next");
        } else {
            ExpectedAnswer.of(CoreDnsCaseCorrections.apply(json)).check(query, reply);
            if (json.has("aa")) {
                assertThat(reply.authoritative()).isEqualTo(json.path("aa").asBoolean());
            }
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-kubernetes", PASSED.get(), EXCLUDED.size());
    }

    /** Answers the fixtures' ExternalName target with an A record, regardless of the query type. */
    private static Reply stubUpstream(Request request) {
        DomainName name = request.query().name();
        return name.equals(DomainName.parse("ext.interwebs.test."))
                ? Reply.answer(
                        "outside",
                        List.of(ResourceRecord.address(name, 5, new byte[] {1, 2, 3, 4})),
                        List.of())
                : TestPluginChain.fallthroughReply(request);
    }

    record Case(JsonNode json) {
        String fixtureName() {
            return json.path("fixture").asText();
        }

        TestPluginChain chain(String corefile) {
            var fixture =
                    ClusterDnsFixture.of(
                            fixtureName(),
                            List.of("testns", "podns", "svcns", "unexposedns", "kube-system"));
            KubernetesSource source =
                    json.path("mode").asText().equals("not-synced")
                            ? KubernetesSource.NONE
                            : fixture.source();
            return TestPluginChain.of(
                    corefile, source, KubernetesAnswerConformanceTest::stubUpstream);
        }

        @Override
        public String toString() {
            return "%s %s %s %s"
                    .formatted(
                            json.path("id").asText(),
                            json.path("mode").asText(),
                            json.path("qname").asText(),
                            json.path("qtype").asText());
        }
    }
}
