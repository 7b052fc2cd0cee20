package dev.portolan.dns.wire;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The encoder for responses, with name compression (RFC 1035 §4.1.4) and truncation. If a record
 * does not fit, it and all later records are omitted and TC is set. The same applies to EDNS
 * options that exceed the limit by themselves (RFC 8914 §3). Not thread-safe; each call overwrites
 * the same buffer.
 */
public final class ReplyEncoder {
    /** The maximum size of a message over TCP. */
    public static final int MAX_MESSAGE_BYTES = 65_535;

    private static final int OPT_LENGTH = 11;

    private static final int QUESTION_OFFSET = 12;

    private static final int MAX_POINTER = 0x3fff;
    private static final int COMPRESSION_SLOTS = 512;

    private final byte[] buffer = new byte[MAX_MESSAGE_BYTES + 1024];
    private final short[] suffixOffsets = new short[COMPRESSION_SLOTS];
    private final short[] usedSlots = new short[COMPRESSION_SLOTS / 2];
    private int usedCount;
    private int position;
    private int limit;

    /** The owner of most records, which can be compressed without a table lookup. */
    private DomainName queryName = DomainName.ROOT;

    /** The EDNS options that fit into the current message. */
    private List<EdnsOption> options = List.of();

    /** Returns the buffer that holds the last encoded message. */
    public byte[] buffer() {
        return buffer;
    }

    /**
     * Encodes a reply.
     *
     * @param maxSize the size limit in bytes, at least 512
     * @return the length of the message
     */
    public int encode(Query query, Reply reply, int maxSize) {
        return encode(query, reply, maxSize, true);
    }

    /**
     * Encodes a reply, but does not set TC if only additional records are omitted (RFC 2181 §9).
     */
    public int encodeWithOptionalAdditional(Query query, Reply reply, int maxSize) {
        return encode(query, reply, maxSize, false);
    }

    private int encode(Query query, Reply reply, int maxSize, boolean needsAdditional) {
        int flags = putHeader(query, reply, maxSize);
        int answers = putRecords(reply.answers());
        boolean complete = answers == reply.answers().size();
        int authority = complete ? putRecords(reply.authority()) : 0;
        complete = complete && authority == reply.authority().size();
        int additional = complete ? putRecords(reply.additional()) : 0;
        complete = complete && (additional == reply.additional().size() || !needsAdditional);
        if (!complete || reply.truncated() || options.size() < reply.options().size()) {
            setShort(2, flags | HeaderFlags.TRUNCATED);
        }
        setShort(6, answers);
        setShort(8, authority);
        if (query.edns().isPresent()) {
            putOpt(query.edns().get(), reply);
            additional++;
        }
        setShort(10, additional);
        return finish(reply);
    }

    /**
     * Encodes one message of a zone transfer, with as many answer records as fit (RFC 5936 §2.2).
     * {@link #answerCount} returns their number.
     *
     * @param first the index of the first unsent record
     * @return the length of the message
     */
    public int encodeTransferPart(Query query, Reply reply, int first) {
        putHeader(query, reply, MAX_MESSAGE_BYTES);
        setShort(6, putRecords(reply.answers().subList(first, reply.answers().size())));
        if (query.edns().isPresent()) {
            putOpt(query.edns().get(), reply);
            setShort(10, 1);
        }
        return finish(reply);
    }

    /** Returns the ANCOUNT of the last encoded message. */
    public int answerCount() {
        return (buffer[6] & 0xff) << 8 | (buffer[7] & 0xff);
    }

    /** Writes the header and the question, and returns the flags. */
    private int putHeader(Query query, Reply reply, int maxSize) {
        int flags =
                0x8000
                        | query.opcode() << 11
                        | HeaderFlags.forResponse(query.flags(), reply.flags())
                        | (reply.code() & 0xf);
        begin(query.id(), flags, 1);
        limit =
                Math.min(maxSize, MAX_MESSAGE_BYTES)
                        - (reply.signer().isPresent() ? reply.signer().get().maxBytes() : 0);
        queryName = query.name();
        putName(queryName);
        putShort(query.type());
        putShort(query.recordClass());
        options = reply.options();
        if (query.edns().isPresent()) {
            limit -= OPT_LENGTH + length(options);
            if (limit < position) {
                dropLargestOptions();
            }
        }
        return flags;
    }

    /** Drops options until the rest fits. Small ones, such as a cookie, go last. */
    private void dropLargestOptions() {
        options = new ArrayList<>(options);
        options.sort(Comparator.comparingInt(option -> option.bytes().length));
        while (limit < position && !options.isEmpty()) {
            limit += length(List.of(options.removeLast()));
        }
    }

    private int finish(Reply reply) {
        int length = finish();
        return reply.signer().isPresent() ? reply.signer().get().append(buffer, length) : length;
    }

    /** Encodes a header-only error response to a malformed query, and returns its length. */
    public int encodeHeader(QueryDecoder.Result.Invalid invalid) {
        begin(
                invalid.id(),
                0x8000
                        | invalid.opcode() << 11
                        | (invalid.recursionDesired() ? 0x0100 : 0)
                        | invalid.responseCode(),
                0);
        return position;
    }

    private void begin(int id, int flags, int questions) {
        position = 0;
        usedCount = 0;
        limit = MAX_MESSAGE_BYTES;
        putShort(id);
        putShort(flags);
        putShort(questions);
        putShort(0);
        putShort(0);
        putShort(0);
    }

    private int finish() {
        for (int i = 0; i < usedCount; i++) {
            suffixOffsets[usedSlots[i]] = 0;
        }
        return position;
    }

