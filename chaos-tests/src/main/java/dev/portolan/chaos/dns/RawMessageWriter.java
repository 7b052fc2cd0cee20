package dev.portolan.chaos.dns;

import java.io.ByteArrayOutputStream;

/** Writes DNS wire data without validation, so that it can build malformed messages. */
final class RawMessageWriter {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);

    RawMessageWriter writeByte(int value) {
        bytes.write(value);
        return this;
    }

    RawMessageWriter writeShort(int value) {
        return writeByte(value >> 8).writeByte(value);
    }

    RawMessageWriter writeBytes(byte[] value) {
        bytes.writeBytes(value);
        return this;
    }

    /** Writes a 16-bit length followed by the bytes. */
    RawMessageWriter writeLengthPrefixed(byte[] value) {
        return writeShort(value.length).writeBytes(value);
    }

    byte[] toBytes() {
        return bytes.toByteArray();
    }
}
