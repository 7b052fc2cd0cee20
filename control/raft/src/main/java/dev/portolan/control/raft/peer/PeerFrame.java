package dev.portolan.control.raft.peer;

import dev.portolan.control.raft.wire.WireFormatException;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** One frame of the peer protocol: a header and its payload. Compared by identity. */
final class PeerFrame {
    /** The limit on the text of an error frame. */
    static final int MAX_REASON_BYTES = 1_024;

    private static final int CHUNK_BYTES = 64 * 1024;

    /** The minimum time between progress callbacks while a payload is being read. */
    private static final long PROGRESS_INTERVAL_NANOS = 50_000_000;

    private final FrameHeader header;
    private final byte[] payload;

    private PeerFrame(FrameHeader header, byte[] payload) {
        this.header = header;
        this.payload = payload;
    }

    static PeerFrame of(FrameType type, int kind, long id, byte[] payload) {
        return new PeerFrame(new FrameHeader(type, kind, payload.length, id), payload);
    }

    /** Creates an error frame, truncating the reason to fit. */
    static PeerFrame withReason(FrameType type, int kind, long id, String reason) {
        int characters = Math.min(reason.length(), MAX_REASON_BYTES / 4);
        return of(type, kind, id, reason.substring(0, characters).getBytes(StandardCharsets.UTF_8));
    }

    FrameHeader header() {
        return header;
    }

    FrameType type() {
        return header.type();
    }

    byte[] payload() {
        return payload;
    }

    void write(DataOutputStream out) throws IOException {
        header.write(out);
        out.write(payload);
    }

    static byte[] readPayload(DataInputStream in, int length) throws IOException {
        return readPayload(in, length, () -> {});
    }

    /**
     * Reads a payload.
     *
     * @param onProgress called periodically while a slow read makes progress
     */
    static byte[] readPayload(DataInputStream in, int length, Runnable onProgress)
            throws IOException {
        byte[] payload = new byte[Math.min(length, CHUNK_BYTES)];
        in.readFully(payload);
        long lastProgressAt = System.nanoTime();
        for (int read = payload.length; read < length; ) {
            // Grow the buffer as data arrives, because the declared length is untrusted.
            payload = Arrays.copyOf(payload, (int) Math.min(length, 2L * payload.length));
            while (read < payload.length) {
                int chunkBytes = Math.min(CHUNK_BYTES, payload.length - read);
                in.readFully(payload, read, chunkBytes);
                read += chunkBytes;
                long now = System.nanoTime();
                if (now - lastProgressAt >= PROGRESS_INTERVAL_NANOS) {
                    lastProgressAt = now;
                    onProgress.run();
                }
            }
        }
        return payload;
    }

    static String readReason(DataInputStream in, int length) throws IOException {
        if (length > MAX_REASON_BYTES) {
            throw new WireFormatException("error text of " + length + " bytes is too long");
        }
        return new String(readPayload(in, length), StandardCharsets.UTF_8);
    }
}
