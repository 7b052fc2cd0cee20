package dev.portolan.dns.plugin.tsig;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.crypto.spec.SecretKeySpec;

/** Runs CoreDNS's table-driven tests for required signatures and TSIG errors. */
class TsigConformanceTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final DomainName KEY = DomainName.parse("test.key.");
    private static final byte[] SECRET = "a secret of the test".getBytes(StandardCharsets.UTF_8);
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<Case> requirementCases() {
        return select("TestServeDNS");
    }

    static Stream<Case> errorCases() {
        return select("TestServeDNSTsigErrors");
    }

    private static Stream<Case> select(String table) {
        return ConformanceCases.select(
                        "dns",
                        node ->
                                node.path("kind").asText().equals("tsig")
                                        && ConformanceCases.table(node).equals(table))
                .stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("requirementCases")
    void refusesUnsignedQueryWhenSignatureIsRequired(Case testCase) throws IOException {
        JsonNode fields = testCase.json().path("fields");
        var settings =
                new TsigSettings(
                        List.of(DomainName.parse(fields.path("zones").get(0).asText())),
                        Map.of(KEY, SECRET),
                        new TsigSettings.CodeSet(
                                fields.path("allTypes").asBoolean(),
                                parseCodes(fields.path("reqTypes"), "Type", Type::value)),
                        new TsigSettings.CodeSet(
                                fields.path("allOpcodes").asBoolean(),
                                parseCodes(fields.path("reqOpCodes"), "Opcode", Opcode::value)));
        Message query = query(fields.path("qType").asText("dns.TypeA"));
        query.getHeader().setOpcode(opcode(fields.path("opcode").asText()));
        TSIG key = key(SECRET, NOW);
        if (fields.path("qTsig").asBoolean()) {
            key.apply(query, null);
        }

        byte[] bytes = serve(settings, query);

        var reply = new Message(bytes);
        assertThat(reply.getRcode()).isEqualTo(rcode(fields.path("expectRcode")));
        assertThat(reply.getTSIG() != null).isEqualTo(fields.path("expectTsig").asBoolean());
        if (reply.getTSIG() != null) {
            assertThat(key.verify(reply, bytes, query.getTSIG())).isEqualTo(Rcode.NOERROR);
        }
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("errorCases")
    void reportsTsigErrorForInvalidSignature(Case testCase) throws IOException {
        JsonNode fields = testCase.json().path("fields");
        String error = fields.path("tsigErr").asText();
        Instant clientNow = error.equals("dns.ErrTime") ? NOW.minus(Duration.ofHours(1)) : NOW;
        byte[] secret =
                error.equals("dns.ErrSig")
                        ? "another secret".getBytes(StandardCharsets.UTF_8)
                        : SECRET;
        var settings =
                new TsigSettings(
                        List.of(DomainName.ROOT),
                        error.equals("dns.ErrSecret") ? Map.of() : Map.of(KEY, SECRET),
                        TsigSettings.CodeSet.ALL,
                        TsigSettings.CodeSet.NONE);
        Message query = query("dns.TypeA");
        key(secret, clientNow).apply(query, null);

        var reply = new Message(serve(settings, query));

        TSIGRecord tsig = reply.getTSIG();
        assertThat(reply.getRcode()).isEqualTo(rcode(fields.path("expectRcode")));
        assertThat(tsig.getError()).isEqualTo(rcode(fields.path("expectError")));
        assertThat(tsig.getOther() == null ? 0 : tsig.getOther().length)
                .isEqualTo(fields.path("expectOtherLength").asInt());
        if (fields.path("expectTimeSigned").asText().equals("$clientNow")) {
            assertThat(tsig.getTimeSigned()).isEqualTo(clientNow);
        }
        PASSED.incrementAndGet();
    }

    private static byte[] serve(TsigSettings settings, Message query) {
        byte[] bytes = query.toWire(65_535);
        var decoded = (QueryDecoder.Result.Valid) QueryDecoder.decode(bytes, bytes.length);
        Reply reply =
                new TsigPlugin(settings, () -> NOW)
                        .serve(
                                DnsTestRequests.of(decoded.query()),
                                request -> Reply.answer("test", List.of(), List.of()));
        var encoder = new ReplyEncoder();
        int length = encoder.encode(decoded.query(), reply, 512);
        return Arrays.copyOf(encoder.buffer(), length);
    }

    private static TSIG key(byte[] secret, Instant now) throws IOException {
        return new TSIG(
                TSIG.HMAC_SHA256,
                new Name(KEY.toString()),
                new SecretKeySpec(secret, "HmacSHA256"),
                Clock.fixed(now, ZoneOffset.UTC));
    }

    private static Message query(String type) throws IOException {
        return Message.newQuery(
                Record.newRecord(
                        new Name("test.example."),
                        Type.value(type.substring("dns.Type".length())),
                        DClass.IN));
    }

    private static int opcode(String name) {
        return Opcode.value(name.substring("dns.Opcode".length()).toUpperCase(Locale.ROOT));
    }

    /** Parses a Go set whose keys have the form {@code {"$sel":"dns.TypeAXFR"}}. */
    private static Set<Integer> parseCodes(JsonNode set, String kind, ToIntFunction<String> value) {
        Set<Integer> codes = new HashSet<>();
        set.fieldNames()
                .forEachRemaining(name -> {
                    Matcher matcher = Pattern.compile("dns\\." + kind + "(\\w+)").matcher(name);
                    assertThat(matcher.find()).isTrue();
                    codes.add(value.applyAsInt(matcher.group(1).toUpperCase(Locale.ROOT)));
                });
        return codes;
    }

    private static int rcode(JsonNode name) {
        return switch (name.asText().replace("dns.Rcode", "")) {
            case "Success" -> Rcode.NOERROR;
            case "Refused" -> Rcode.REFUSED;
            case "NotAuth" -> Rcode.NOTAUTH;
            case "BadKey" -> Rcode.BADKEY;
            case "BadSig" -> Rcode.BADSIG;
            case "BadTime" -> Rcode.BADTIME;
            default -> throw new AssertionError(name);
        };
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-tsig", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("fields").path("desc").asText();
        }
    }
}
