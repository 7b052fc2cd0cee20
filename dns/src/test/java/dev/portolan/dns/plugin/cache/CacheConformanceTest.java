package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks cacheability, TTLs and stale serving against the test tables of CoreDNS's {@code cache} plugin.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class CacheConformanceTest {
    private static final Map<String, String> EXCLUDED = Cases.exclusions("cache-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Instant TABLE_TIME = Instant.parse("2017-04-21T09:51:21Z");
    private static final String TABLE_SETTINGS =
            """
            success 9984 3600
            denial 9984 3600
            disable success pos-disabled.example.org
            disable denial neg-disabled.example.org
            """;

    /**
 * The table rows whose response must not be cached, with the reason. The extracted cases lack this information.
 */
    private static final Map<Integer, String> NOT_KEPT =
            Map.of(
                    2, "truncated",
                    7, "an expired signature",
                    10, "disabled for denials",
                    11, "disabled for answers",
                    15, "CNAME chain without the queried type",
                    25, "conflicting CNAMEs");

    static Stream<Case> messages() {
        return select("cache-message");
    }

    static Stream<Case> times() {
        return select("cache");
    }

    private static Stream<Case> select(String kind) {
        return Cases.select("dns-cases.json", node -> node.path("kind").asText().equals(kind))
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("messages")
    void keepsWhatCoreDnsKeeps(Case given) {
        JsonNode json = given.json();
        var cache = new ConfiguredCache(TABLE_SETTINGS, TABLE_TIME, query -> message(json));
        Query query = query(json);
        boolean otherQuestion = given.source().contains(".query@");
        cache.ask(otherQuestion ? Query.of(query.name(), RecordType.A) : query);

        Reply second = cache.ask(query);

        boolean kept =
                otherQuestion ? query.equals(Query.of(query.name(), RecordType.A)) : given.isKept();
        assertThat(cache.asked()).isEqualTo(kept ? 1 : 2);
        if (kept) {
            assertThat(second.source()).isEqualTo("cache");
        }
        if (given.source().contains(".out@")) {
            ExpectedAnswer.of(json).check(query, second);
        }
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("times")
    void countsTimeAsCoreDnsDoes(Case given) {
        JsonNode fields = given.json().path("fields");
        Matcher table = Pattern.compile(":Test(\\w+)#").matcher(given.source());
        assertThat(table.find()).isTrue();
        switch (table.group(1)) {
            case "ServeFromStaleCache" -> servesStale(fields);
            case "ServeFromStaleCacheResponseTTL" -> servesStaleWithTtl(fields);
            case "ServeFromStaleCacheFetchVerify" -> verifies(fields);
            case "ComputeTTL" -> bounds(fields);
            case "CacheKeepTTL" -> keepsTtl(fields);
            default -> throw new AssertionError("unknown test table: " + given.source());
        }
        PASSED.incrementAndGet();
    }

    private static void servesStale(JsonNode fields) {
        var cache = primed("serve_stale 1h", ResponseCode.NOERROR, 60);
        cache.advance(Duration.ofMinutes(fields.path("futureMinutes").asInt()));

        int code = cache.ask(fields.path("name").asText()).code();

        boolean fromCache = fields.path("expectedResult").asInt() == 0;
        assertThat(code).isEqualTo(fromCache ? ResponseCode.NOERROR : ResponseCode.SERVFAIL);
    }

    private static void servesStaleWithTtl(JsonNode fields) {
        int code =
                fields.path("primeRcode").asText().endsWith("NameError")
                        ? ResponseCode.NXDOMAIN
                        : ResponseCode.NOERROR;
        var cache = primed(fields.path("config").asText(), code, 60);
        cache.advance(duration(fields.path("advance").asText()));

        Reply reply = cache.ask("cached.org.");

        assertThat(reply.code()).isEqualTo(code);
        assertThat(reply.all())
                .extracting(ResourceRecord::ttl)
                .containsExactly(fields.path("expectedTTL").asLong());
    }

    private static void verifies(JsonNode fields) {
        var cache = primed("serve_stale 1h verify", ResponseCode.NOERROR, 120);
        cache.advance(Duration.ofMinutes(fields.path("futureMinutes").asInt()));
        long ttl = fields.path("upstreamTtl").asLong();
        cache.answerWith(
                switch (code(fields.path("upstreamRCode").asText())) {
                    case ResponseCode.NOERROR -> ConfiguredCache.address(ttl);
                    case ResponseCode.NXDOMAIN ->
                            ConfiguredCache.nothing(ResponseCode.NXDOMAIN, ttl);
                    default -> ConfiguredCache.failure();
                });

        Reply reply = cache.ask(fields.path("name").asText());

        assertThat(reply.code()).isEqualTo(code(fields.path("expectedRCode").asText()));
        assertThat(reply.all())
                .extracting(ResourceRecord::ttl)
                .containsOnly(fields.path("expectedTtl").asLong());
    }

    private static void bounds(JsonNode fields) {
        var kind =
                new CacheSettings.Kind(
                        1024,
                        duration(fields.path("maxTTL").asText()).toSeconds(),
                        duration(fields.path("minTTL").asText()).toSeconds(),
                        List.of());

        assertThat(kind.bounded(duration(fields.path("msgTTL").asText()).toSeconds()))
                .isEqualTo(duration(fields.path("expectedTTL").asText()).toSeconds());
    }

    private static void keepsTtl(JsonNode fields) {
        var cache = new ConfiguredCache("keepttl", TABLE_TIME, ConfiguredCache.address(60));
        cache.ask("cached.org.");
        cache.advance(Duration.ofSeconds(fields.path("futureSeconds").asInt()));

        assertThat(cache.ask(fields.path("name").asText()).answers())
                .extracting(ResourceRecord::ttl)
                .containsExactly(60L);
    }

    /**
 * Returns a cache that holds one entry and whose upstream now answers SERVFAIL.
 */
    private static ConfiguredCache primed(String settings, int code, long ttl) {
        Function<Query, Reply> first =
                code == ResponseCode.NOERROR
                        ? ConfiguredCache.address(ttl)
                        : ConfiguredCache.nothing(code, ttl);
        var cache = new ConfiguredCache(settings, TABLE_TIME, first);
        cache.ask("cached.org.");
        cache.answerWith(ConfiguredCache.failure());
        return cache;
    }

    /**
 * Parses a Go expression such as {@code $2 * time.Minute}.
 */
    private static Duration duration(String text) {
        String[] parts = text.replace("$", "").split(" \\* ");
        return Duration.ofSeconds(
                Long.parseLong(parts[0]) * (parts[1].equals("time.Minute") ? 60 : 1));
    }

    private static int code(String name) {
        return switch (name.substring("dns.Rcode".length())) {
            case "Success" -> ResponseCode.NOERROR;
            case "NameError" -> ResponseCode.NXDOMAIN;
            case "ServerFailure" -> ResponseCode.SERVFAIL;
            case "Refused" -> ResponseCode.REFUSED;
            default -> throw new AssertionError(name);
        };
    }

    private static Query query(JsonNode json) {
        Query query =
                Query.of(
                        DomainName.parse(json.path("qname").asText()),
                        Type.value(json.path("qtype").asText()));
        JsonNode flags = json.path("flags");
        Optional<Query.Edns> edns =
                flags.path("do").asBoolean()
                        ? Optional.of(new Query.Edns(4096, 0, true, List.of()))
                        : Optional.empty();
        return query.with(edns).with(Flags.CHECKING_DISABLED, flags.path("cd").asBoolean());
    }

    private static Reply message(JsonNode json) {
        JsonNode flags = json.path("flags");
        return Reply.bare(Rcode.value(json.path("rcode").asText()), 0, "test", "")
                .with(Flags.AUTHORITATIVE, flags.path("aa").asBoolean())
                .with(Flags.RECURSION_AVAILABLE, flags.path("ra").asBoolean())
                .with(Flags.TRUNCATED, flags.path("tc").asBoolean())
                .withSections(
                        records(json.path("answer")),
                        records(json.path("ns")),
                        records(json.path("extra")));
    }

    private static List<ResourceRecord> records(JsonNode lines) {
        List<ResourceRecord> records = new ArrayList<>();
        for (JsonNode line : lines) {
            String[] words = line.asText().split("\\s+", 5);
            try {
                records.add(
                        ResourceRecord.of(
                                Record.fromString(
                                        new Name(words[0]),
                                        Type.value(words[3]),
                                        DClass.IN,
                                        Long.parseLong(words[1]),
                                        words[4],
                                        Name.root)));
            } catch (IOException e) {
                throw new AssertionError("not a record: " + line, e);
            }
        }
        return records;
    }

    @AfterAll
    static void report() {
        Cases.report("dns-cache", PASSED.get(), EXCLUDED.size());
    }

    record Case(JsonNode json) {
        String source() {
            return json.path("source").asText();
        }

        boolean isKept() {
            Matcher row = Pattern.compile("cacheTestCases#(\\d+)").matcher(source());
            return !row.find() || !NOT_KEPT.containsKey(Integer.parseInt(row.group(1)));
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + source().replaceFirst(".*:", "");
        }
    }
}
