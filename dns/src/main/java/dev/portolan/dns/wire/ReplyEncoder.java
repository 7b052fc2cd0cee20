package dev.portolan.dns.wire;

import java.util.List;

/**
 * The encoder for responses, with name compression (RFC 1035 §4.1.4) and truncation. If a record does not fit, it and all later records are omitted and TC is set. Not thread-safe; each call overwrites the same buffer.
 */
public final class ReplyEncoder {
    /**
 * The maximum size of a message over TCP.
 */
    public static final int MAX_MESSAGE = 65_535;

    private static final int OPT_LENGTH = 11;

    private static final int QUESTION = 12;

    private static final int MAX_POINTER = 0x3fff;
    private static final int TABLE = 512;

    private final byte[] buffer = new byte[MAX_MESSAGE + 1024];
    private final short[] suffixes = new short[TABLE];
    private final short[] used = new short[TABLE / 2];
    private int usedCount;
    private int at;
    private int limit;

    /**
 * The owner of most records, which can be compressed without a table lookup.
 */
    private DomainName asked = DomainName.ROOT;

    /**
 * Returns the buffer that holds the last encoded message.
 */
    public byte[] buffer() {
        return buffer;
    }

    /**
 * Encodes a reply.
 * @param maxSize the size limit in bytes, at least 512
 * @return the length of the message
 */
    public int encode(Query query, Reply reply, int maxSize) {
        return encode(query, reply, maxSize, true);
    }

    /**
 * Encodes a reply, but does not set TC if only additional records are omitted (RFC 2181 §9).
 */
    public int encodeEssentials(Query query, Reply reply, int maxSize) {
        return encode(query, reply, maxSize, false);
    }

