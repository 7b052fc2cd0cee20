package dev.portolan.dns.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The decoder for query packets. Never throws on bad input, and reads every byte at most twice. */
public final class QueryDecoder {
    private static final int HEADER_BYTES = 12;
    private static final int FLAG_RESPONSE = 0x8000;
    private static final int HEADER_FLAGS =
            HeaderFlags.RECURSION_DESIRED
                    | HeaderFlags.AUTHENTIC_DATA
                    | HeaderFlags.CHECKING_DISABLED;
    private static final int MAX_RECORDS = 64;

    /** The size of the serial and the four timers at the end of an SOA record. */
    private static final int SOA_FIXED_BYTES = 20;

    private final byte[] bytes;
    private final int end;
    private int position;
    private boolean signed;
    private OptionalLong serial = OptionalLong.empty();

    private QueryDecoder(byte[] bytes, int length) {
        this.bytes = bytes;
        this.end = length;
    }

    /** The outcome of decoding a packet. */
    public sealed interface Result {
        /** A well-formed query. */
        record Valid(Query query) implements Result {}

        /** A malformed query, with the header fields needed for an error response. */
        record Invalid(int id, int opcode, boolean recursionDesired, int responseCode)
                implements Result {}

        /**
         * A response, or a packet shorter than a header. Answering it could start an endless loop
         * between two servers.
         */
        record Ignored() implements Result {}
    }

    private static final class MalformedException extends RuntimeException {
        private MalformedException() {
            super("malformed", null, false, false);
        }
    }

    public static Result decode(byte[] bytes, int length) {
        return new QueryDecoder(bytes, length).decode();
    }

    private Result decode() {
        if (end < HEADER_BYTES) {
            return new Result.Ignored();
        }
        int id = unsignedShort(0);
        int flags = unsignedShort(2);
        if ((flags & FLAG_RESPONSE) != 0) {
            return new Result.Ignored();
        }
        int opcode = flags >> 11 & 0xf;
        boolean recursionDesired = (flags & HeaderFlags.RECURSION_DESIRED) != 0;
        int questions = unsignedShort(4);
        if (questions != 1) {
            int code = questions == 0 ? ResponseCode.SERVFAIL : ResponseCode.FORMERR;
            return new Result.Invalid(id, opcode, recursionDesired, code);
        }
        try {
            position = HEADER_BYTES;
            DomainName name = readName();
            int type = nextShort();
            int recordClass = nextShort();
            Optional<Query.Edns> edns =
                    readRecords(unsignedShort(6) + unsignedShort(8), unsignedShort(10));
            return new Result.Valid(
                    new Query(
                            id,
                            opcode,
                            flags & HEADER_FLAGS,
                            name,
                            type,
                            recordClass,
                            edns,
                            signed
                                    ? Optional.of(new SignedMessage(Arrays.copyOf(bytes, end)))
                                    : Optional.empty(),
                            serial));
        } catch (MalformedException e) {
            return new Result.Invalid(id, opcode, recursionDesired, ResponseCode.FORMERR);
        }
    }

    /**
     * Reads the query name. Compression is invalid here, because no earlier name exists to point
     * to.
     */
    private DomainName readName() {
        int start = position;
        while (true) {
            int length = nextByte();
            if (length == 0) {
                break;
            }
            if (length > 63) {
                throw new MalformedException();
            }
            skip(length);
            if (position - start > 254) {
                throw new MalformedException();
            }
        }
        return DomainName.ofWire(Arrays.copyOfRange(bytes, start, position));
    }

    /**
     * Scans the records after the question, notes any SOA serial and TSIG, and returns the OPT
     * record.
     */
    private Optional<Query.Edns> readRecords(int answerAndAuthority, int additional) {
        if (answerAndAuthority + additional > MAX_RECORDS) {
            throw new MalformedException();
        }
        Optional<Query.Edns> found = Optional.empty();
        for (int i = 0; i < answerAndAuthority + additional; i++) {
            boolean isRoot = skipName();
            int type = nextShort();
            int payload = nextShort();
            int extended = nextShort();
            int extendedFlags = nextShort();
            int length = nextShort();
            int dataStart = position;
            skip(length);
            if (type == RecordType.SOA && length >= SOA_FIXED_BYTES) {
                serial = OptionalLong.of(unsignedInt(position - SOA_FIXED_BYTES));
            }
            if (type == RecordType.TSIG) {
                // TSIG signs everything before it, so it must be the last record (RFC 8945 §5.1).
                if (i != answerAndAuthority + additional - 1 || additional == 0) {
                    throw new MalformedException();
                }
                signed = true;
            }
            if (type == RecordType.OPT && i >= answerAndAuthority) {
                if (found.isPresent() || !isRoot) {
                    throw new MalformedException();
                }
                found =
                        Optional.of(
                                new Query.Edns(
                                        payload,
                                        extended & 0xff,
                                        (extendedFlags & 0x8000) != 0,
                                        readOptions(dataStart, dataStart + length)));
            }
        }
        return found;
    }

    /** Reads the EDNS options. Allocates nothing in the common case that there are none. */
    private List<EdnsOption> readOptions(int from, int to) {
        if (from == to) {
            return List.of();
        }
        List<EdnsOption> options = new ArrayList<>();
        for (int offset = from; offset < to; ) {
            if (to - offset < 4) {
                throw new MalformedException();
            }
            int length = unsignedShort(offset + 2);
            if (length > to - offset - 4) {
                throw new MalformedException();
            }
            options.add(
                    new EdnsOption(
                            unsignedShort(offset),
                            Arrays.copyOfRange(bytes, offset + 4, offset + 4 + length)));
            offset += 4 + length;
        }
        return List.copyOf(options);
    }

    /** Skips a possibly compressed name. Returns true if it is the root. */
    private boolean skipName() {
        int start = position;
        while (true) {
            int length = nextByte();
            if (length == 0) {
                return position == start + 1;
            }
            if ((length & 0xc0) == 0xc0) {
                skip(1);
                return false;
            }
            if (length > 63) {
                throw new MalformedException();
            }
            skip(length);
        }
    }

    private int nextByte() {
        if (position >= end) {
            throw new MalformedException();
        }
        return bytes[position++] & 0xff;
    }

    private int nextShort() {
        return nextByte() << 8 | nextByte();
    }

    private void skip(int count) {
        if (count > end - position) {
            throw new MalformedException();
        }
        position += count;
    }

    private long unsignedInt(int offset) {
        return (long) unsignedShort(offset) << 16 | unsignedShort(offset + 2);
    }

    private int unsignedShort(int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }
}
