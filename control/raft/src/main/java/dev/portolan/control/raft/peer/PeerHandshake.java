package dev.portolan.control.raft.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

import javax.net.ssl.SSLSocket;

/**
 * The exchange that follows the TLS handshake. Each side sends a magic number, its protocol version
 * and a rejection reason, which is empty if it accepts the peer.
 *
 * <p>The server sends first, because a client whose certificate was rejected reliably sees the TLS
 * alert on a read but not on a write.
 */
final class PeerHandshake {
    private static final int MAGIC = 0x504f5254;

    private PeerHandshake() {}

    /**
     * Runs the server side.
     *
     * @param rejection the reason to reject the peer, or an empty string
     * @throws IOException if either side rejects the other
     */
    static void asServer(SSLSocket socket, String rejection) throws IOException {
        send(socket, rejection);
        expectAcceptance(socket);
    }

    /** Runs the client side, with the same contract as {@link #asServer}. */
    static void asClient(SSLSocket socket, String rejection) throws IOException {
        expectAcceptance(socket);
        send(socket, rejection);
    }

    private static void send(SSLSocket socket, String rejection) throws IOException {
        byte[] reasonBytes = rejection.getBytes(StandardCharsets.UTF_8);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(MAGIC);
        out.writeByte(FrameHeader.VERSION);
        out.writeShort(reasonBytes.length);
        out.write(reasonBytes);
        out.flush();
        if (!rejection.isEmpty()) {
            throw new IOException(rejection);
        }
    }

    private static void expectAcceptance(SSLSocket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (in.readInt() != MAGIC) {
            throw new IOException(
                    socket.getRemoteSocketAddress() + " is not a node of a control cluster");
        }
        int version = in.readUnsignedByte();
        if (version != FrameHeader.VERSION) {
            throw new IOException(
                    socket.getRemoteSocketAddress()
                            + " uses peer protocol version "
                            + version
                            + "; this node uses version "
                            + FrameHeader.VERSION);
        }
        String peerRejection = PeerFrame.readReason(in, in.readUnsignedShort());
        if (!peerRejection.isEmpty()) {
            throw new IOException("rejected by the peer: " + peerRejection);
        }
    }
}
