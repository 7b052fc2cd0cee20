package dev.portolan.dns.plugin.dnstap;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The sender side of Frame Streams, the transport of dnstap: a handshake followed by
 * length-prefixed frames. Blocking and not thread-safe.
 *
 * @see <a href="https://farsightsec.github.io/fstrm/">Frame Streams</a>
 */
final class FrameStreamWriter {
    private static final byte[] DNSTAP_CONTENT_TYPE =
            "protobuf:dnstap.Dnstap".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 64 << 10;

    /** A frame length of zero announces a control frame. */
    private static final int ESCAPE = 0;

    private static final int ACCEPT = 1;
    private static final int START = 2;
    private static final int STOP = 3;
    private static final int READY = 4;
    private static final int FINISH = 5;

    private static final int FIELD_CONTENT_TYPE = 1;
    private static final int MAX_CONTROL_FRAME_BYTES = 512;

    private final DataInputStream input;
    private final DataOutputStream output;

    private FrameStreamWriter(InputStream input, OutputStream output) {
        this.input = new DataInputStream(input);
        this.output = new DataOutputStream(new BufferedOutputStream(output, BUFFER_BYTES));
    }

    /**
     * Performs the READY, ACCEPT, START handshake.
     *
     * @throws IOException if I/O fails or the collector does not accept dnstap
     */
    static FrameStreamWriter handshake(InputStream input, OutputStream output) throws IOException {
        var stream = new FrameStreamWriter(input, output);
        stream.writeControlFrame(READY, true);
        stream.expectControlFrame(ACCEPT);
        stream.writeControlFrame(START, true);
        return stream;
    }

    /** Buffers a data frame. Call {@link #flush} to ensure that it is sent. */
    void write(byte[] frame) throws IOException {
        output.writeInt(frame.length);
        output.write(frame);
    }

    void flush() throws IOException {
        output.flush();
    }

    /** Sends STOP and waits for FINISH. */
    void finish() throws IOException {
        writeControlFrame(STOP, false);
        expectControlFrame(FINISH);
    }

    private void writeControlFrame(int type, boolean withContentType) throws IOException {
        output.writeInt(ESCAPE);
        output.writeInt(withContentType ? 12 + DNSTAP_CONTENT_TYPE.length : 4);
        output.writeInt(type);
        if (withContentType) {
            output.writeInt(FIELD_CONTENT_TYPE);
            output.writeInt(DNSTAP_CONTENT_TYPE.length);
            output.write(DNSTAP_CONTENT_TYPE);
        }
        output.flush();
    }

    private void expectControlFrame(int type) throws IOException {
        int escape = input.readInt();
        int length = input.readInt();
        if (escape != ESCAPE || length < 4 || length > MAX_CONTROL_FRAME_BYTES) {
            throw new IOException("the collector sent an invalid Frame Streams control header");
        }
        byte[] frame = input.readNBytes(length);
        if (frame.length < length || frame[3] != type) {
            throw new IOException(
                    "the collector sent an incomplete or unexpected Frame Streams control frame");
        }
        if (type == ACCEPT && !acceptsDnstap(frame)) {
            throw new IOException(
                    "the collector does not accept the content type "
                            + new String(DNSTAP_CONTENT_TYPE, StandardCharsets.US_ASCII));
        }
    }

    /** Returns true if an ACCEPT frame lists the dnstap content type, or lists no type at all. */
    private static boolean acceptsDnstap(byte[] accept) {
        ByteBuffer fields = ByteBuffer.wrap(accept, 4, accept.length - 4);
        boolean acceptsAnyType = true;
        while (fields.remaining() >= 8) {
            int field = fields.getInt();
            byte[] value = new byte[Math.clamp(fields.getInt(), 0, fields.remaining())];
            fields.get(value);
            if (field == FIELD_CONTENT_TYPE && Arrays.equals(value, DNSTAP_CONTENT_TYPE)) {
                return true;
            }
            acceptsAnyType &= field != FIELD_CONTENT_TYPE;
        }
        return acceptsAnyType;
    }
}
