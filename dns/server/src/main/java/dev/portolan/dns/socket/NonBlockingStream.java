package dev.portolan.dns.socket;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The non-blocking byte stream of one connection, in plaintext or over TLS. Not thread-safe. */
public interface NonBlockingStream {
    /** The free space that {@link #read} needs in its destination buffer. */
    int READ_BUFFER_BYTES = 96 << 10;

    /**
     * Appends the available bytes to a buffer. Returns their number, which may be 0, or -1 at the
     * end of the stream.
     */
    int read(ByteBuffer destination) throws IOException;

    /** Consumes all bytes. Any that the socket does not accept are queued for {@link #flush}. */
    void write(ByteBuffer bytes) throws IOException;

    /** Writes the queued bytes. Returns false if some remain because the socket is full. */
    boolean flush() throws IOException;

    /** Returns the approximate memory of the stream, with the bytes that it has queued. */
    long retainedBytes();

    /**
     * Sends {@code close_notify} on a TLS stream and releases resources. Does not close the
     * channel.
     */
    void shutdown() throws IOException;
}
