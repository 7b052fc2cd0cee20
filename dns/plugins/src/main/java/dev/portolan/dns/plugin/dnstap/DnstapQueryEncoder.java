package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Re-encodes a parsed query in wire format: header, question and OPT record. A TSIG-signed query is
 * returned as it was received.
 */
final class DnstapQueryEncoder {
    private static final int HEADER_BYTES = 12;
    private static final int QUESTION_FIXED_BYTES = 4;
    private static final int OPT_FIXED_BYTES = 11;
    private static final int OPTION_HEADER_BYTES = 4;
    private static final int DNSSEC_OK = 0x8000;

    private DnstapQueryEncoder() {}

    static byte[] encode(Query query) {
        if (query.signed().isPresent()) {
            return query.signed().get().toWire();
        }
        byte[] name = query.name().toWire();
        Optional<Query.Edns> edns = query.edns();
        int length =
                HEADER_BYTES
                        + name.length
                        + QUESTION_FIXED_BYTES
                        + edns.map(DnstapQueryEncoder::optRecordLength).orElse(0);
        ByteBuffer message =
                ByteBuffer.allocate(length)
                        .putShort((short) query.id())
                        .putShort((short) (query.opcode() << 11 | query.flags()))
                        .putShort((short) 1)
                        .putInt(0)
                        .putShort((short) (edns.isPresent() ? 1 : 0))
                        .put(name)
                        .putShort((short) query.type())
                        .putShort((short) query.recordClass());
        edns.ifPresent(opt -> writeOptRecord(message, opt));
        return message.array();
    }

    private static int optRecordLength(Query.Edns edns) {
        return OPT_FIXED_BYTES + optionsLength(edns);
    }

    private static int optionsLength(Query.Edns edns) {
        return edns.options().stream()
                .mapToInt(option -> OPTION_HEADER_BYTES + option.data().length)
                .sum();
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
            byte[] data = option.data();
            message.putShort((short) option.code()).putShort((short) data.length).put(data);
        }
    }
}
