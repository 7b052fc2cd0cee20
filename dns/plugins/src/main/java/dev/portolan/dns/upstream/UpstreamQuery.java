package dev.portolan.dns.upstream;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryEncoder;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A query encoded for an upstream server, with a new message ID to resist spoofing (RFC 5452). */
public final class UpstreamQuery {
    private static final int UDP_PAYLOAD_BYTES = 1232;
    private static final int FORWARDED_FLAGS =
            HeaderFlags.RECURSION_DESIRED
                    | HeaderFlags.CHECKING_DISABLED
                    | HeaderFlags.AUTHENTIC_DATA;
    private static final int PADDING_OPTION = 12;
    private static final int HEADER_BYTES = 12;
    private static final int SCOPE_PREFIX_OFFSET = 3;

    private final Query query;
    private final byte[] bytes;

    private UpstreamQuery(Query query) {
        this.query = query;
        this.bytes = QueryEncoder.encode(query);
    }

    /**
     * Encodes a query, with an OPT record (RFC 6891 §6.1.2).
     *
     * @param id a random message ID
     */
    public static UpstreamQuery of(Query query, int id) {
        var edns = new Query.Edns(UDP_PAYLOAD_BYTES, 0, query.dnssecOk(), forwardedOptions(query));
        var forwarded =
                new Query(
                        id,
                        Opcode.QUERY,
                        query.flags() & FORWARDED_FLAGS,
                        query.name(),
                        query.type(),
                        query.recordClass(),
                        Optional.of(edns));
        return new UpstreamQuery(forwarded);
    }

    /** Returns the encoded message. Callers must not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the client's EDNS options without the hop-by-hop ones. */
    private static List<EdnsOption> forwardedOptions(Query query) {
        List<EdnsOption> options = new ArrayList<>();
        for (EdnsOption option : query.edns().map(Query.Edns::options).orElse(List.of())) {
            switch (option.code()) {
                case EdnsOption.COOKIE, EdnsOption.TCP_KEEPALIVE, PADDING_OPTION -> {}
                default -> options.add(option);
            }
        }
        return options;
    }

    /**
     * Parses the upstream's response.
     *
     * @param source the name of the calling plugin
     * @throws IOException if the response is malformed or does not match this query
     */
    public Reply parseResponse(byte[] response, int length, String source) throws IOException {
        Message message = new Message(Arrays.copyOf(response, length));
        Record echoed = message.getQuestion();
        if (!isAnsweredBy(response, length) || echoed == null || !isOurQuestion(echoed)) {
            throw new IOException("the response does not match the query");
        }
        return toReply(message, source);
    }

    private boolean isOurQuestion(Record echoed) {
        return echoed.getType() == query.type()
                && echoed.getDClass() == query.recordClass()
                && DomainName.ofWire(echoed.getName().toWire()).equals(query.name());
    }

    /** Returns true if the message is a response with this query's ID. */
    public boolean isAnsweredBy(byte[] response, int length) {
        return length >= HEADER_BYTES
                && ((response[0] & 0xff) << 8 | (response[1] & 0xff)) == query.id()
                && (response[2] & 0x80) != 0;
    }

    private static Reply toReply(Message message, String source) throws IOException {
        Header header = message.getHeader();
        Reply reply =
                Reply.empty(message.getRcode(), 0, source, "")
                        .withFlag(HeaderFlags.AUTHORITATIVE, header.getFlag(org.xbill.DNS.Flags.AA))
                        .withFlag(
                                HeaderFlags.RECURSION_AVAILABLE,
                                header.getFlag(org.xbill.DNS.Flags.RA))
                        .withFlag(
                                HeaderFlags.AUTHENTIC_DATA, header.getFlag(org.xbill.DNS.Flags.AD))
                        .withFlag(HeaderFlags.TRUNCATED, header.getFlag(org.xbill.DNS.Flags.TC))
                        .withSections(
                                records(message, Section.ANSWER),
                                records(message, Section.AUTHORITY),
                                records(message, Section.ADDITIONAL));
        return message.getOPT() == null ? reply : withOptions(reply, message.getOPT());
    }

    /**
     * Copies the Extended DNS Error and Client Subnet options. A non-zero scope makes the reply
     * client-specific (RFC 7871 §7.3).
     */
    private static Reply withOptions(Reply plain, OPTRecord opt) throws IOException {
        Reply reply = plain;
        for (EDNSOption option : opt.getOptions()) {
            if (option.getCode() == EdnsOption.EXTENDED_ERROR
                    || option.getCode() == EdnsOption.CLIENT_SUBNET) {
                byte[] wire = option.toWire();
                byte[] data = Arrays.copyOfRange(wire, 4, wire.length);
                reply = reply.with(new EdnsOption(option.getCode(), data));
                if (option.getCode() == EdnsOption.CLIENT_SUBNET
                        && data[SCOPE_PREFIX_OFFSET] != 0) {
                    reply = reply.forThisClientOnly();
                }
            }
        }
        return reply;
    }

    private static List<ResourceRecord> records(Message message, int section) {
        List<Record> parsed = message.getSection(section);
        List<ResourceRecord> records = new ArrayList<>(parsed.size());
        for (Record record : parsed) {
            if (record.getType() != RecordType.OPT) {
                records.add(ResourceRecord.of(record));
            }
        }
        return records;
    }
}
