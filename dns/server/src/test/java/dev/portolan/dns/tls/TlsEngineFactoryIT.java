package dev.portolan.dns.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTestCertificates;
import dev.portolan.dns.socket.NonBlockingStream;
import dev.portolan.dns.socket.PlaintextStream;
import dev.portolan.dns.socket.TlsStream;

import io.netty.util.ReferenceCountUtil;

import org.junit.jupiter.api.Test;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** Tests TLS over non-blocking sockets with the JDK and BoringSSL engines. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsEngineFactoryIT {
    private static final int PAYLOAD_BYTES = 4 << 20;
    private static final int CHUNK_BYTES = 100_000;
    private static final int SOCKET_BUFFER_BYTES = 64 << 10;

    @TempDir Path directory;

    private final TlsStream.Buffers buffers = new TlsStream.Buffers();
    private final ByteBuffer readBuffer =
            ByteBuffer.allocate(2 * NonBlockingStream.READ_BUFFER_BYTES);

    @ParameterizedTest
    @ValueSource(strings = {"JDK", "BoringSSL"})
    void deliversAllDataUnderBackpressure(String library) throws Exception {
        try (ServerSocketChannel listener =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel clientChannel = SocketChannel.open(listener.getLocalAddress());
                SocketChannel serverChannel = listener.accept()) {
            DnsTlsCredentials credentials = credentials();
            TlsStream client = tlsStream(clientChannel, clientEngine(credentials));
            TlsStream server = tlsStream(serverChannel, serverEngine(credentials, library));
            client.beginHandshake();
            while (!client.isHandshakeComplete() || !server.isHandshakeComplete()) {
                assertThat(server.read(readBuffer)).isNotNegative();
                assertThat(client.read(readBuffer)).isNotNegative();
            }

            assertDelivers(client, server);
            assertDelivers(server, client);

            server.shutdown();
            int read = 0;
            while (read == 0) {
                read = client.read(readBuffer.clear());
            }
            assertThat(read).isEqualTo(-1);
            client.shutdown();
        }
    }

    @Test
    void releasesTheNativeContextWithItsLastUser() throws Exception {
        var factories =
                new ArrayList<>(
                        List.of(TlsEngineFactory.of(credentials(), TlsClientAuthMode.NOCERT)));
        var context = factories.getFirst().boringSslContext();
        assumeThat(context).as("BoringSSL native library for this platform").isPresent();
        SSLEngine engine = factories.removeFirst().newEngine();

        await().until(() -> {
            System.gc();
            return ReferenceCountUtil.refCnt(context.orElseThrow()) == 1;
        });
        ReferenceCountUtil.release(engine);

        assertThat(ReferenceCountUtil.refCnt(context.orElseThrow())).isZero();
    }

    private void assertDelivers(NonBlockingStream from, NonBlockingStream to) throws IOException {
        byte[] sent = new byte[PAYLOAD_BYTES];
        new SplittableRandom(1).nextBytes(sent);
        for (int offset = 0; offset < PAYLOAD_BYTES; offset += CHUNK_BYTES) {
            from.write(
                    ByteBuffer.wrap(sent, offset, Math.min(CHUNK_BYTES, PAYLOAD_BYTES - offset)));
        }
        assertThat(from.flush()).as("flushed before the peer has read anything").isFalse();

        ByteBuffer received = ByteBuffer.allocate(PAYLOAD_BYTES);
        while (received.hasRemaining()) {
            from.flush();
            assertThat(to.read(readBuffer.clear())).isNotNegative();
            received.put(readBuffer.flip());
        }
        assertThat(received.array()).isEqualTo(sent);
        assertThat(from.flush()).isTrue();
    }

    private TlsStream tlsStream(SocketChannel channel, SSLEngine engine) throws IOException {
        channel.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        channel.configureBlocking(false);
        return new TlsStream(new PlaintextStream(channel), engine, buffers);
    }

    /** Issues a server certificate. The client reuses the trust manager of these credentials. */
    private DnsTlsCredentials credentials() throws Exception {
        DnsTestCertificates certificates = new DnsTestCertificates(directory);
        certificates.issue("server", "EC");
        return DnsTlsCredentials.read(
                directory.resolve("server.pem"),
                directory.resolve("server.key"),
                Optional.of(certificates.caFile()),
                true);
    }

    private static SSLEngine clientEngine(DnsTlsCredentials credentials) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {credentials.trustManager()}, null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        return engine;
    }

    private static SSLEngine serverEngine(DnsTlsCredentials credentials, String library)
            throws IOException {
        TlsEngineFactory factory = TlsEngineFactory.of(credentials, TlsClientAuthMode.NOCERT);
        if (library.equals("JDK")) {
            return new TlsEngineFactory(credentials, TlsClientAuthMode.NOCERT, Optional.empty())
                    .newEngine();
        }
        assumeThat(factory.boringSslContext())
                .as("BoringSSL native library for this platform")
                .isPresent();
        return factory.newEngine();
    }
}
