package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.Question;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.WireParseException;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * A UDP socket connected to one upstream, with its own source port.
 */
final class UdpConnection implements Connection {
    private static final int LARGEST = 4096;

    private final DatagramSocket socket;
    private final byte[] buffer = new byte[LARGEST];

    private UdpConnection(DatagramSocket socket) {
        this.socket = socket;
    }

    /**
 * Opens a socket.
 * @param source the address to bind; port 0 selects an ephemeral port
 */
    static UdpConnection open(InetSocketAddress upstream, InetSocketAddress source)
            throws IOException {
        var socket = new DatagramSocket(source);
        try {
            socket.connect(upstream);
            return new UdpConnection(socket);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
 * Sends a query and waits for the response. Ignores datagrams whose header does not match, because they may be spoofed.
 */
    @Override
    public Reply ask(Question question, Duration timeout, String source) throws IOException {
        socket.send(new DatagramPacket(question.bytes(), question.bytes().length));
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            long left = (deadline - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                throw new SocketTimeoutException("no answer within " + timeout.toMillis() + " ms");
            }
            socket.setSoTimeout((int) left);
            var packet = new DatagramPacket(buffer, buffer.length);
            socket.receive(packet);
            if (question.isAnsweredBy(buffer, packet.getLength())) {
                return read(question, packet.getLength(), source);
            }
        }
    }

    /**
 * Parses the received datagram. An incomplete message becomes an empty response with the TC flag, so that the client retries over TCP.
 */
    private Reply read(Question question, int length, String source) throws IOException {
        try {
            return question.read(buffer, length, source);
        } catch (WireParseException e) {
            return Reply.bare(ResponseCode.NOERROR, Flags.TRUNCATED, source, "");
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
