package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.Question;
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
final class StreamConnection implements Connection {
    private final Socket socket;
    private final DeadlineInput timed;
    private final DataInputStream input;
    private final OutputStream output;

    /**
 * Takes ownership of a connected socket.
 */
    StreamConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.timed = new DeadlineInput(socket);
        this.input = new DataInputStream(new BufferedInputStream(timed));
        this.output = socket.getOutputStream();
    }

    @Override
    public Reply ask(Question question, Duration timeout, String source) throws IOException {
        timed.expireIn(timeout);
        byte[] bytes = question.bytes();
        output.write(
                ByteBuffer.allocate(2 + bytes.length)
                        .putShort((short) bytes.length)
                        .put(bytes)
                        .array());
        output.flush();
        byte[] answer = new byte[input.readUnsignedShort()];
        input.readFully(answer);
        return question.read(answer, answer.length, source);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
