package dev.portolan.control.raft.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * An encoder for one binary message. Numbers are big-endian. Strings (UTF-8) and byte arrays are
 * length-prefixed.
 */
public final class WireWriter {
    private static final int INITIAL_CAPACITY = 256;

    private ByteBuffer out = ByteBuffer.allocate(INITIAL_CAPACITY);

    /** Writes an unsigned byte. */
    public void writeByte(int tag) {
        ensureCapacity(1).put((byte) tag);
    }

    public void writeBoolean(boolean flag) {
        writeByte(flag ? 1 : 0);
    }

    public void writeInt(int number) {
        ensureCapacity(Integer.BYTES).putInt(number);
    }

    public void writeLong(long number) {
        ensureCapacity(Long.BYTES).putLong(number);
    }

    public void writeBytes(byte[] content) {
        ensureCapacity(Integer.BYTES + content.length).putInt(content.length).put(content);
    }

    /**
     * Writes a string.
     *
     * @throws IllegalArgumentException if it exceeds {@link WireReader#MAX_STRING_BYTES}
     */
    public void writeString(String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (content.length > WireReader.MAX_STRING_BYTES) {
            throw new IllegalArgumentException(
                    "string of " + content.length + " bytes is too long to encode");
        }
        ensureCapacity(Short.BYTES + content.length).putShort((short) content.length).put(content);
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[out.position()];
        out.get(0, bytes);
        return bytes;
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (out.remaining() < bytes) {
            int needed = Math.addExact(out.position(), bytes);
            out = ByteBuffer.allocate(Math.max(needed, 2 * out.capacity())).put(out.flip());
        }
        return out;
    }
}
