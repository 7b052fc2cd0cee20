package dev.portolan.model.net;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The body of a unary gRPC call: one uncompressed message behind a flag and a length. Clients of
 * untrusted servers read it themselves, because Vert.x buffers or inflates a compressed message
 * without a limit. Pure.
 *
 * @see <a href="https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md">gRPC over
 *     HTTP/2</a>
 */
public final class GrpcFrame {
    public static final int PREFIX_BYTES = 5;

    private GrpcFrame() {}

    public static byte[] wrap(byte[] message) {
        return ByteBuffer.allocate(PREFIX_BYTES + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /**
     * Returns the message of a response.
     *
     * @param status the value of {@code grpc-status}
     * @throws IllegalArgumentException if the call failed, or the body is not one plain message
     */
    public static byte[] unwrap(String status, byte[] body) {
        checkArgument(status.equals("0"), "the call ended with the gRPC status %s", status);
        checkArgument(
                body.length >= PREFIX_BYTES
                        && body[0] == 0
                        && ByteBuffer.wrap(body).getInt(1) == body.length - PREFIX_BYTES,
                "the response is compressed, or not one message");
        return Arrays.copyOfRange(body, PREFIX_BYTES, body.length);
    }
}
