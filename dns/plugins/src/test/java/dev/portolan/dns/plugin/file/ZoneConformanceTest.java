package dev.portolan.dns.plugin.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneFile;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks zone file responses against CoreDNS's test tables and against responses recorded from a
 * running CoreDNS.
 */
class ZoneConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("zone-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final Map<ZoneFixture, Zone> ZONES = new HashMap<>();
    private static final Pattern FIRST_OWNER =
            Pattern.compile("(?m)^(?:\\$ORIGIN\\s+)?([a-z]\\S*\\.)\\s");

    /**
     * Captures an RRSIG line up to its signature. The cases abbreviate signatures, so these are not
     * compared.
     */
    private static final Pattern RRSIG_LINE = Pattern.compile("(.* RRSIG (?:\\S+ ){8}).*");

    /** The offset of the signer's name in RRSIG data, in bytes. */
    private static final int SIGNER_NAME_OFFSET = 18;

    /** Matches a record without a TTL, to which CoreDNS's parser assigns 3600. */
    private static final Pattern NO_TTL = Pattern.compile("^(\\S+) IN ");

    /** One fixture was recorded under an origin that differs from the one in its text. */
    private static final Map<String, String> ORIGIN_OVERRIDES =
            Map.of("file.dbSVCBExample", "example.org.");

    /** The fallthrough zone of each row in CoreDNS's table. The next plugin there always fails. */
    private static final List<String> FALLTHROUGH = List.of(".", "a.miek.nl.", "x.miek.nl.");

    private static final Pattern FALLTHROUGH_TABLE = Pattern.compile("fallsWithTestCases#(\\d)");

    static Stream<Case> cases() {
        return ConformanceCases.select("dns", ZoneConformanceTest::isZoneCase).stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersAsCoreDnsDoes(Case testCase) {
        JsonNode json = testCase.json();
        Zone zone = ZONES.computeIfAbsent(testCase.zoneFixture(), ZoneFixture::load);
        Query query = testCase.query();
        Matcher table = FALLTHROUGH_TABLE.matcher(json.path("source").asText());
        boolean fallsThrough = table.find();
        var responder =
                new ZoneResponder(
                        "file",
                        fallsThrough
                                ? List.of(
                                        DomainName.parse(
                                                FALLTHROUGH.get(Integer.parseInt(table.group(1)))))
                                : List.of(),
                        AnswerRules.COREDNS);
        // The recorded server refused names outside the zone. In the test tables, the next plugin
        // answers SERVFAIL.
        Reply outOfZoneResponse =
                Reply.failure(
                        testCase.isRecorded() ? ResponseCode.REFUSED : ResponseCode.SERVFAIL,
                        "",
                        "");
        QueryHandler next = request -> outOfZoneResponse;
        var request =
                DnsTestRequests.from(
                        InetAddress.getLoopbackAddress(),
                        query,
                        (other, connectionInfo, depth) -> outOfZoneResponse);

        Reply reply =
                query.name().isWithin(zone.origin())
                        ? responder.respond(request, Optional.of(zone), next)
                        : next.handle(request);

        if (fallsThrough) {
            assertThat(ResponseCode.name(reply.code())).isEqualTo(json.path("rcode").asText());
        } else {
            ExpectedAnswer.of(withoutSignatures(json)).check(query, normalize(reply, query));
        }
        if (json.has("aa")) {
            assertThat(reply.authoritative()).isEqualTo(json.path("aa").asBoolean());
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-zones", PASSED.get(), EXCLUDED.size());
    }

    private static boolean isZoneCase(JsonNode json) {
        String kind = json.path("kind").asText();
        String fixture = json.path("fixture").asText();
        return kind.equals("oracle-file")
                || (kind.equals("query")
                        && (fixture.startsWith("file.") || fixture.equals("test.miekNL")));
    }

    private static JsonNode withoutSignatures(JsonNode json) {
        ObjectNode copy = json.deepCopy();
        for (String section : List.of("answer", "ns", "extra")) {
            ArrayNode lines = copy.putArray(section);
            for (JsonNode line : json.path(section)) {
                String text = RRSIG_LINE.matcher(line.asText()).replaceFirst("$1AAAA");
                lines.add(NO_TTL.matcher(text).replaceFirst("$1 3600 IN "));
            }
        }
        return copy;
    }

    /**
     * Blanks the signatures and lower-cases the query name, which the cases always give in lower
     * case.
     */
    private static Reply normalize(Reply reply, Query query) {
        return reply.withSections(
                normalize(reply.answers(), query),
                normalize(reply.authority(), query),
                normalize(reply.additional(), query));
    }

    private static List<ResourceRecord> normalize(List<ResourceRecord> records, Query query) {
        return records.stream()
                .map(ZoneConformanceTest::withoutSignature)
                .map(record ->
                        record.owner().equals(query.name())
                                ? record.withOwner(DomainName.parse(query.name().lowerCase()))
                                : record)
                .toList();
    }

    private static ResourceRecord withoutSignature(ResourceRecord record) {
        if (record.type() != RecordType.RRSIG) {
            return record;
        }
        byte[] data = record.dataCopy();
        int end = SIGNER_NAME_OFFSET;
        while (data[end] != 0) {
            end += 1 + data[end];
        }
        try {
            return ResourceRecord.of(
                    Record.newRecord(
                            new Name(record.owner().toWire()),
                            Type.RRSIG,
                            DClass.IN,
                            record.ttl(),
                            Arrays.copyOf(Arrays.copyOf(data, end + 1), end + 4)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    record ZoneFixture(String fixture, String origin, String text) {
        Zone load() {
            try {
                return ZoneFile.parse(text, DomainName.parse(origin));
            } catch (IOException e) {
                throw new UncheckedIOException(fixture, e);
            }
        }
    }

    record Case(JsonNode json) {
        boolean isRecorded() {
            return json.path("kind").asText().equals("oracle-file");
        }

        /** Returns the case's zone text and origin. */
        ZoneFixture zoneFixture() {
            String fixture = json.path("fixture").asText();
            String text = ConformanceData.dnsFixture(fixture).path("zone_text").asText();
            Matcher owner = FIRST_OWNER.matcher(text);
            String origin = owner.find() ? owner.group(1) : "miek.nl.";
            return new ZoneFixture(
                    fixture,
                    isRecorded() ? ORIGIN_OVERRIDES.getOrDefault(fixture, origin) : origin,
                    text);
        }

        Query query() {
            boolean dnssec =
                    json.path("do").asBoolean() || json.path("flags").path("do").asBoolean();
            return new Query(
                    1,
                    0,
                    HeaderFlags.RECURSION_DESIRED,
                    DomainName.parse(json.path("qname").asText()),
                    Type.value(json.path("qtype").asText()),
                    RecordType.CLASS_IN,
                    dnssec
                            ? Optional.of(new Query.Edns(4096, 0, true, List.of()))
                            : Optional.empty());
        }

        @Override
        public String toString() {
            return "%s %s %s%s"
                    .formatted(
                            json.path("id").asText(),
                            json.path("qname").asText(),
                            json.path("qtype").asText(),
                            query().dnssecOk() ? " DO" : "");
        }
    }
}
