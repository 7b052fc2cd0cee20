package dev.portolan.dns.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The response that a case in {@code dns-cases.json} expects: the rcode and the records of each
 * section, in any order. SOA serials are ignored. TTLs are ignored if an expected TTL is 303, and
 * {@code anyTtl} ignores both TTLs and letter case.
 *
 * @param rcode the mnemonic of the response code
 * @param answer records in zone file syntax, like {@code ns} and {@code extra}; a missing section
 *     is not compared
 */
public record ExpectedAnswer(
        String rcode,
        JsonNode answer,
        JsonNode ns,
        JsonNode extra,
        boolean anyTtl,
        boolean anyWeight) {
    /** The value that stands for any TTL in CoreDNS's tests. */
    private static final String ANY_TTL = "303";

    public static ExpectedAnswer of(JsonNode testCase) {
        return new ExpectedAnswer(
                testCase.path("rcode").asText(),
                testCase.path("answer"),
                testCase.path("ns"),
                testCase.path("extra"),
                testCase.path("ttl_free").asBoolean(),
                testCase.path("priority_weight_free").asBoolean());
    }

    /** Encodes the reply, parses it with dnsjava, and asserts that it matches. */
    public void check(Query query, Reply reply) {
        try {
            ReplyEncoder encoder = new ReplyEncoder();
            int length = encoder.encode(query, reply, ReplyEncoder.MAX_MESSAGE_BYTES);
            Message message = new Message(Arrays.copyOf(encoder.buffer(), length));
            assertThat(Rcode.string(message.getRcode())).isEqualTo(rcode);
            check("answer", message, Section.ANSWER, answer);
            check("authority", message, Section.AUTHORITY, ns);
            check("additional", message, Section.ADDITIONAL, extra);
        } catch (IOException e) {
            throw new AssertionError("cannot parse the actual or the expected response", e);
        }
    }

    private void check(String section, Message message, int sectionIndex, JsonNode lines)
            throws IOException {
        if (lines.isMissingNode()) {
            return;
        }
        List<String> expected = new ArrayList<>();
        boolean ignoresTtl = anyTtl;
        for (JsonNode line : lines) {
            ignoresTtl |= line.asText().contains(" " + ANY_TTL + " ");
        }
        for (JsonNode line : lines) {
            expected.add(normalize(parse(line.asText()), ignoresTtl));
        }
        List<String> actual = new ArrayList<>();
        for (Record record : message.getSection(sectionIndex)) {
            if (record.getType() != Type.OPT) {
                actual.add(normalize(record, ignoresTtl));
            }
        }
        assertThat(actual).as(section).containsExactlyInAnyOrderElementsOf(expected);
    }

    /** Parses a record of a case. The class and the TTL are optional. */
    public static Record parse(String line) throws IOException {
        String[] words = line.split("\\s+");
        int index = 1;
        long ttl = 0;
        if (words[index].matches("\\d+")) {
            ttl = Long.parseLong(words[index++]);
        }
        if (words[index].equals("IN")) {
            index++;
        }
        int type = Type.value(words[index]);
        String data = String.join(" ", Arrays.copyOfRange(words, index + 1, words.length));
        return Record.fromString(
                Name.fromString(words[0], Name.root), type, DClass.IN, ttl, data, Name.root);
    }

    /**
     * Formats a record for comparison. With {@code anyWeight}, omits the SRV priority and weight.
     */
    private String normalize(Record record, boolean ignoresTtl) {
        String data =
                record instanceof SOARecord soa
                        ? "%s %s %d %d %d %d"
                                .formatted(
                                        soa.getHost(),
                                        soa.getAdmin(),
                                        soa.getRefresh(),
                                        soa.getRetry(),
                                        soa.getExpire(),
                                        soa.getMinimum())
                        : record.rdataToString();
        if (anyWeight) {
            data = data.replaceFirst("^\\d+ \\d+ ", "");
        }
        String text =
                "%s %s%s %s"
                        .formatted(
                                record.getName(),
                                ignoresTtl ? "" : record.getTTL() + " ",
                                Type.string(record.getType()),
                                data);
        return anyTtl ? text.toLowerCase(Locale.ROOT) : text;
    }
}
