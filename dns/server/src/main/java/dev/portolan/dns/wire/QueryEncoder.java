package dev.portolan.dns.wire;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Re-encodes a parsed query in wire format: header, question and OPT record. A TSIG-signed query is
 * returned as it was received.
 */
public final class QueryEncoder {
    private static final int HEADER_BYTES = 12;
    private static final int QUESTION_FIXED_BYTES = 4;
    private static final int OPT_FIXED_BYTES = 11;
    private static final int OPTION_HEADER_BYTES = 4;
    private static final int DNSSEC_OK = 0x8000;

    private QueryEncoder() {}

    public static byte[] encode(Query query) {
        if (query.signed().isPresent()) {
            return query.signed().get().toWire();
        }
        Optional<Query.Edns> edns = query.edns();
        ByteBuffer message =
                ByteBuffer.allocate(unsignedLength(query))
                        .putShort((short) query.id())
                        .putShort((short) (query.opcode() << 11 | query.flags()))
                        .putShort((short) 1)
                        .putInt(0)
                        .putShort((short) (edns.isPresent() ? 1 : 0))
                        .put(query.name().wire())
                        .putShort((short) query.type())
                        .putShort((short) query.recordClass());
        edns.ifPresent(opt -> writeOptRecord(message, opt));
        return message.array();
    }

    /** Returns the size of the encoded query in bytes, without any TSIG record. */
    public static int unsignedLength(Query query) {
        Optional<Query.Edns> edns = query.edns();
        int optBytes = edns.isPresent() ? OPT_FIXED_BYTES + optionsLength(edns.get()) : 0;
        return HEADER_BYTES + query.name().length() + QUESTION_FIXED_BYTES + optBytes;
    }

    private static int optionsLength(Query.Edns edns) {
        int length = 0;
        for (EdnsOption option : edns.options()) {
            length += OPTION_HEADER_BYTES + option.bytes().length;
        }
        return length;
    }

    private static void writeOptRecord(ByteBuffer message, Query.Edns edns) {
        message.put((byte) 0)
                .putShort((short) RecordType.OPT)
                .putShort((short) edns.payload())
                .put((byte) 0)
                .put((byte) edns.version())
                .putShort((short) (edns.dnssecOk() ? DNSSEC_OK : 0))
                .putShort((short) optionsLength(edns));
        for (EdnsOption option : edns.options()) {
            byte[] data = option.bytes();
            message.putShort((short) option.code()).putShort((short) data.length).put(data);
        }
    }
}
