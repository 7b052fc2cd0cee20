package dev.portolan.control.peer;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * A decoder for the output of {@link WireWriter} that is safe on untrusted input. It throws only {@link MalformedException}, and its allocations are bounded by the message size.
 */
public final class WireReader {
    public static final int LONGEST_TEXT = 1_024;

    private final ByteBuffer in;

    public WireReader(byte[] bytes) {
        this.in = ByteBuffer.wrap(bytes);
    }

    /**
 * Reads an unsigned byte.
 */
    public int tag() {
        need(1);
        return in.get() & 0xff;
    }

    public boolean flag() {
        int tag = tag();
        if (tag > 1) {
            throw malformed("invalid boolean " + tag);
        }
        return tag == 1;
    }

    /**
 * Reads a one-byte ordinal and returns that element of {@code choices}.
 */
    public <T> T choice(T[] choices) {
        int place = tag();
        if (place >= choices.length) {
            throw malformed("ordinal " + place + " is out of range for " + choices.length + " values");
        }
        return choices[place];
    }

    public int integer() {
        need(Integer.BYTES);
        return in.getInt();
    }

    public long number() {
        need(Long.BYTES);
        return in.getLong();
    }

    public long natural() {
        long number = number();
        if (number < 0) {
            throw malformed(number + " is negative");
        }
        return number;
    }

    /**
 * Reads an element count and checks that the remaining input can hold that many elements.
 */
    public int count(int size) {
        int count = integer();
        if (count < 0 || count > in.remaining() / size) {
            throw malformed("element count " + Integer.toUnsignedString(count) + " exceeds the remaining input");
        }
        return count;
    }

    public byte[] bytes() {
        byte[] content = new byte[count(1)];
        in.get(content);
        return content;
    }

    public String text() {
        need(Short.BYTES);
        int length = in.getShort() & 0xffff;
        if (length > LONGEST_TEXT) {
            throw malformed("string of " + length + " bytes is too long");
        }
        need(length);
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(content).toString();
        } catch (CharacterCodingException e) {
            throw new MalformedException("at byte " + in.position() + ": string is not valid UTF-8", e);
        }
    }

    /**
 * Throws {@link MalformedException} if unread bytes remain.
 */
    public void end() {
        if (in.hasRemaining()) {
            throw malformed(in.remaining() + " trailing bytes");
        }
    }

    /**
 * Returns an exception that includes the current offset.
 */
    public MalformedException malformed(String what) {
        return new MalformedException("at byte " + in.position() + ": " + what);
    }

    private void need(int bytes) {
        if (in.remaining() < bytes) {
            throw malformed("unexpected end of input");
        }
    }
}
