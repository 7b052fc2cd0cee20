package dev.portolan.chaos.dns;

import java.io.ByteArrayOutputStream;

/**
 * Writes DNS wire data without validation, so that it can build malformed messages.
 */
final class WireWriter {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);

    WireWriter octet(int value) {
        bytes.write(value);
        return this;
    }

    WireWriter number(int value) {
        return octet(value >> 8).octet(value);
    }

    WireWriter raw(byte[] value) {
        bytes.writeBytes(value);
        return this;
    }

    /**
 * Writes a 16-bit length followed by the bytes.
 */
    WireWriter counted(byte[] value) {
        return number(value.length).raw(value);
    }

    byte[] toBytes() {
        return bytes.toByteArray();
    }
}
