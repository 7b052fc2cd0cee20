package dev.portolan.control.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One frame of the peer protocol: a header and its payload. Compared by identity.
 */
final class Frame {
    /**
 * The limit on the text of an error frame.
 */
    static final int LONGEST_REASON = 1_024;

    private static final int PIECE = 64 * 1024;

    /**
 * The minimum time between progress callbacks while a payload is being read.
 */
    private static final long NOTICE = 50_000_000;

    private final FrameHeader header;
    private final byte[] payload;

    private Frame(FrameHeader header, byte[] payload) {
        this.header = header;
        this.payload = payload;
    }

    static Frame of(FrameType type, int kind, long id, byte[] payload) {
        return new Frame(new FrameHeader(type, kind, payload.length, id), payload);
    }

    /**
 * Creates an error frame, truncating the reason to fit.
 */
    static Frame because(FrameType type, int kind, long id, String reason) {
        int characters = Math.min(reason.length(), LONGEST_REASON / 4);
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

    static byte[] payload(DataInputStream in, int length) throws IOException {
        return payload(in, length, () -> {});
    }

    /**
 * Reads a payload.
 * @param arriving called periodically while a slow read makes progress
 */
    static byte[] payload(DataInputStream in, int length, Runnable arriving) throws IOException {
        byte[] payload = new byte[Math.min(length, PIECE)];
        in.readFully(payload);
        long noticed = System.nanoTime();
        for (int read = payload.length; read < length; ) {
            // Grow the buffer as data arrives, because the declared length is untrusted.
            payload = Arrays.copyOf(payload, (int) Math.min(length, 2L * payload.length));
            while (read < payload.length) {
                int piece = Math.min(PIECE, payload.length - read);
                in.readFully(payload, read, piece);
                read += piece;
                long now = System.nanoTime();
                if (now - noticed >= NOTICE) {
                    noticed = now;
                    arriving.run();
                }
            }
        }
        return payload;
    }

    static String reason(DataInputStream in, int length) throws IOException {
        if (length > LONGEST_REASON) {
            throw new MalformedException("error text of " + length + " bytes is too long");
        }
        return new String(payload(in, length), StandardCharsets.UTF_8);
    }
}
