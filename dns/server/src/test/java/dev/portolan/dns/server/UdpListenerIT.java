package dev.portolan.dns.server;

import static dev.portolan.dns.fixture.DnsTcpClient.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * Tests the UDP listener with blocking queries, which must not delay other queries and are limited
 * in number. Queries under {@code slow.} block in a plugin until the test releases them; queries
 * under {@code quick.} are answered at once.
 */
@Timeout(60)
class UdpListenerIT {
    private final StalledPlugin slow = new StalledPlugin();

    @Test
    void closeWaitsForQueriesInFlight() throws Exception {
        UdpListener listener = listen(InetAddress.getLoopbackAddress());
        try (var client = new DatagramSocket()) {
            client.setSoTimeout(20_000);
            client.connect(listener.address());
            byte[] first = query(1, "a.slow.").toWire();
            client.send(new DatagramPacket(first, first.length));
            slow.awaitQueries(1);
            for (int id = 2; id < 100; id++) {
                byte[] packet = query(id, "a.quick.").toWire();
                client.send(new DatagramPacket(packet, packet.length));
            }
            Thread closing = Thread.startVirtualThread(listener::close);
            for (int id = 2; id < 100; id++) {
                assertThat(receive(client).getHeader().getID()).isEqualTo(id);
            }
            slow.release();
            assertThat(receive(client).getHeader().getID()).isEqualTo(1);
            closing.join();
        }
    }

    /** A connected client accepts packets only from the address that it queried. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void asyncResponseComesFromQueriedAddress() throws Exception {
        try (UdpListener listener = listen(InetAddress.ofLiteral("0.0.0.0"));
                var client = new DatagramSocket()) {
            client.setSoTimeout(20_000);
            client.connect(InetAddress.ofLiteral("127.0.0.7"), listener.address().getPort());
            byte[] packet = query(1, "a.slow.").toWire();
            client.send(new DatagramPacket(packet, packet.length));
            slow.awaitQueries(1);
            slow.release();
            assertThat(receive(client).getHeader().getID()).isEqualTo(1);
        }
    }

    @Test
    void queriesBeyondTheWaitingLimitAreDropped() throws Exception {
        try (UdpListener listener = listen(InetAddress.getLoopbackAddress());
                var client = new DatagramSocket()) {
            client.setSoTimeout(20_000);
            client.connect(listener.address());
            byte[] blocking = query(1, "a.slow.").toWire();
            byte[] quick = query(2, "a.quick.").toWire();
            for (int sent = 1; sent <= 256; sent++) {
                client.send(new DatagramPacket(blocking, blocking.length));
                if (sent % 64 == 0) {
                    client.send(new DatagramPacket(quick, quick.length));
                    assertThat(receive(client).getHeader().getID()).isEqualTo(2);
                }
            }
            slow.awaitQueries(StalledPlugin.MAX_WAITING);
            slow.release();
        }
        assertThat(slow.unawaitedQueries()).isZero();
    }

    private UdpListener listen(InetAddress address) throws IOException {
        UdpListener listener =
                UdpListener.open(
                        new InetSocketAddress(address, 0),
                        new PlainDnsListener.ListenerContext(
                                slow.responder(), new EncoderPool(), Optional.empty()));
        listener.start();
        return listener;
    }

    private static Message receive(DatagramSocket client) throws IOException {
        var packet = new DatagramPacket(new byte[512], 512);
        client.receive(packet);
        return new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
    }
}