    private int putRecords(List<ResourceRecord> records) {
        int count = 0;
        for (ResourceRecord record : records) {
            int start = position;
            int usedBefore = usedCount;
            putRecord(record);
            if (position > limit) {
                position = start;
                while (usedCount > usedBefore) {
                    suffixOffsets[usedSlots[--usedCount]] = 0;
                }
                return count;
            }
            count++;
        }
        return count;
    }

    private void putRecord(ResourceRecord record) {
        byte[] data = record.data();
        if (position + record.owner().length() + 10 + data.length > limit + 512
                || data.length > MAX_MESSAGE_BYTES) {
            position = limit + 1;
            return;
        }
        putOwner(record.owner());
        putShort(record.type());
        putShort(record.recordClass());
        putInt(record.ttl());
        int lengthOffset = position;
        position += 2;
        putRdata(record.type(), data);
        setShort(lengthOffset, position - lengthOffset - 2);
    }

    @SuppressWarnings(
            "ReferenceEquality") // Only a fast path: the table lookup finds equal names too.
    private void putOwner(DomainName owner) {
        if (owner == queryName && !owner.isRoot()) {
            putShort(0xc000 | QUESTION_OFFSET);
        } else {
            putName(owner);
        }
    }

    /** Writes RDATA. Names in it may be compressed only for the types of RFC 1035 (RFC 3597 §4). */
    private void putRdata(int type, byte[] data) {
        int from = 0;
        switch (type) {
            case RecordType.NS, RecordType.CNAME, RecordType.PTR -> from = putRdataName(data, 0);
            case RecordType.SOA -> from = putRdataName(data, putRdataName(data, 0));
            case RecordType.MX -> {
                putBytes(data, 0, 2);
                from = putRdataName(data, 2);
            }
            default -> {}
        }
        putBytes(data, from, data.length - from);
    }

    private int putRdataName(byte[] data, int from) {
        int end = from;
        while (data[end] != 0) {
            end += 1 + (data[end] & 0xff);
        }
        putLabels(data, from);
        return end + 1;
    }

    private void putName(DomainName name) {
        putLabels(name.wire(), 0);
    }

    private void putLabels(byte[] name, int from) {
        int start = position;
        for (int label = from; name[label] != 0; label += 1 + (name[label] & 0xff)) {
            int slot = slot(name, label, start);
            if (suffixOffsets[slot] != 0) {
                putShort(0xc000 | suffixOffsets[slot]);
                return;
            }
            if (position <= MAX_POINTER && usedCount < usedSlots.length) {
                suffixOffsets[slot] = (short) position;
                usedSlots[usedCount++] = (short) slot;
            }
            putBytes(name, label, 1 + (name[label] & 0xff));
        }
        buffer[position++] = 0;
    }

    /**
     * Returns the compression table slot that holds this suffix, or a free slot. The table is at
     * most half full.
     *
     * @param start the offset of the name being written; its own suffixes are incomplete and are
     *     skipped
     */
    private int slot(byte[] name, int label, int start) {
        int hash = 17;
        for (int i = label; name[i] != 0; ) {
            for (int end = i + 1 + (name[i] & 0xff); i < end; i++) {
                hash = hash * 31 + name[i];
            }
        }
        int slot = (hash ^ hash >>> 16) & COMPRESSION_SLOTS - 1;
        while (suffixOffsets[slot] != 0
                && (suffixOffsets[slot] >= start || !sameName(name, label, suffixOffsets[slot]))) {
            slot = slot + 1 & COMPRESSION_SLOTS - 1;
        }
        return slot;
    }

    /** Compares case-sensitively, because compression must preserve the case of each name. */
    private boolean sameName(byte[] name, int label, int offset) {
        int nameIndex = label;
        int bufferIndex = offset;
        while (true) {
            while ((buffer[bufferIndex] & 0xc0) == 0xc0) {
                bufferIndex = (buffer[bufferIndex] & 0x3f) << 8 | (buffer[bufferIndex + 1] & 0xff);
            }
            int length = name[nameIndex];
            if (buffer[bufferIndex] != length) {
                return false;
            }
            if (length == 0) {
                return true;
            }
            for (int i = 1; i <= length; i++) {
                if (name[nameIndex + i] != buffer[bufferIndex + i]) {
                    return false;
                }
            }
            nameIndex += length + 1;
            bufferIndex += length + 1;
        }
    }

    private static int length(List<EdnsOption> options) {
        int length = 0;
        for (EdnsOption option : options) {
            length += 4 + option.bytes().length;
        }
        return length;
    }

    private void putOpt(Query.Edns edns, Reply reply) {
        buffer[position++] = 0;
        putShort(RecordType.OPT);
        putShort(edns.payload());
        buffer[position++] = (byte) (reply.code() >> 4);
        buffer[position++] = 0;
        putShort(edns.dnssecOk() ? 0x8000 : 0);
        putShort(length(options));
        for (EdnsOption option : options) {
            putShort(option.code());
            putShort(option.bytes().length);
            putBytes(option.bytes(), 0, option.bytes().length);
        }
    }

    private void putBytes(byte[] bytes, int from, int count) {
        System.arraycopy(bytes, from, buffer, position, count);
        position += count;
    }

    private void putInt(long value) {
        putShort((int) (value >> 16));
        putShort((int) value);
    }

    private void putShort(int value) {
        buffer[position++] = (byte) (value >> 8);
        buffer[position++] = (byte) value;
    }

    private void setShort(int offset, int value) {
        buffer[offset] = (byte) (value >> 8);
        buffer[offset + 1] = (byte) value;
    }
}
