package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.Reply;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A connection that exchanges length-prefixed DNS messages over TCP (RFC 7766) or TLS (RFC 7858).
 */
final class TcpUpstreamConnection implements UpstreamConnection {
    private final Socket socket;
    private final DataInputStream input;
    private final OutputStream output;

    /** Takes ownership of a socket from {@link UpstreamDialer}. */
    TcpUpstreamConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.output = socket.getOutputStream();
    }

    @Override
    public Reply exchange(UpstreamQuery upstreamQuery, Duration timeout, String source)
            throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        byte[] bytes = upstreamQuery.bytes();
        output.write(
                ByteBuffer.allocate(2 + bytes.length)
                        .putShort((short) bytes.length)
                        .put(bytes)
                        .array());
        output.flush();
        // A response with another ID repeats an earlier one. The socket's deadline ends the loop.
        byte[] responseBytes;
        do {
            responseBytes = new byte[input.readUnsignedShort()];
            input.readFully(responseBytes);
        } while (!upstreamQuery.isAnsweredBy(responseBytes, responseBytes.length));
        return upstreamQuery.parseResponse(responseBytes, responseBytes.length, source);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
