package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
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
 * Checks cacheability, TTLs and stale serving against the test tables of CoreDNS's {@code cache}
 * plugin.
 */
class CacheConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("cache-excluded.txt");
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
     * The table rows whose response must not be cached, with the reason. The extracted cases lack
     * this information.
     */
    private static final Map<Integer, String> UNCACHED_ROWS =
            Map.of(
                    2, "truncated",
                    7, "an expired signature",
                    10, "disabled for denials",
                    11, "disabled for answers",
                    15, "CNAME chain without the queried type",
                    25, "conflicting CNAMEs");

    static Stream<Case> messageCases() {
        return select("cache-message");
    }

    static Stream<Case> expiryCases() {
        return select("cache");
    }

    private static Stream<Case> select(String caseKind) {
        return ConformanceCases.select("dns", node -> node.path("kind").asText().equals(caseKind))
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("messageCases")
    void cachesSameResponsesAsCoreDns(Case testCase) {
        JsonNode json = testCase.json();
        var cache = new CachePluginFixture(TABLE_SETTINGS, TABLE_TIME, query -> message(json));
        Query query = query(json);
        boolean isKeyCase = testCase.source().contains(".query@");
        cache.resolve(isKeyCase ? Query.of(query.name(), RecordType.A) : query);

        Reply second = cache.resolve(query);

        boolean cached =
                isKeyCase
                        ? query.equals(Query.of(query.name(), RecordType.A))
                        : testCase.isCached();
        assertThat(cache.upstreamQueries()).isEqualTo(cached ? 1 : 2);
        if (cached) {
            assertThat(second.source()).isEqualTo("cache");
        }
        if (testCase.source().contains(".out@")) {
            ExpectedAnswer.of(json).check(query, second);
        }
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("expiryCases")
    void expiresEntriesLikeCoreDns(Case testCase) {
        JsonNode fields = testCase.json().path("fields");
        switch (ConformanceCases.table(testCase.json()).replaceFirst("^Test", "")) {
            case "ServeFromStaleCache" -> checkServeStale(fields);
            case "ServeFromStaleCacheResponseTTL" -> checkStaleTtl(fields);
            case "ServeFromStaleCacheFetchVerify" -> checkVerifyMode(fields);
            case "ComputeTTL" -> checkTtlClamping(fields);
            case "CacheKeepTTL" -> checkKeepTtl(fields);
            default -> throw new AssertionError("unknown test table: " + testCase.source());
        }
        PASSED.incrementAndGet();
    }

    private static void checkServeStale(JsonNode fields) {
        var cache = primedCache("serve_stale 1h", ResponseCode.NOERROR, 60);
        cache.advance(Duration.ofMinutes(fields.path("futureMinutes").asInt()));

        int code = cache.resolve(fields.path("name").asText()).code();

        boolean fromCache = fields.path("expectedResult").asInt() == 0;
        assertThat(code).isEqualTo(fromCache ? ResponseCode.NOERROR : ResponseCode.SERVFAIL);
    }

    private static void checkStaleTtl(JsonNode fields) {
        int code =
                fields.path("primeRcode").asText().endsWith("NameError")
                        ? ResponseCode.NXDOMAIN
                        : ResponseCode.NOERROR;
        var cache = primedCache(fields.path("config").asText(), code, 60);
        cache.advance(parseGoDuration(fields.path("advance").asText()));

        Reply reply = cache.resolve("cached.org.");

        assertThat(reply.code()).isEqualTo(code);
        assertThat(reply.allRecords())
                .extracting(ResourceRecord::ttl)
                .containsExactly(fields.path("expectedTTL").asLong());
    }

    private static void checkVerifyMode(JsonNode fields) {
        var cache = primedCache("serve_stale 1h verify", ResponseCode.NOERROR, 120);
        cache.advance(Duration.ofMinutes(fields.path("futureMinutes").asInt()));
        long ttl = fields.path("upstreamTtl").asLong();
        cache.answerWith(
                switch (parseGoRcode(fields.path("upstreamRCode").asText())) {
                    case ResponseCode.NOERROR -> CachePluginFixture.address(ttl);
                    case ResponseCode.NXDOMAIN ->
                            CachePluginFixture.negative(ResponseCode.NXDOMAIN, ttl);
                    default -> CachePluginFixture.servfail();
                });

        Reply reply = cache.resolve(fields.path("name").asText());

        assertThat(reply.code()).isEqualTo(parseGoRcode(fields.path("expectedRCode").asText()));
        assertThat(reply.allRecords())
                .extracting(ResourceRecord::ttl)
                .containsOnly(fields.path("expectedTtl").asLong());
    }

    private static void checkTtlClamping(JsonNode fields) {
        var retention =
                new CacheSettings.Retention(
                        1024,
                        parseGoDuration(fields.path("maxTTL").asText()).toSeconds(),
                        parseGoDuration(fields.path("minTTL").asText()).toSeconds(),
                        List.of());

        assertThat(retention.clampTtl(parseGoDuration(fields.path("msgTTL").asText()).toSeconds()))
                .isEqualTo(parseGoDuration(fields.path("expectedTTL").asText()).toSeconds());
    }

    private static void checkKeepTtl(JsonNode fields) {
        var cache = new CachePluginFixture("keepttl", TABLE_TIME, CachePluginFixture.address(60));
        cache.resolve("cached.org.");
        cache.advance(Duration.ofSeconds(fields.path("futureSeconds").asInt()));

        assertThat(cache.resolve(fields.path("name").asText()).answers())
                .extracting(ResourceRecord::ttl)
                .containsExactly(60L);
    }

    /** Returns a cache that holds one entry and whose upstream now answers SERVFAIL. */
    private static CachePluginFixture primedCache(String settings, int code, long ttl) {
        Function<Query, Reply> first =
                code == ResponseCode.NOERROR
                        ? CachePluginFixture.address(ttl)
                        : CachePluginFixture.negative(code, ttl);
        var cache = new CachePluginFixture(settings, TABLE_TIME, first);
        cache.resolve("cached.org.");
        cache.answerWith(CachePluginFixture.servfail());
        return cache;
    }

    /** Parses a Go expression such as {@code $2 * time.Minute}. */
    private static Duration parseGoDuration(String text) {
        String[] parts = text.replace("$", "").split(" \\* ");
        return Duration.ofSeconds(
                Long.parseLong(parts[0]) * (parts[1].equals("time.Minute") ? 60 : 1));
    }

    private static int parseGoRcode(String name) {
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
        return query.withEdns(edns)
                .withFlag(HeaderFlags.CHECKING_DISABLED, flags.path("cd").asBoolean());
    }

    private static Reply message(JsonNode json) {
        JsonNode flags = json.path("flags");
        return Reply.empty(Rcode.value(json.path("rcode").asText()), 0, "test", "")
                .withFlag(HeaderFlags.AUTHORITATIVE, flags.path("aa").asBoolean())
                .withFlag(HeaderFlags.RECURSION_AVAILABLE, flags.path("ra").asBoolean())
                .withFlag(HeaderFlags.TRUNCATED, flags.path("tc").asBoolean())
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
        ConformanceCases.report("dns-cache", PASSED.get(), EXCLUDED.size());
    }

    record Case(JsonNode json) {
        String source() {
            return json.path("source").asText();
        }

        boolean isCached() {
            if (json.has("cached")) {
                return json.get("cached").asBoolean();
            }
            Matcher row = Pattern.compile("cacheTestCases#(\\d+)").matcher(source());
            return !row.find() || !UNCACHED_ROWS.containsKey(Integer.parseInt(row.group(1)));
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + source().replaceFirst(".*:", "");
        }
    }
}
