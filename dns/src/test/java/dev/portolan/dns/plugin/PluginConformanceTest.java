package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.conformance.GoMessage;
import dev.portolan.dns.fixture.OnePlugin;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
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
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs CoreDNS's table-driven tests for the plugins that do not depend on other plugins.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class PluginConformanceTest {
    private static final Set<String> KINDS =
            Set.of("acl", "any", "dns64", "local", "loadbalance", "metrics", "truncate", "whoami");
    private static final Map<String, String> EXCLUDED = Cases.exclusions("plugins-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Reply NOTHING = Reply.bare(0, 0, "next", "");

    @TempDir Path folder;

    static Stream<Case> cases() {
        return Cases.select(
                        "dns-cases.json",
                        node ->
                                KINDS.contains(node.path("kind").asText())
                                        || node.path("fixture").asText().startsWith("hosts."))
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void doesWhatTheTableSays(Case given) throws IOException {
        JsonNode row = given.json().path("fields");
        switch (given.json().path("kind").asText()) {
            case "acl" -> acl(given.json(), row);
            case "any" -> any(row);
            case "dns64" -> dns64(row);
            case "loadbalance" -> loadbalance(row);
            case "local" -> local(given.json(), row);
            case "metrics" -> metrics(given.json(), row);
            case "whoami" -> whoami(row);
            case "query" -> hosts(given.json());
            default -> throw new AssertionError("unsupported kind of case: " + given);
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("plugins", PASSED.get(), EXCLUDED.size());
    }

    private static void acl(JsonNode json, JsonNode row) {
        String keys =
                row.path("zones").isEmpty() ? "." : String.join(" ", texts(row.path("zones")));
        OnePlugin acl =
                OnePlugin.of(keys, row.path("config").asText(), RandomGenerator.getDefault());
        JsonNode asked = row.path("args");
        Reply reply =
                acl.ask(
                        Requests.from(
                                InetAddress.ofLiteral(asked.path("sourceIP").asText()),
                                Query.of(
                                        DomainName.parse(asked.path("domain").asText()),
                                        GoMessage.type(asked.path("qtype"))),
                                Request.Whole.NOTHING),
                        request -> NOTHING);
        boolean silent = row.path("expectNoResponse").asBoolean();
        assertThat(reply.delivery() == Reply.Delivery.NOBODY).isEqualTo(silent);
        if (!silent) {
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

    private static void any(JsonNode row) {
        Query query = Query.of(DomainName.parse("example.org."), GoMessage.type(row.path("qtype")));
        assertThat(OnePlugin.of("any").ask(query, request -> NOTHING)).isSameAs(NOTHING);
    }

    /**
 * Handles three tables: the queries that dns64 intercepts, the responses that it translates, and the translation result.
 */
    private static void dns64(JsonNode row) {
        List<Query> asked = new ArrayList<>();
        Request.Whole whole =
                (query, arrival, depth) -> {
                    asked.add(query);
                    return GoMessage.reply(row.path("aResp"));
                };
        String options =
                (row.path("allowIpv4").asBoolean() ? "allow_ipv4\n" : "")
                        + (row.path("translateAll").asBoolean() ? "translate_all\n" : "");
        OnePlugin dns64 = OnePlugin.of(options.isEmpty() ? "dns64" : "dns64 {\n" + options + "}");
        InetAddress client = InetAddress.ofLiteral(row.path("remoteIP").asText("::1"));
        if (row.has("want")) {
            Query query =
                    query("example.com", GoMessage.type(row.path("msg").path("args").path(1)));
            dns64.ask(Requests.from(client, query, whole), next -> NOTHING);
            assertThat(!asked.isEmpty()).isEqualTo(row.path("want").asBoolean());
        } else if (row.has("expected")) {
            Query query = query("example.com", RecordType.AAAA);
            Reply reply = GoMessage.reply(row.path("resp"));
            dns64.ask(Requests.from(client, query, whole), next -> reply);
            assertThat(!asked.isEmpty()).isEqualTo(row.path("expected").asBoolean());
        } else {
            JsonNode question = row.path("req").path("Question").path(0);
            Query query =
                    query(question.path("Name").asText(), GoMessage.type(question.path("Qtype")));
            Reply first = GoMessage.reply(row.path("initResp"));
            Reply reply = dns64.ask(Requests.from(client, query, whole), next -> first);
            GoMessage.expected(row.path("resp")).check(query, reply);
            assertThat(reply.truncated())
                    .isEqualTo(row.path("resp").path("MsgHdr").path("Truncated").asBoolean());
        }
    }

    private void loadbalance(JsonNode row) throws IOException {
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
        Path file = Files.write(folder.resolve("weights"), lines);
        Reply unordered =
                NOTHING.withSections(
                        GoMessage.records(row.path("answer")),
                        List.of(),
                        GoMessage.records(row.path("extra")));
        for (JsonNode query : row.path("queries")) {
            var drawn = new Drawn(row.path("sumWeights").asInt(), query.path("randv").asInt());
            OnePlugin plugin =
                    OnePlugin.of(".", "loadbalance weighted " + file + " {\nreload 0s\n}", drawn);
            plugin.parts().tasks().forEach(task -> assertThat(task.get()).isNotNull());

            Reply reply = plugin.ask(query("endpoint", RecordType.A), request -> unordered);

            check(reply.answers(), row, "Answer", query.path("topIP").asText());
            check(reply.additional(), row, "Extra", query.path("topIP").asText());
        }
    }

    private static void check(
            List<ResourceRecord> records, JsonNode row, String section, String first) {
        int aliases = row.path("cname" + section).asInt();
        int addresses = row.path("address" + section).asInt();
        assertThat(records.subList(0, aliases))
                .allMatch(record -> record.type() == RecordType.CNAME);
        assertThat(records.subList(aliases, aliases + addresses))
                .allMatch(record -> record.type() != RecordType.MX);
        assertThat(IpLiteral.text(records.get(aliases).dataCopy())).isEqualTo(first);
        assertThat(records).hasSize(aliases + addresses + row.path("mx" + section).asInt());
    }

    /**
 * A generator that returns a fixed number, and asserts that the bound is the sum of the weights.
 */
    private record Drawn(int sum, int number) implements RandomGenerator {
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

    /**
 * Compares only the owner names of SOA records, as CoreDNS's test does.
 */
    private static void local(JsonNode json, JsonNode row) {
        Query query = query(json.path("qname").asText(), Type.value(json.path("qtype").asText()));
        Reply reply = OnePlugin.of("local").ask(query, request -> NOTHING);

        assertThat(org.xbill.DNS.Rcode.string(reply.code())).isEqualTo(json.path("rcode").asText());
        assertThat(reply.answers().stream().map(PluginConformanceTest::withoutTtl).toList())
                .isEqualTo(
                        row.path("answer").isNull()
                                ? List.of()
                                : List.of(withoutTtl(GoMessage.record(row.path("answer")))));
        assertThat(reply.authority().stream().map(record -> record.owner().toString()).toList())
                .isEqualTo(
                        row.path("ns").isNull()
                                ? List.of()
                                : List.of(GoMessage.record(row.path("ns")).owner().toString()));
    }

    private static String withoutTtl(ResourceRecord record) {
        return record.withTtl(0).toString();
    }

    /**
 * Replays the earlier rows too, because CoreDNS's test sends all rows to one server.
 */
    private static void metrics(JsonNode json, JsonNode row) {
        OnePlugin prometheus = OnePlugin.of("prometheus");
        Request request = Requests.of(query(row.path("qname").asText(), RecordType.A));
        int before =
                Integer.parseInt(json.path("source").asText().replaceFirst(".*#(\\d+)@.*", "$1"));
        for (int i = 0; i <= before; i++) {
            prometheus.plugin().observe(new Exchange(request, NOTHING, 30, 60, 1000));
        }

        String line = "(?s).*\\n" + row.path("metric").asText() + "\\{[^\\n]*} ";
        assertThat(prometheus.registry().scrape())
                .matches(line + row.path("expectedValue").asText() + "(\\.0)?\\n.*");
    }

    private static void whoami(JsonNode row) {
        Query query = query(row.path("qname").asText(), GoMessage.type(row.path("qtype")));
        Reply reply = OnePlugin.of("whoami").ask(query, request -> NOTHING);

        assertThat(reply.code()).isEqualTo(GoMessage.code(row.path("expectedCode")));
        assertThat(reply.additional().stream().map(record -> record.owner().toString()).toList())
                .isEqualTo(texts(row.path("expectedReply")));
    }

    private void hosts(JsonNode json) throws IOException {
        JsonNode fixture =
                Cases.read("dns-fixtures.json")
                        .path("fixtures")
                        .path(json.path("fixture").asText())
                        .path("data");
        Path file = Files.writeString(folder.resolve("hosts"), fixture.path("hosts_text").asText());
        OnePlugin hosts =
                OnePlugin.of(
                        "hosts "
                                + file
                                + " "
                                + String.join(" ", texts(fixture.path("zones")))
                                + " {\nreload 0\n"
                                + (fixture.path("fallthrough").asBoolean() ? "fallthrough\n" : "")
                                + "}");
        hosts.parts().tasks().forEach(task -> assertThat(task.get()).isNotNull());
        Query query = query(json.path("qname").asText(), Type.value(json.path("qtype").asText()));

        ExpectedAnswer.of(json).check(query, hosts.ask(query, request -> NOTHING));
    }

    private static Query query(String name, int type) {
        return Query.of(DomainName.parse(name), type);
    }

    private static List<String> texts(JsonNode array) {
        return java.util.stream.StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .collect(Collectors.toList());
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
