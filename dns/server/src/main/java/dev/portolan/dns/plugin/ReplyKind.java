package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Opcode;

/** CoreDNS's classification of responses. */
public enum ReplyKind {
    /** NOERROR with answers, or without SOA and NS records. */
    POSITIVE,
    /** NODATA: the name exists but has no records of the requested type. */
    NO_DATA,
    /** NXDOMAIN without answer records. */
    NAME_ERROR,
    /** A referral to other name servers. */
    DELEGATION,
    /** SERVFAIL or NOTIMP. */
    SERVER_ERROR,
    /** Any other error. */
    OTHER_ERROR,
    /** A response to a zone transfer or a NOTIFY. */
    META;

    public static ReplyKind of(Query query, Reply reply) {
        if (query.opcode() != Opcode.QUERY || query.isTransfer()) {
            return META;
        }
        return switch (reply.code()) {
            case ResponseCode.NOERROR -> classifyNoError(reply);
            case ResponseCode.NXDOMAIN -> reply.answers().isEmpty() ? NAME_ERROR : OTHER_ERROR;
            case ResponseCode.SERVFAIL, ResponseCode.NOTIMP -> SERVER_ERROR;
            default -> OTHER_ERROR;
        };
    }

    private static ReplyKind classifyNoError(Reply reply) {
        if (!reply.answers().isEmpty()) {
            return POSITIVE;
        }
        ReplyKind kind = POSITIVE;
        for (ResourceRecord record : reply.authority()) {
            if (record.type() == RecordType.SOA) {
                return NO_DATA;
            }
            if (record.type() == RecordType.NS) {
                kind = DELEGATION;
            }
        }
        return kind;
    }
}
