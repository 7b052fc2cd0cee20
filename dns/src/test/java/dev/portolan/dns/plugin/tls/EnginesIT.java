package dev.portolan.dns.plugin.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.portolan.dns.fixture.Certificates;
import dev.portolan.dns.socket.ClearLink;
import dev.portolan.dns.socket.Link;
import dev.portolan.dns.socket.TlsLink;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * Tests TLS over non-blocking sockets with the JDK and BoringSSL engines.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EnginesIT {
    private static final int SIZE = 4 << 20;
    private static final int PART = 100_000;
    private static final int KERNEL_BUFFER = 64 << 10;

    @TempDir Path folder;

    private final TlsLink.Buffers buffers = new TlsLink.Buffers();
    private final ByteBuffer arrived = ByteBuffer.allocate(2 * Link.ROOM);

    @ParameterizedTest
    @ValueSource(strings = {"JDK", "BoringSSL"})
    void whatIsSentArrivesThoughTheOtherSideIsSlow(String library) throws Exception {
        try (ServerSocketChannel listener =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel near = SocketChannel.open(listener.getLocalAddress());
                SocketChannel far = listener.accept()) {
            Credentials credentials = credentials();
            TlsLink client = link(near, clientEngine(credentials));
            TlsLink server = link(far, serverEngine(credentials, library));
            client.greet();
            while (!client.isReady() || !server.isReady()) {
                assertThat(server.read(arrived)).isNotNegative();
                assertThat(client.read(arrived)).isNotNegative();
            }

            assertArrives(client, server);
            assertArrives(server, client);

            server.end();
            int read = 0;
            while (read == 0) {
                read = client.read(arrived.clear());
            }
            assertThat(read).isEqualTo(-1);
            client.end();
        }
    }

    private void assertArrives(Link from, Link to) throws IOException {
        byte[] sent = new byte[SIZE];
        new SplittableRandom(1).nextBytes(sent);
        for (int at = 0; at < SIZE; at += PART) {
            from.write(ByteBuffer.wrap(sent, at, Math.min(PART, SIZE - at)));
        }
        assertThat(from.flush()).as("flushed before the peer has read anything").isFalse();

        ByteBuffer received = ByteBuffer.allocate(SIZE);
        while (received.hasRemaining()) {
            from.flush();
            assertThat(to.read(arrived.clear())).isNotNegative();
            received.put(arrived.flip());
        }
        assertThat(received.array()).isEqualTo(sent);
        assertThat(from.flush()).isTrue();
    }

    private TlsLink link(SocketChannel channel, SSLEngine engine) throws IOException {
        channel.setOption(StandardSocketOptions.SO_SNDBUF, KERNEL_BUFFER);
        channel.setOption(StandardSocketOptions.SO_RCVBUF, KERNEL_BUFFER);
        channel.configureBlocking(false);
        return new TlsLink(new ClearLink(channel), engine, buffers);
    }

    /**
 * Issues a server certificate. The client reuses the trust manager of these credentials.
 */
    private Credentials credentials() throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.issue("server", "EC");
        return Credentials.read(
                folder.resolve("server.pem"),
                folder.resolve("server.key"),
                Optional.of(certificates.authority()),
                true);
    }

    private static SSLEngine clientEngine(Credentials credentials) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {credentials.trust()}, null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        return engine;
    }

    private static SSLEngine serverEngine(Credentials credentials, String library)
            throws IOException {
        Engines engines = Engines.of(credentials, ClientAuthentication.NOCERT);
        if (library.equals("JDK")) {
            return new Engines(credentials, ClientAuthentication.NOCERT, Optional.empty())
                    .newEngine();
        }
        assumeThat(engines.boring()).as("BoringSSL native library for this platform").isPresent();
        return engines.newEngine();
    }
}
