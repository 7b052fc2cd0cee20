package dev.portolan.control.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

import javax.net.ssl.SSLSocket;

/**
 * The exchange that follows the TLS handshake. Each side sends a magic number, its protocol version and a rejection reason, which is empty if it accepts the peer.
 * 
 * <p>The server sends first, because a client whose certificate was rejected reliably sees the TLS alert on a read but not on a write.
 */
final class Greeting {
    private static final int MAGIC = 0x504f5254;

    private Greeting() {}

    /**
 * Runs the server side.
 * @param objection the reason to reject the peer, or an empty string
 * @throws IOException if either side rejects the other
 */
    static void answer(SSLSocket socket, String objection) throws IOException {
        send(socket, objection);
        expectWelcome(socket);
    }

    /**
 * Runs the client side, with the same contract as {@link #answer}.
 */
    static void call(SSLSocket socket, String objection) throws IOException {
        expectWelcome(socket);
        send(socket, objection);
    }

    private static void send(SSLSocket socket, String objection) throws IOException {
        byte[] words = objection.getBytes(StandardCharsets.UTF_8);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(MAGIC);
        out.writeByte(FrameHeader.VERSION);
        out.writeShort(words.length);
        out.write(words);
        out.flush();
        if (!objection.isEmpty()) {
            throw new IOException(objection);
        }
    }

    private static void expectWelcome(SSLSocket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (in.readInt() != MAGIC) {
            throw new IOException(
                    socket.getRemoteSocketAddress() + " is not a node of a control cluster");
        }
        int version = in.readUnsignedByte();
        if (version != FrameHeader.VERSION) {
            throw new IOException(
                    socket.getRemoteSocketAddress() + " uses peer protocol version " + version + "; this node uses version " + FrameHeader.VERSION);
        }
        String theirs = Frame.reason(in, in.readUnsignedShort());
        if (!theirs.isEmpty()) {
            throw new IOException("rejected by the peer: " + theirs);
        }
    }
}
