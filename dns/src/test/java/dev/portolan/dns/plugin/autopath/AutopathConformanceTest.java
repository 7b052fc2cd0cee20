package dev.portolan.dns.plugin.autopath;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.Chain;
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
    private static final Set<DomainName> THERE =
            Set.of(DomainName.parse("b.com."), DomainName.parse("a.example.com."));

    @TempDir Path folder;
    private final List<DomainName> tried = new ArrayList<>();

    static Stream<Case> answers() {
        return cases(json -> json.path("fixture").asText().equals("autopath"));
    }

    static Stream<Case> names() {
        return cases(json ->
                json.path("kind").asText().equals("autopath") && json.path("fields").has("b"));
    }

    private static Stream<Case> cases(java.util.function.Predicate<JsonNode> which) {
        return Cases.present()
                ? Cases.select("dns-cases.json", which).stream().map(Case::new)
                : Stream.empty();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("answers")
    void answersWithTheFirstNameThatExists(Case given) throws IOException {
        Query query =
                Query.of(
                        DomainName.parse(given.json().path("qname").asText()),
                        Type.value(given.json().path("qtype").asText()));

        Reply reply = chain("example.org example.com com").ask(query);

        ExpectedAnswer.of(given.json()).check(query, reply);
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("names")
    void completesNamesBelowTheFirstZone(Case given) throws IOException {
        DomainName name = DomainName.parse(given.json().path("qname").asText());

        chain("default.svc.cluster.local").ask(Query.of(name, RecordType.A));

        assertThat(tried.size() > 1).isEqualTo(given.json().at("/fields/b").asBoolean());
        PASSED.incrementAndGet();
    }

    @Test
    void givesTheFirstReplyWhenNothingIsFound() throws IOException {
        DomainName name = DomainName.parse("nowhere.example.org.");

        Reply reply = chain("example.org example.com").ask(Query.of(name, RecordType.A));

        assertThat(reply.code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(reply.answers()).isEmpty();
        assertThat(tried)
                .containsExactly(
                        name,
                        DomainName.parse("nowhere.example.com."),
                        DomainName.parse("nowhere."));
    }

    /**
 * Without this check, a client could reach a blocked name through the search path (case dns-00952).
 */
    @Test
    void namesThatAreTriedAreHeldAgainstAcl() throws IOException {
        Path resolvConf = resolvConf("public.example com");
        Chain chain =
                Chain.of(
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

        Reply reply = chain.ask(Query.of(DomainName.parse("b.public.example."), RecordType.A));

        assertThat(reply.code()).isEqualTo(ResponseCode.REFUSED);
        assertThat(tried).doesNotContain(DomainName.parse("b.com."));
    }

    private Chain chain(String search) throws IOException {
        return Chain.of(
                ". {\nautopath " + resolvConf(search) + "\n}", KubernetesSource.NONE, this::answer);
    }

    private Path resolvConf(String search) throws IOException {
        return Files.writeString(folder.resolve("resolv.conf"), "search " + search);
    }

    private Reply answer(Request request) {
        DomainName name = request.query().name();
        tried.add(name);
        return THERE.contains(name)
                ? Reply.answer(
                        "test",
                        List.of(ResourceRecord.address(name, 3600, new byte[] {127, 0, 0, 53})),
                        List.of())
                : Reply.failure(ResponseCode.NXDOMAIN, "test", "");
    }

    @AfterAll
    static void report() {
        Cases.report("dns-autopath", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("qname").asText();
        }
    }
}
