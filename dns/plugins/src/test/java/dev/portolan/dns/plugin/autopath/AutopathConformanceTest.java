package dev.portolan.dns.plugin.autopath;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks against CoreDNS's test tables which queries trigger a search and which response results.
 */
class AutopathConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Set<DomainName> EXISTING_NAMES =
            Set.of(DomainName.parse("b.com."), DomainName.parse("a.example.com."));

    @TempDir Path directory;
    private final List<DomainName> queriedNames = new ArrayList<>();

    static Stream<Case> answerCases() {
        return cases(json -> json.path("fixture").asText().equals("autopath"));
    }

    static Stream<Case> triggerCases() {
        return cases(json ->
                json.path("kind").asText().equals("autopath") && json.path("fields").has("b"));
    }

    private static Stream<Case> cases(java.util.function.Predicate<JsonNode> filter) {
        return ConformanceCases.select("dns", filter).stream().map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("answerCases")
    void answersWithTheFirstNameThatExists(Case testCase) throws IOException {
        Query query =
                Query.of(
                        DomainName.parse(testCase.json().path("qname").asText()),
                        Type.value(testCase.json().path("qtype").asText()));

        Reply reply = chain("example.org example.com com").query(query);

        ExpectedAnswer.of(testCase.json()).check(query, reply);
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("triggerCases")
    void searchesOnlyForNamesInFirstSearchDomain(Case testCase) throws IOException {
        DomainName name = DomainName.parse(testCase.json().path("qname").asText());

        chain("default.svc.cluster.local").query(Query.of(name, RecordType.A));

        assertThat(queriedNames.size() > 1).isEqualTo(testCase.json().at("/fields/b").asBoolean());
        PASSED.incrementAndGet();
    }

    @Test
    void returnsOriginalResponseWhenSearchFails() throws IOException {
        DomainName name = DomainName.parse("nowhere.example.org.");

        Reply reply = chain("example.org example.com").query(Query.of(name, RecordType.A));

        assertThat(reply.code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(reply.answers()).isEmpty();
        assertThat(queriedNames)
                .containsExactly(
                        name,
                        DomainName.parse("nowhere.example.com."),
                        DomainName.parse("nowhere."));
    }

    /**
     * Without this check, a client could reach a blocked name through the search path (case
     * dns-00952).
     */
    @Test
    void aclAppliesToExpandedNames() throws IOException {
        Path resolvConf = writeResolvConf("public.example com");
        TestPluginChain chain =
                TestPluginChain.of(
                        """
                        . {
                            autopath %s
                            acl com {
                                block
                            }
                        }
                        """
                                .formatted(resolvConf),
                        KubernetesSource.NONE,
                        this::answer);

        Reply reply = chain.query(Query.of(DomainName.parse("b.public.example."), RecordType.A));

        assertThat(reply.code()).isEqualTo(ResponseCode.REFUSED);
        assertThat(queriedNames).doesNotContain(DomainName.parse("b.com."));
    }

    private TestPluginChain chain(String searchDomains) throws IOException {
        return TestPluginChain.of(
                ". {\nautopath " + writeResolvConf(searchDomains) + "\n}",
                KubernetesSource.NONE,
                this::answer);
    }

    private Path writeResolvConf(String searchDomains) throws IOException {
        return Files.writeString(directory.resolve("resolv.conf"), "search " + searchDomains);
    }

    private Reply answer(Request request) {
        DomainName name = request.query().name();
        queriedNames.add(name);
        return EXISTING_NAMES.contains(name)
                ? Reply.answer(
                        "test",
                        List.of(ResourceRecord.address(name, 3600, new byte[] {127, 0, 0, 53})),
                        List.of())
                : Reply.failure(ResponseCode.NXDOMAIN, "test", "");
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-autopath", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("qname").asText();
        }
    }
}
