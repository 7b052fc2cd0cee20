package dev.portolan.dns.upstream;

import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A query encoded for an upstream server, with a new message ID to resist spoofing (RFC 5452). */
public final class UpstreamQuery {
    private static final int UDP_PAYLOAD_BYTES = 1232;
    private static final int PADDING_OPTION = 12;
    private static final int HEADER_BYTES = 12;
    private static final int SCOPE_PREFIX_OFFSET = 3;

    private final int id;
    private final Record question;
    private final byte[] bytes;

    private UpstreamQuery(int id, Record question, byte[] bytes) {
        this.id = id;
        this.question = question;
        this.bytes = bytes;
    }

    /**
     * Encodes a query.
     *
     * @param id a random message ID
     * @throws IOException if the name is invalid
     */
    public static UpstreamQuery of(Query query, int id) throws IOException {
        var message = new Message(id);
        Header header = message.getHeader();
        setFlag(header, org.xbill.DNS.Flags.RD, query.recursionDesired());
        setFlag(header, org.xbill.DNS.Flags.CD, query.checkingDisabled());
        setFlag(header, org.xbill.DNS.Flags.AD, (query.flags() & HeaderFlags.AUTHENTIC_DATA) != 0);
        Record question =
                Record.newRecord(
                        new Name(query.name().toWire()), query.type(), query.recordClass());
        message.addRecord(question, Section.QUESTION);
        int flags = query.dnssecOk() ? 0x8000 : 0;
        message.addRecord(
                new OPTRecord(UDP_PAYLOAD_BYTES, 0, 0, flags, forwardedOptions(query)),
                Section.ADDITIONAL);
        return new UpstreamQuery(id, question, message.toWire());
    }

    /** Returns the encoded message. Callers must not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    private static void setFlag(Header header, int flag, boolean set) {
        if (set) {
            header.setFlag(flag);
        }
    }

    /** Returns the client's EDNS options without the hop-by-hop ones. */
    private static List<EDNSOption> forwardedOptions(Query query) {
        if (query.edns().isEmpty() || query.edns().get().options().isEmpty()) {
            return List.of();
        }
        List<EDNSOption> options = new ArrayList<>();
        for (EdnsOption option : query.edns().get().options()) {
            switch (option.code()) {
                case EdnsOption.COOKIE, EdnsOption.TCP_KEEPALIVE, PADDING_OPTION -> {}
                default -> options.add(new GenericEDNSOption(option.code(), option.data()));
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
        if (!isAnsweredBy(response, length) || echoed == null || !echoed.equals(question)) {
            throw new IOException("the response does not match the query");
        }
        return toReply(message, source);
    }

    /** Returns true if the message is a response with this query's ID. */
    public boolean isAnsweredBy(byte[] response, int length) {
        return length >= HEADER_BYTES
                && ((response[0] & 0xff) << 8 | (response[1] & 0xff)) == id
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