    private int encode(Query query, Reply reply, int maxSize, boolean needsAdditional) {
        int flags = putHeader(query, reply, maxSize);
        int answers = putRecords(reply.answers());
        boolean whole = answers == reply.answers().size();
        int authority = whole ? putRecords(reply.authority()) : 0;
        whole = whole && authority == reply.authority().size();
        int additional = whole ? putRecords(reply.additional()) : 0;
        whole = whole && (additional == reply.additional().size() || !needsAdditional);
        if (!whole || reply.truncated()) {
            setShort(2, flags | Flags.TRUNCATED);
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
 * Encodes one message of a zone transfer, with as many answer records as fit (RFC 5936 §2.2). {@link #answerCount} returns their number.
 * @param first the index of the first unsent record
 * @return the length of the message
 */
    public int encodePart(Query query, Reply reply, int first) {
        putHeader(query, reply, MAX_MESSAGE);
        setShort(6, putRecords(reply.answers().subList(first, reply.answers().size())));
        if (query.edns().isPresent()) {
            putOpt(query.edns().get(), reply);
            setShort(10, 1);
        }
        return finish(reply);
    }

    /**
 * Returns the ANCOUNT of the last encoded message.
 */
    public int answerCount() {
        return (buffer[6] & 0xff) << 8 | (buffer[7] & 0xff);
    }

    /**
 * Writes the header and the question, and returns the flags.
 */
    private int putHeader(Query query, Reply reply, int maxSize) {
        int flags =
                0x8000
                        | query.opcode() << 11
                        | Flags.sent(query.flags(), reply.flags())
                        | (reply.code() & 0xf);
        begin(query.id(), flags, 1);
        limit =
                Math.min(maxSize, MAX_MESSAGE)
                        - (query.edns().isPresent() ? OPT_LENGTH + length(reply.options()) : 0)
                        - (reply.seal().isPresent() ? reply.seal().get().room() : 0);
        asked = query.name();
        putName(asked);
        putShort(query.type());
        putShort(query.recordClass());
        return flags;
    }

    private int finish(Reply reply) {
        int length = finish();
        return reply.seal().isPresent() ? reply.seal().get().append(buffer, length) : length;
    }

    /**
 * Encodes a header-only error response to a malformed query, and returns its length.
 */
    public int encodeHeader(QueryDecoder.Result.Unreadable unreadable) {
        begin(
                unreadable.id(),
                0x8000
                        | unreadable.opcode() << 11
                        | (unreadable.recursionDesired() ? 0x0100 : 0)
                        | unreadable.responseCode(),
                0);
        return at;
    }

    private void begin(int id, int flags, int questions) {
        at = 0;
        usedCount = 0;
        limit = MAX_MESSAGE;
        putShort(id);
        putShort(flags);
        putShort(questions);
        putShort(0);
        putShort(0);
        putShort(0);
    }

    private int finish() {
        for (int i = 0; i < usedCount; i++) {
            suffixes[used[i]] = 0;
        }
        return at;
    }

    private int putRecords(List<ResourceRecord> records) {
        int count = 0;
        for (ResourceRecord record : records) {
            int start = at;
            int marks = usedCount;
            putRecord(record);
            if (at > limit) {
                at = start;
                while (usedCount > marks) {
                    suffixes[used[--usedCount]] = 0;
                }
                return count;
            }
            count++;
        }
        return count;
    }

    private void putRecord(ResourceRecord record) {
        byte[] data = record.data();
        if (at + record.owner().length() + 10 + data.length > limit + 512
                || data.length > MAX_MESSAGE) {
            at = limit + 1;
            return;
        }
        putOwner(record.owner());
        putShort(record.type());
        putShort(record.recordClass());
        putInt(record.ttl());
        int lengthAt = at;
        at += 2;
        putData(record.type(), data);
        setShort(lengthAt, at - lengthAt - 2);
    }

    @SuppressWarnings("ReferenceEquality") // Only a fast path: the table lookup finds equal names too.
    private void putOwner(DomainName owner) {
        if (owner == asked && !owner.isRoot()) {
            putShort(0xc000 | QUESTION);
        } else {
            putName(owner);
        }
    }

    /**
 * Writes RDATA. Names in it may be compressed only for the types of RFC 1035 (RFC 3597 §4).
 */
    private void putData(int type, byte[] data) {
        int from = 0;
        switch (type) {
            case RecordType.NS, RecordType.CNAME, RecordType.PTR -> from = putNameOf(data, 0);
            case RecordType.SOA -> from = putNameOf(data, putNameOf(data, 0));
            case RecordType.MX -> {
                putBytes(data, 0, 2);
                from = putNameOf(data, 2);
            }
            default -> {}
        }
        putBytes(data, from, data.length - from);
    }

    private int putNameOf(byte[] data, int from) {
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
        int start = at;
        for (int label = from; name[label] != 0; label += 1 + (name[label] & 0xff)) {
            int slot = slot(name, label, start);
            if (suffixes[slot] != 0) {
                putShort(0xc000 | suffixes[slot]);
                return;
            }
            if (at <= MAX_POINTER && usedCount < used.length) {
                suffixes[slot] = (short) at;
                used[usedCount++] = (short) slot;
            }
            putBytes(name, label, 1 + (name[label] & 0xff));
        }
        buffer[at++] = 0;
    }

    /**
 * Returns the compression table slot that holds this suffix, or a free slot. The table is at most half full.
 * @param start the offset of the name being written; its own suffixes are incomplete and are skipped
 */
    private int slot(byte[] name, int label, int start) {
        int hash = 17;
        for (int i = label; name[i] != 0; ) {
            for (int end = i + 1 + (name[i] & 0xff); i < end; i++) {
                hash = hash * 31 + name[i];
            }
        }
        int slot = (hash ^ hash >>> 16) & TABLE - 1;
        while (suffixes[slot] != 0
                && (suffixes[slot] >= start || !sameName(name, label, suffixes[slot]))) {
            slot = slot + 1 & TABLE - 1;
        }
        return slot;
    }

    /**
 * Compares case-sensitively, because compression must preserve the case of each name.
 */
    private boolean sameName(byte[] name, int label, int offset) {
        int mine = label;
        int theirs = offset;
        while (true) {
            while ((buffer[theirs] & 0xc0) == 0xc0) {
                theirs = (buffer[theirs] & 0x3f) << 8 | (buffer[theirs + 1] & 0xff);
            }
            int length = name[mine];
            if (buffer[theirs] != length) {
                return false;
            }
            if (length == 0) {
                return true;
            }
            for (int i = 1; i <= length; i++) {
                if (name[mine + i] != buffer[theirs + i]) {
                    return false;
                }
            }
            mine += length + 1;
            theirs += length + 1;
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
        buffer[at++] = 0;
        putShort(RecordType.OPT);
        putShort(edns.payload());
        buffer[at++] = (byte) (reply.code() >> 4);
        buffer[at++] = 0;
        putShort(edns.dnssecOk() ? 0x8000 : 0);
        putShort(length(reply.options()));
        for (EdnsOption option : reply.options()) {
            putShort(option.code());
            putShort(option.bytes().length);
            putBytes(option.bytes(), 0, option.bytes().length);
        }
    }

    private void putBytes(byte[] bytes, int from, int count) {
        System.arraycopy(bytes, from, buffer, at, count);
        at += count;
    }

    private void putInt(long value) {
        putShort((int) (value >> 16));
        putShort((int) value);
    }

    private void putShort(int value) {
        buffer[at++] = (byte) (value >> 8);
        buffer[at++] = (byte) value;
    }

    private void setShort(int offset, int value) {
        buffer[offset] = (byte) (value >> 8);
        buffer[offset + 1] = (byte) value;
    }
}
