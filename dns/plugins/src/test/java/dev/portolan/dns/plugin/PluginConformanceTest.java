package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.CoreDnsTestMessage;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs CoreDNS's table-driven tests for the plugins that do not depend on other plugins. */
class PluginConformanceTest {
    private static final Set<String> KINDS =
            Set.of(
                    "acl",
                    "any",
                    "dns64",
                    "local",
                    "loadbalance",
                    "metrics",
                    "served",
                    "truncate",
                    "whoami");
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("plugins-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Reply EMPTY_REPLY = Reply.empty(0, 0, "next", "");

    @TempDir Path directory;

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "dns",
                        node ->
                                KINDS.contains(node.path("kind").asText())
                                        || node.path("fixture").asText().startsWith("hosts."))
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void matchesCoreDnsTestTable(Case testCase) throws Exception {
        JsonNode row = testCase.json().path("fields");
        switch (testCase.json().path("kind").asText()) {
            case "acl" -> checkAcl(testCase.json(), row);
            case "any" -> checkAny(row);
            case "dns64" -> checkDns64(row);
            case "loadbalance" -> checkLoadbalance(row);
            case "local" -> checkLocal(testCase.json(), row);
            case "metrics" -> checkMetrics(testCase.json(), row);
            case "whoami" -> checkWhoami(row);
            case "served" -> checkWholeChain(testCase.json());
            case "query" -> checkHosts(testCase.json());
            default -> throw new AssertionError("unsupported kind of case: " + testCase);
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("plugins", PASSED.get(), EXCLUDED.size());
    }

    private static void checkAcl(JsonNode json, JsonNode row) {
        String keys =
                row.path("zones").isEmpty() ? "." : String.join(" ", texts(row.path("zones")));
        PluginUnderTest acl =
                PluginUnderTest.of(keys, row.path("config").asText(), RandomGenerator.getDefault());
        JsonNode args = row.path("args");
        Reply reply =
                acl.query(
                        DnsTestRequests.from(
                                InetAddress.ofLiteral(args.path("sourceIP").asText()),
                                Query.of(
                                        DomainName.parse(args.path("domain").asText()),
                                        CoreDnsTestMessage.type(args.path("qtype"))),
                                Request.InternalResolver.REFUSE_ALL),
                        request -> EMPTY_REPLY);
        boolean expectsNoResponse = row.path("expectNoResponse").asBoolean();
        assertThat(reply.audience() == Reply.Audience.NONE).isEqualTo(expectsNoResponse);
        if (!expectsNoResponse) {
            assertThat(org.xbill.DNS.Rcode.string(reply.code()))
                    .isEqualTo(json.path("rcode").asText());
            assertThat(reply.options())
                    .isEqualTo(
                            switch (row.path("wantExtendedErrorCode").asText()) {
                                case "dns.ExtendedErrorCodeBlocked" ->
                                        List.of(EdnsOption.extendedError(15, ""));
                                case "dns.ExtendedErrorCodeFiltered" ->
                                        List.of(EdnsOption.extendedError(17, ""));
                                default -> List.of();
                            });
        }
    }

    private static void checkAny(JsonNode row) {
        Query query =
                Query.of(
                        DomainName.parse("example.org."),
                        CoreDnsTestMessage.type(row.path("qtype")));
        assertThat(PluginUnderTest.of("any").query(query, request -> EMPTY_REPLY))
                .isSameAs(EMPTY_REPLY);
    }

    /**
     * Handles three tables: the queries that dns64 intercepts, the responses that it translates,
     * and the translation result.
     */
    private static void checkDns64(JsonNode row) {
        List<Query> lookups = new ArrayList<>();
        Request.InternalResolver resolver =
                (query, connectionInfo, depth) -> {
                    lookups.add(query);
                    return CoreDnsTestMessage.reply(row.path("aResp"));
                };
        String options =
                (row.path("allowIpv4").asBoolean() ? "allow_ipv4\n" : "")
                        + (row.path("translateAll").asBoolean() ? "translate_all\n" : "");
        PluginUnderTest dns64 =
                PluginUnderTest.of(options.isEmpty() ? "dns64" : "dns64 {\n" + options + "}");
        InetAddress client = InetAddress.ofLiteral(row.path("remoteIP").asText("::1"));
        if (row.has("want")) {
            Query query =
                    query(
                            "example.com",
                            CoreDnsTestMessage.type(row.path("msg").path("args").path(1)));
            dns64.query(DnsTestRequests.from(client, query, resolver), next -> EMPTY_REPLY);
            assertThat(!lookups.isEmpty()).isEqualTo(row.path("want").asBoolean());
        } else if (row.has("expected")) {
            Query query = query("example.com", RecordType.AAAA);
            Reply reply = CoreDnsTestMessage.reply(row.path("resp"));
            dns64.query(DnsTestRequests.from(client, query, resolver), next -> reply);
            assertThat(!lookups.isEmpty()).isEqualTo(row.path("expected").asBoolean());
        } else {
            JsonNode question = row.path("req").path("Question").path(0);
            Query query =
                    query(
                            question.path("Name").asText(),
                            CoreDnsTestMessage.type(question.path("Qtype")));
            Reply first = CoreDnsTestMessage.reply(row.path("initResp"));
            Reply reply = dns64.query(DnsTestRequests.from(client, query, resolver), next -> first);
            CoreDnsTestMessage.expected(row.path("resp")).check(query, reply);
            assertThat(reply.truncated())
                    .isEqualTo(row.path("resp").path("MsgHdr").path("Truncated").asBoolean());
        }
    }

    private void checkLoadbalance(JsonNode row) throws IOException {
        List<String> lines = new ArrayList<>();
        row.path("domains")
                .properties()
                .forEach(domain -> {
                    lines.add(domain.getKey());
                    domain.getValue()
                            .forEach(item ->
                                    lines.add(
                                            item.path("address").path("args").path(0).asText()
                                                    + " "
                                                    + item.path("value").path("args").path(0)));
                });
        Path file = Files.write(directory.resolve("weights"), lines);
        Reply unordered =
                EMPTY_REPLY.withSections(
                        CoreDnsTestMessage.records(row.path("answer")),
                        List.of(),
                        CoreDnsTestMessage.records(row.path("extra")));
        for (JsonNode query : row.path("queries")) {
            var random =
                    new FixedRandom(row.path("sumWeights").asInt(), query.path("randv").asInt());
            PluginUnderTest plugin =
                    PluginUnderTest.of(
                            ".", "loadbalance weighted " + file + " {\nreload 0s\n}", random);
            plugin.context().tasks().forEach(task -> assertThat(task.get()).isNotNull());

            Reply reply = plugin.query(query("endpoint", RecordType.A), request -> unordered);

            assertOrder(reply.answers(), row, "Answer", query.path("topIP").asText());
            assertOrder(reply.additional(), row, "Extra", query.path("topIP").asText());
        }
    }

    private static void assertOrder(
            List<ResourceRecord> records, JsonNode row, String section, String first) {
        int aliases = row.path("cname" + section).asInt();
        int addresses = row.path("address" + section).asInt();
        assertThat(records.subList(0, aliases))
                .allMatch(record -> record.type() == RecordType.CNAME);
        assertThat(records.subList(aliases, aliases + addresses))
                .allMatch(record -> record.type() != RecordType.MX);
        assertThat(IpLiteral.format(records.get(aliases).dataCopy())).isEqualTo(first);
        assertThat(records).hasSize(aliases + addresses + row.path("mx" + section).asInt());
    }

    /**
     * A generator that returns a fixed number, and asserts that the bound is the sum of the
     * weights.
     */
    private record FixedRandom(int sum, int number) implements RandomGenerator {
        @Override
        public long nextLong() {
            throw new AssertionError("expected only calls to nextInt(bound)");
        }

        @Override
        public int nextInt(int bound) {
            assertThat(bound).isEqualTo(sum);
            return number;
        }
    }

    /** Compares only the owner names of SOA records, as CoreDNS's test does. */
    private static void checkLocal(JsonNode json, JsonNode row) {
        Query query = query(json.path("qname").asText(), Type.value(json.path("qtype").asText()));
        Reply reply = PluginUnderTest.of("local").query(query, request -> EMPTY_REPLY);

        assertThat(org.xbill.DNS.Rcode.string(reply.code())).isEqualTo(json.path("rcode").asText());
        assertThat(reply.answers().stream().map(PluginConformanceTest::withoutTtl).toList())
                .isEqualTo(
                        row.path("answer").isNull()
                                ? List.of()
                                : List.of(
                                        withoutTtl(CoreDnsTestMessage.record(row.path("answer")))));
        assertThat(reply.authority().stream().map(record -> record.owner().toString()).toList())
                .isEqualTo(
                        row.path("ns").isNull()
                                ? List.of()
                                : List.of(
                                        CoreDnsTestMessage.record(row.path("ns"))
                                                .owner()
                                                .toString()));
    }

    private static String withoutTtl(ResourceRecord record) {
        return record.withTtl(0).toString();
    }

    /** Replays the earlier rows too, because CoreDNS's test sends all rows to one server. */
    private static void checkMetrics(JsonNode json, JsonNode row) {
        PluginUnderTest prometheus = PluginUnderTest.of("prometheus");
        Request request = DnsTestRequests.of(query(row.path("qname").asText(), RecordType.A));
        int rowIndex =
                Integer.parseInt(json.path("source").asText().replaceFirst(".*#(\\d+)@.*", "$1"));
        for (int i = 0; i <= rowIndex; i++) {
            prometheus.plugin().observe(new DnsExchange(request, EMPTY_REPLY, 30, 60, 1000));
        }

        String line = "(?s).*\\n" + row.path("metric").asText() + "\\{[^\\n]*} ";
        assertThat(prometheus.registry().scrape())
                .matches(line + row.path("expectedValue").asText() + "(\\.0)?\\n.*");
    }

    private static void checkWhoami(JsonNode row) {
        Query query = query(row.path("qname").asText(), CoreDnsTestMessage.type(row.path("qtype")));
        Reply reply = PluginUnderTest.of("whoami").query(query, request -> EMPTY_REPLY);

        assertThat(reply.code()).isEqualTo(CoreDnsTestMessage.code(row.path("expectedCode")));
        assertThat(reply.additional().stream().map(record -> record.owner().toString()).toList())
                .isEqualTo(texts(row.path("expectedReply")));
    }

    private void checkHosts(JsonNode json) throws IOException {
        JsonNode fixture = ConformanceData.dnsFixture(json.path("fixture").asText());
        Path file =
                Files.writeString(directory.resolve("hosts"), fixture.path("hosts_text").asText());
        PluginUnderTest hosts =
                PluginUnderTest.of(
                        "hosts "
                                + file
                                + " "
                                + String.join(" ", texts(fixture.path("zones")))
                                + " {\nreload 0\n"
                                + (fixture.path("fallthrough").asBoolean() ? "fallthrough\n" : "")
                                + "}");
        hosts.context().tasks().forEach(task -> assertThat(task.get()).isNotNull());
        Query query = query(json.path("qname").asText(), Type.value(json.path("qtype").asText()));

        ExpectedAnswer.of(json).check(query, hosts.query(query, request -> EMPTY_REPLY));
    }

    private static Query query(String name, int type) {
        return Query.of(DomainName.parse(name), type);
    }

    private static List<String> texts(JsonNode array) {
        return java.util.stream.StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .collect(Collectors.toList());
    }

    /**
     * Serves the case's directives and compares the response with the one recorded from CoreDNS.
     */
    private void checkWholeChain(JsonNode json) throws Exception {
        JsonNode fixture = ConformanceData.dnsFixture(json.path("fixture").asText());
        Path zone =
                Files.writeString(directory.resolve("zone"), fixture.path("zone_text").asText());
        String directives = json.path("directives").asText().replace("FIXTURE", zone.toString());
        Query query = query(json.path("qname").asText(), Type.value(json.path("qtype").asText()));
        try (var chain = TestPluginChain.of(". {\n" + directives + "\n}", Optional::empty)) {
            ExpectedAnswer.of(json).check(query, chain.query(query));
        }
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText()
                    + " "
                    + json.path("kind").asText()
                    + " "
                    + json.path("name").asText();
        }
    }
}
