package dev.portolan.dns.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.Type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Conversions from the messages in CoreDNS's Go test tables, which have the form {@code {MsgHdr,
 * Answer, Ns, Extra}}.
 */
public final class CoreDnsTestMessage {
    private static final Map<String, Integer> CODES =
            Map.of(
                    "", 0,
                    "dns.RcodeSuccess", 0,
                    "dns.RcodeFormatError", 1,
                    "dns.RcodeServerFailure", 2,
                    "dns.RcodeNameError", 3,
                    "dns.RcodeNotImplemented", 4,
                    "dns.RcodeRefused", 5);

    private CoreDnsTestMessage() {}

    /**
     * Returns the rcode for a Go constant such as {@code dns.RcodeNameError}, or NOERROR if it is
     * absent.
     */
    public static int code(JsonNode name) {
        return CODES.get(name.asText("").replace("null", ""));
    }

    /** Returns the record type for a Go constant such as {@code dns.TypeAAAA}. */
    public static int type(JsonNode name) {
        return Type.value(name.asText().replace("dns.Type", ""));
    }

    public static Reply reply(JsonNode message) {
        JsonNode header = message.path("MsgHdr");
        return Reply.empty(code(header.path("Rcode")), 0, "test", "")
                .withFlag(HeaderFlags.TRUNCATED, header.path("Truncated").asBoolean())
                .withSections(
                        records(message.path("Answer")),
                        records(message.path("Ns")),
                        records(message.path("Extra")));
    }

    /** Returns an expectation that matches this message. */
    public static ExpectedAnswer expected(JsonNode message) {
        ObjectNode testCase = JsonNodeFactory.instance.objectNode();
        testCase.put(
                "rcode", org.xbill.DNS.Rcode.string(code(message.path("MsgHdr").path("Rcode"))));
        Map.of("answer", "Answer", "ns", "Ns", "extra", "Extra")
                .forEach((name, section) -> {
                    var lines = testCase.putArray(name);
                    message.path(section).forEach(record -> lines.add(line(record)));
                });
        return ExpectedAnswer.of(testCase);
    }

    public static List<ResourceRecord> records(JsonNode section) {
        List<ResourceRecord> records = new ArrayList<>();
        section.forEach(record -> records.add(record(record)));
        return records;
    }

    public static ResourceRecord record(JsonNode record) {
        try {
            return ResourceRecord.of(ExpectedAnswer.parse(line(record)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String line(JsonNode record) {
        return record.path("args").path(0).asText();
    }
}
