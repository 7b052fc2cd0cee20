package dev.portolan.dns.upstream;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryEncoder;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.DNSInput;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.WireParseException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A query encoded for an upstream server, with a new message ID to resist spoofing (RFC 5452). */
public final class UpstreamQuery {
    /** Larger datagrams may be fragmented, and fragments are easy to spoof (RFC 9715). */
    private static final int MAX_UDP_PAYLOAD_BYTES = 1232;

    private static final int MIN_UDP_PAYLOAD_BYTES = 512;
    private static final int FORWARDED_FLAGS =
            HeaderFlags.RECURSION_DESIRED
                    | HeaderFlags.CHECKING_DISABLED
                    | HeaderFlags.AUTHENTIC_DATA;
    private static final int PADDING_OPTION = 12;
    private static final int HEADER_BYTES = 12;
    private static final int QDCOUNT_OFFSET = 4;
    private static final int ARCOUNT_OFFSET = 10;
    private static final int SCOPE_PREFIX_OFFSET = 3;

    private final Query query;
    private final byte[] bytes;

    private UpstreamQuery(Query query) {
        this.query = query;
        this.bytes = QueryEncoder.encode(query);
    }

    /**
     * Encodes a query. It has EDNS only if the client's has, and no larger payload size, so that a
     * client's fallback reaches an upstream that rejects EDNS (RFC 6891 §6.2.2).
     *
     * @param id a random message ID
     */
    public static UpstreamQuery of(Query query, int id) {
        var forwarded =
                new Query(
                        id,
                        Opcode.QUERY,
                        query.flags() & FORWARDED_FLAGS,
                        query.name(),
                        query.type(),
                        query.recordClass(),
                        query.edns().map(UpstreamQuery::forwarded));
        return new UpstreamQuery(forwarded);
    }

    /** Returns the encoded message. Callers must not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the client's OPT record without the hop-by-hop options. */
    private static Query.Edns forwarded(Query.Edns edns) {
        List<EdnsOption> options = new ArrayList<>();
        for (EdnsOption option : edns.options()) {
            switch (option.code()) {
                case EdnsOption.COOKIE, EdnsOption.TCP_KEEPALIVE, PADDING_OPTION -> {}
                default -> options.add(option);
            }
        }
        int payload = Math.clamp(edns.payload(), MIN_UDP_PAYLOAD_BYTES, MAX_UDP_PAYLOAD_BYTES);
        return new Query.Edns(payload, 0, edns.dnssecOk(), options);
    }

    /**
     * Parses the upstream's response.
     *
     * @param source the name of the calling plugin
     * @throws WireParseException if the response is malformed
     * @throws MismatchedResponseException if it does not match this query
     */
    public Reply parseResponse(byte[] response, int length, String source) throws IOException {
        if (!isAnsweredBy(response, length)) {
            throw new MismatchedResponseException();
        }
        byte[] wire = Arrays.copyOf(response, length);
        try {
            return parseMatching(wire, source);
        } catch (WireParseException e) {
            correctCounts(wire);
            Reply reply = parseMatching(wire, source);
            // The scope of the answer went with the OPT record.
            return query.option(EdnsOption.CLIENT_SUBNET).isPresent()
                    ? reply.forThisClientOnly()
                    : reply;
        }
    }

    /**
     * Makes the header leave out the additional section, which no answer needs, and the records
     * that a short message lacks. A message of 512 bytes or more may have been cut on its way.
     */
    private static void correctCounts(byte[] wire) throws IOException {
        var header = ByteBuffer.wrap(wire).putShort(ARCOUNT_OFFSET, (short) 0);
        if (wire.length >= MIN_UDP_PAYLOAD_BYTES) {
            return;
        }
        var input = new DNSInput(wire);
        input.readByteArray(HEADER_BYTES);
        for (int offset = QDCOUNT_OFFSET; offset < ARCOUNT_OFFSET; offset += 2) {
            short present = 0;
            for (; present < header.getChar(offset) && input.remaining() > 0; present++) {
                var _ = new Name(input);
                input.readU32(); // The type and class.
                if (offset != QDCOUNT_OFFSET) {
                    input.readU32(); // The TTL.
                    input.readByteArray(input.readU16());
                }
            }
            header.putShort(offset, present);
        }
    }

    private Reply parseMatching(byte[] wire, String source) throws IOException {
        var message = new Message(wire);
        Record echoed = message.getQuestion();
        if (echoed == null && message.getHeader().getFlag(org.xbill.DNS.Flags.TC)) {
            return Reply.empty(ResponseCode.NOERROR, HeaderFlags.TRUNCATED, source, "");
        }
        if (echoed == null || !isOurQuestion(echoed)) {
            throw new MismatchedResponseException();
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
