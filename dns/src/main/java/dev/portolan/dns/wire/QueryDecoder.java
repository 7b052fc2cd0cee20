package dev.portolan.dns.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The decoder for query packets. Never throws on bad input, and reads every byte at most twice.
 */
public final class QueryDecoder {
    private static final int HEADER = 12;
    private static final int FLAG_RESPONSE = 0x8000;
    private static final int HEADER_FLAGS =
            Flags.RECURSION_DESIRED | Flags.AUTHENTIC_DATA | Flags.CHECKING_DISABLED;
    private static final int MAX_RECORDS = 64;

    /**
 * The size of the serial and the four timers at the end of an SOA record.
 */
    private static final int SOA_NUMBERS = 20;

    private final byte[] bytes;
    private final int end;
    private int at;
    private boolean signed;
    private OptionalLong serial = OptionalLong.empty();

    private QueryDecoder(byte[] bytes, int length) {
        this.bytes = bytes;
        this.end = length;
    }

    /**
 * The outcome of decoding a packet.
 */
    public sealed interface Result {
        /**
 * A well-formed query.
 */
        record Asked(Query query) implements Result {}

        /**
 * A malformed query, with the header fields needed for an error response.
 */
        record Unreadable(int id, int opcode, boolean recursionDesired, int responseCode)
                implements Result {}

        /**
 * A response, or a packet shorter than a header. Answering it could start an endless loop between two servers.
 */
        record Ignored() implements Result {}
    }

    private static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Malformed() {
            super("malformed", null, false, false);
        }
    }

    public static Result decode(byte[] bytes, int length) {
        return new QueryDecoder(bytes, length).decode();
    }

    private Result decode() {
        if (end < HEADER) {
            return new Result.Ignored();
        }
        int id = unsignedShort(0);
        int flags = unsignedShort(2);
        if ((flags & FLAG_RESPONSE) != 0) {
            return new Result.Ignored();
        }
        int opcode = flags >> 11 & 0xf;
        boolean recursionDesired = (flags & Flags.RECURSION_DESIRED) != 0;
        int questions = unsignedShort(4);
        if (questions != 1) {
            int code = questions == 0 ? ResponseCode.SERVFAIL : ResponseCode.FORMERR;
            return new Result.Unreadable(id, opcode, recursionDesired, code);
        }
        try {
            at = HEADER;
            DomainName name = name();
            int type = nextShort();
            int recordClass = nextShort();
            Optional<Query.Edns> edns =
                    edns(unsignedShort(6) + unsignedShort(8), unsignedShort(10));
            return new Result.Asked(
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
        } catch (Malformed e) {
            return new Result.Unreadable(id, opcode, recursionDesired, ResponseCode.FORMERR);
        }
    }

    /**
 * Reads the query name. Compression is invalid here, because no earlier name exists to point to.
 */
    private DomainName name() {
        int start = at;
        while (true) {
            int length = nextByte();
            if (length == 0) {
                break;
            }
            if (length > 63) {
                throw new Malformed();
            }
            skip(length);
            if (at - start > 254) {
                throw new Malformed();
            }
        }
        return DomainName.ofWire(Arrays.copyOfRange(bytes, start, at));
    }

/**
 * Scans the records after the question, notes any SOA serial and TSIG, and returns the OPT record.
 */
    private Optional<Query.Edns> edns(int before, int additional) {
        if (before + additional > MAX_RECORDS) {
            throw new Malformed();
        }
        Optional<Query.Edns> found = Optional.empty();
        for (int i = 0; i < before + additional; i++) {
            boolean root = skipName();
            int type = nextShort();
            int payload = nextShort();
            int extended = nextShort();
            int extendedFlags = nextShort();
            int length = nextShort();
            int data = at;
            skip(length);
            if (type == RecordType.SOA && length >= SOA_NUMBERS) {
                serial = OptionalLong.of(unsignedInt(at - SOA_NUMBERS));
            }
            if (type == RecordType.TSIG) {
                // TSIG signs everything before it, so it must be the last record (RFC 8945 §5.1).
                if (i != before + additional - 1 || additional == 0) {
                    throw new Malformed();
                }
                signed = true;
            }
            if (type == RecordType.OPT && i >= before) {
                if (found.isPresent() || !root) {
                    throw new Malformed();
                }
                found =
                        Optional.of(
                                new Query.Edns(
                                        payload,
                                        extended & 0xff,
                                        (extendedFlags & 0x8000) != 0,
                                        options(data, data + length)));
            }
        }
        return found;
    }

    /**
 * Reads the EDNS options. Allocates nothing in the common case that there are none.
 */
    private List<EdnsOption> options(int from, int to) {
        if (from == to) {
            return List.of();
        }
        List<EdnsOption> options = new ArrayList<>();
        for (int option = from; option < to; ) {
            if (to - option < 4) {
                throw new Malformed();
            }
            int length = unsignedShort(option + 2);
            if (length > to - option - 4) {
                throw new Malformed();
            }
            options.add(
                    new EdnsOption(
                            unsignedShort(option),
                            Arrays.copyOfRange(bytes, option + 4, option + 4 + length)));
            option += 4 + length;
        }
        return options;
    }

    /**
 * Skips a possibly compressed name. Returns true if it is the root.
 */
    private boolean skipName() {
        int start = at;
        while (true) {
            int length = nextByte();
            if (length == 0) {
                return at == start + 1;
            }
            if ((length & 0xc0) == 0xc0) {
                skip(1);
                return false;
            }
            if (length > 63) {
                throw new Malformed();
            }
            skip(length);
        }
    }

    private int nextByte() {
        if (at >= end) {
            throw new Malformed();
        }
        return bytes[at++] & 0xff;
    }

    private int nextShort() {
        return nextByte() << 8 | nextByte();
    }

    private void skip(int count) {
        if (count > end - at) {
            throw new Malformed();
        }
        at += count;
    }

    private long unsignedInt(int offset) {
        return (long) unsignedShort(offset) << 16 | unsignedShort(offset + 2);
    }

    private int unsignedShort(int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }
}
