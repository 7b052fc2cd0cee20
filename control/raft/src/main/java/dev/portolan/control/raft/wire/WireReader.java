package dev.portolan.control.raft.wire;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * A decoder for the output of {@link WireWriter} that is safe on untrusted input. It throws only
 * {@link WireFormatException}, and its allocations are bounded by the message size.
 */
public final class WireReader {
    public static final int MAX_STRING_BYTES = 1_024;

    private final ByteBuffer in;

    public WireReader(byte[] bytes) {
        this.in = ByteBuffer.wrap(bytes);
    }

    /** Reads an unsigned byte. */
    public int readByte() {
        require(1);
        return in.get() & 0xff;
    }

    public boolean readBoolean() {
        int tag = readByte();
        if (tag > 1) {
            throw malformed("invalid boolean " + tag);
        }
        return tag == 1;
    }

    /** Reads a one-byte ordinal and returns that element of {@code choices}. */
    public <T> T readEnum(T[] choices) {
        int ordinal = readByte();
        if (ordinal >= choices.length) {
            throw malformed(
                    "ordinal " + ordinal + " is out of range for " + choices.length + " values");
        }
        return choices[ordinal];
    }

    public int readInt() {
        require(Integer.BYTES);
        return in.getInt();
    }

    public long readLong() {
        require(Long.BYTES);
        return in.getLong();
    }

    public long readNonNegativeLong() {
        long number = readLong();
        if (number < 0) {
            throw malformed(number + " is negative");
        }
        return number;
    }

    /** Reads an element count and checks that the remaining input can hold that many elements. */
    public int readCount(int minElementBytes) {
        int count = readInt();
        if (count < 0 || count > in.remaining() / minElementBytes) {
            throw malformed(
                    "element count "
                            + Integer.toUnsignedString(count)
                            + " exceeds the remaining input");
        }
        return count;
    }

    public byte[] readBytes() {
        byte[] content = new byte[readCount(1)];
        in.get(content);
        return content;
    }

    public String readString() {
        require(Short.BYTES);
        int length = in.getShort() & 0xffff;
        if (length > MAX_STRING_BYTES) {
            throw malformed("string of " + length + " bytes is too long");
        }
        require(length);
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(content).toString();
        } catch (CharacterCodingException e) {
            throw new WireFormatException(
                    "at byte " + in.position() + ": string is not valid UTF-8", e);
        }
    }

    /** Throws {@link WireFormatException} if unread bytes remain. */
    public void expectEnd() {
        if (in.hasRemaining()) {
            throw malformed(in.remaining() + " trailing bytes");
        }
    }

    /** Returns an exception that includes the current offset. */
    public WireFormatException malformed(String description) {
        return new WireFormatException("at byte " + in.position() + ": " + description);
    }

    private void require(int bytes) {
        if (in.remaining() < bytes) {
            throw malformed("unexpected end of input");
        }
    }
}
