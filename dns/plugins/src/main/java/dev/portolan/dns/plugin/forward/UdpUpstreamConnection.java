package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.WireParseException;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** A UDP socket connected to one upstream, with its own source port. */
final class UdpUpstreamConnection implements UpstreamConnection {
    private static final int MAX_DATAGRAM_BYTES = 4096;

    private final DatagramSocket socket;
    private final byte[] buffer = new byte[MAX_DATAGRAM_BYTES];

    private UdpUpstreamConnection(DatagramSocket socket) {
        this.socket = socket;
    }

    /**
     * Opens a socket.
     *
     * @param localAddress the address to bind; port 0 selects an ephemeral port
     */
    static UdpUpstreamConnection open(InetSocketAddress upstream, InetSocketAddress localAddress)
            throws IOException {
        var socket = new DatagramSocket(localAddress);
        try {
            socket.connect(upstream);
            return new UdpUpstreamConnection(socket);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Sends a query and waits for the response. Ignores datagrams whose header does not match,
     * because they may be spoofed.
     */
    @Override
    public Reply exchange(UpstreamQuery upstreamQuery, Duration timeout, String source)
            throws IOException {
        socket.send(new DatagramPacket(upstreamQuery.bytes(), upstreamQuery.bytes().length));
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            long remainingMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
            if (remainingMillis <= 0) {
                throw new SocketTimeoutException("no answer within " + timeout.toMillis() + " ms");
            }
            socket.setSoTimeout((int) remainingMillis);
            var packet = new DatagramPacket(buffer, buffer.length);
            socket.receive(packet);
            if (upstreamQuery.isAnsweredBy(buffer, packet.getLength())) {
                return parseResponse(upstreamQuery, packet.getLength(), source);
            }
        }
    }

    /**
     * Parses the received datagram. An incomplete message becomes an empty response with the TC
     * flag, so that the client retries over TCP.
     */
    private Reply parseResponse(UpstreamQuery upstreamQuery, int length, String source)
            throws IOException {
        try {
            return upstreamQuery.parseResponse(buffer, length, source);
        } catch (WireParseException e) {
            return Reply.empty(ResponseCode.NOERROR, HeaderFlags.TRUNCATED, source, "");
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
