package dev.portolan.replication.mover;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A frame of the snapshot transfer protocol: magic, version, type, length, payload, and a CRC-32C
 * over the last three. The module's README specifies the protocol.
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
record MoverFrame(Type type, byte[] payload) {
    static final int VERSION = 2;

    /** Large enough for a 1 MiB page segment and its header. */
    static final int MAX_PAYLOAD_BYTES = (1 << 20) + 4096;

    private static final int MAGIC = 0x50_4d_56_52; // PMVR

    /** The frame types and their wire codes. A code must never be reassigned. */
    enum Type {
        HELLO(2),
        WELCOME(3),
        REFUSED(4),
        MANIFEST(5),
        NEED(6),
        NEED_END(7),
        PAGES(8),
        COMMIT(9),
        STORED(10);

        private final int code;

        Type(int code) {
            this.code = code;
        }

        static Type of(int code) throws IOException {
            for (Type type : values()) {
                if (type.code == code) {
                    return type;
                }
            }
            throw new IOException("frame of unknown type " + code);
        }
    }

    void write(DataOutputStream out) throws IOException {
        write(out, type, payload, payload.length);
    }

    /** Writes a frame from the first {@code length} bytes of a reusable buffer. */
    static void write(DataOutputStream out, Type type, byte[] payload, int length)
            throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(VERSION);
        out.writeByte(type.code);
        out.writeInt(length);
        out.write(payload, 0, length);
        out.writeInt(checksum(type, payload, length));
    }

    /**
     * Reads one frame.
     *
     * @throws IOException if it is malformed, corrupt, too large or truncated
     */
    static MoverFrame read(DataInputStream in) throws IOException {
        int magic = in.readInt();
        if (magic != MAGIC) {
            throw new IOException("the peer does not speak the mover protocol: wrong magic number");
        }
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException(
                    "unsupported mover protocol version " + version + "; expected " + VERSION);
        }
        Type type = Type.of(in.readUnsignedByte());
        int length = in.readInt();
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new IOException(
                    "received a frame of " + length + " bytes; the limit is " + MAX_PAYLOAD_BYTES);
        }
        byte[] payload = new byte[length];
        try {
            in.readFully(payload);
        } catch (EOFException e) {
            throw new IOException("the connection ended within a frame", e);
        }
        if (in.readInt() != checksum(type, payload, length)) {
            throw new IOException("corrupt frame: checksum mismatch");
        }
        return new MoverFrame(type, payload);
    }

    /**
     * Reads a frame that must have the given type.
     *
     * @throws TransferRefusedException with the peer's reason, if the frame is REFUSED
     */
    static MoverFrame expect(DataInputStream in, Type type) throws IOException {
        MoverFrame frame = read(in);
        if (frame.type == Type.REFUSED) {
            throw new TransferRefusedException(frame.text());
        }
        if (frame.type != type) {
            throw new IOException("got " + frame.type + " instead of " + type);
        }
        return frame;
    }

    String text() {
        return new String(payload, java.nio.charset.StandardCharsets.UTF_8);
    }

    ByteBuffer buffer() {
        return ByteBuffer.wrap(payload);
    }

    private static int checksum(Type type, byte[] payload, int length) {
        var crc = new CRC32C();
        crc.update(type.code);
        crc.update(ByteBuffer.allocate(4).putInt(length).flip());
        crc.update(payload, 0, length);
        return (int) crc.getValue();
    }
}
