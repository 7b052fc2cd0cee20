package dev.portolan.control.raft.peer;

import dev.portolan.control.raft.wire.WireFormatException;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The 16-byte header of a frame, big-endian: version, frame type, message kind and a reserved zero
 * (1 byte each), payload length (4) and ID (8).
 *
 * @param kind the {@link MessageKind} code, or 0 in a protocol error
 * @param length the payload length, at most {@link #MAX_PAYLOAD_BYTES}
 * @param id the request ID, which the reply repeats; in a one-way message, the sender's received
 *     byte count for {@link PeerFlowControl}
 */
record FrameHeader(FrameType type, int kind, int length, long id) {
    static final int BYTES = 16;
    static final int MAX_PAYLOAD_BYTES = 4 * 1024 * 1024;

    /** The protocol version. Increment it for any change that an older node would misread. */
    static final int VERSION = 2;

    void write(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeByte(type.code());
        out.writeByte(kind);
        out.writeByte(0);
        out.writeInt(length);
        out.writeLong(id);
    }

    /**
     * Reads a header.
     *
     * @throws WireFormatException if it is invalid or has another protocol version
     */
    static FrameHeader read(DataInput in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new WireFormatException(
                    "a frame of version " + version + "; this node speaks version " + VERSION);
        }
        int code = in.readUnsignedByte();
        FrameType type = FrameType.of(code);
        if (type == null) {
            throw new WireFormatException("a frame of unknown type " + code);
        }
        int kind = in.readUnsignedByte();
        int reserved = in.readUnsignedByte();
        if (reserved != 0) {
            throw new WireFormatException(
                    "a frame with " + reserved + " in the reserved byte; expected 0");
        }
        int length = in.readInt();
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new WireFormatException(
                    "a frame of "
                            + Integer.toUnsignedString(length)
                            + " bytes; the limit is "
                            + MAX_PAYLOAD_BYTES);
        }
        return new FrameHeader(type, kind, length, in.readLong());
    }
}
