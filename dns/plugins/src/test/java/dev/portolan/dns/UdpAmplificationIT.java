package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.server.UdpSettings;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks that response rate limiting prevents amplification of a flood of queries from one network.
 */
@Timeout(60)
class UdpAmplificationIT {
    private static final int QUERIES = 5000;
    private static final int REPLIES_PER_SECOND = 20;

    /** The number of queries sent between reads. Small enough not to overflow a socket buffer. */
    private static final int BATCH_SIZE = 50;

    @Test
    void repliesBeyondTheLimitAreNoLongerThanTheirQueries() throws Exception {
        try (DnsServer server =
                        startServer(new UdpSettings(true, Optional.empty(), REPLIES_PER_SECOND));
                var victim = new DatagramSocket()) {
            victim.connect(
                    new InetSocketAddress(
                            InetAddress.getLoopbackAddress(),
                            server.addresses().values().iterator().next().getPort()));
            victim.setSoTimeout(20);
            byte[] query = DnsTcpClient.query(1, "www.example.org.").toWire();
            long start = System.nanoTime();
            int longReplies = 0;
            long shortBytes = 0;
            for (int sent = 0; sent < QUERIES; sent += BATCH_SIZE) {
                for (int i = 0; i < BATCH_SIZE; i++) {
                    victim.send(new DatagramPacket(query, query.length));
                }
                for (int length = receive(victim); length > 0; length = receive(victim)) {
                    longReplies += length > query.length ? 1 : 0;
                    shortBytes += length > query.length ? 0 : length;
                }
            }
            double seconds = (System.nanoTime() - start) / 1e9;

            assertThat(longReplies).isBetween(1, (int) (REPLIES_PER_SECOND * (seconds + 2)));
            assertThat(shortBytes).isLessThanOrEqualTo((long) QUERIES * query.length / 2);
        }
    }

    /** Returns the length of the next response, or 0 on timeout. */
    private static int receive(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[4096], 4096);
        try {
            socket.receive(packet);
            return packet.getLength();
        } catch (SocketTimeoutException e) {
            return 0;
        }
    }

    private static DnsServer startServer(UdpSettings udp) throws IOException {
        return DnsServer.start(
                new DnsOptions(0, "127.0.0.1", Optional.empty(), udp),
                Corefile.parse(".:0 {\nwhoami\n}\n"),
                new DnsTestStore(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> Instant.EPOCH,
                new SplittableRandom(1));
    }
}
