package dev.portolan.benchmarks.dns;

import dev.portolan.dns.socket.NonBlockingStream;
import dev.portolan.dns.socket.PlaintextStream;
import dev.portolan.dns.socket.TlsStream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * A single-threaded load generator that pipelines the query mix of {@link UdpLoadGenerator} over
 * TCP or TLS.
 *
 * <p>Each client sends {@link #BATCH_SIZE} queries in one write and waits for all responses. Each
 * query gets its own TLS record, because some servers stall if a record contains several.
 */
final class PipelinedTcpGenerator {
    private static final int CLIENTS = 16;
    private static final int BATCH_SIZE = 64;
    private static final int HEADER_BYTES = 12;
    private static final int LENGTH_PREFIX_BYTES = 2;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final SSLContext tls;
    private int batchIndex;

    PipelinedTcpGenerator(SSLContext tls) {
        this.tls = tls;
        byte[][] queries = UdpLoadGenerator.queryMix();
        for (int from = 0; from < queries.length; from += BATCH_SIZE) {
            int size = 0;
            for (int i = from; i < from + BATCH_SIZE; i++) {
                size += LENGTH_PREFIX_BYTES + queries[i].length;
            }
            ByteBuffer batch = ByteBuffer.allocateDirect(size);
            for (int i = from; i < from + BATCH_SIZE; i++) {
                batch.putShort((short) queries[i].length).put(queries[i]);
            }
            batches.add(batch.flip());
        }
    }

    /**
     * Generates load and returns the number of responses.
     *
     * @throws IOException on an error response or a timeout
     */
    long run(int port, boolean secure, Duration duration) throws IOException {
        List<Client> clients = new ArrayList<>();
        var buffers = new TlsStream.Buffers();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Client(port, secure, buffers));
            }
            return run(clients, duration);
        } finally {
            for (Client client : clients) {
                client.channel.close();
            }
        }
    }

    private static long run(List<Client> clients, Duration duration) throws IOException {
        long responses = 0;
        long now = System.nanoTime();
        long end = now + duration.toNanos();
        long lastResponseAt = now;
        while (now < end) {
            int count = 0;
            for (Client client : clients) {
                count += client.poll();
            }
            responses += count;
            now = System.nanoTime();
            lastResponseAt = count > 0 ? now : lastResponseAt;
            if (now - lastResponseAt > RESPONSE_TIMEOUT.toNanos()) {
                throw new IOException("no response for " + RESPONSE_TIMEOUT.toSeconds() + " s");
            }
        }
        return responses;
    }

    private final class Client {
        private final SocketChannel channel;
        private final NonBlockingStream nonBlockingStream;
        private final ByteBuffer responses =
                ByteBuffer.allocateDirect(2 * NonBlockingStream.READ_BUFFER_BYTES);

        /** The responses still expected before the next batch is sent. */
        private int inFlight;

        Client(int port, boolean secure, TlsStream.Buffers buffers) throws IOException {
            channel =
                    SocketChannel.open(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.configureBlocking(false);
            var buffered = new BufferedLink(new PlaintextStream(channel));
            nonBlockingStream = secure ? handshake(buffered, buffers) : buffered;
        }

        private NonBlockingStream handshake(NonBlockingStream transport, TlsStream.Buffers buffers)
                throws IOException {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(true);
            var secure = new TlsStream(transport, engine, buffers);
            long end = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
            secure.beginHandshake();
            while (!secure.isHandshakeComplete()) {
                secure.flush();
                if (secure.read(responses) < 0 || System.nanoTime() > end) {
                    throw new IOException("the TLS handshake failed or timed out");
                }
            }
            return secure;
        }

        /**
         * Reads the available responses and returns their number. Sends the next batch once none
         * are outstanding.
         */
        int poll() throws IOException {
            int count = 0;
            if (nonBlockingStream.read(responses) < 0) {
                throw new IOException("the connection was closed");
            }
            responses.flip();
            while (hasCompleteResponse()) {
                int length = responses.getShort() & 0xffff;
                int rcode = responses.get(responses.position() + 3) & 0xf;
                if (length < HEADER_BYTES || (rcode != 0 && rcode != UdpLoadGenerator.NXDOMAIN)) {
                    throw new IOException("unexpected response with RCODE " + rcode);
                }
                responses.position(responses.position() + length);
                count++;
            }
            responses.compact();
            inFlight -= count;
            if (inFlight == 0) {
                batchIndex = (batchIndex + 1) % batches.size();
                sendBatch(batches.get(batchIndex).duplicate());
                inFlight = BATCH_SIZE;
            }
            nonBlockingStream.flush();
            return count;
        }

        private void sendBatch(ByteBuffer batch) throws IOException {
            int end = batch.limit();
            while (batch.position() < end) {
                int length = batch.getShort(batch.position()) & 0xffff;
                nonBlockingStream.write(
                        batch.limit(batch.position() + LENGTH_PREFIX_BYTES + length));
                batch.limit(end);
            }
        }

        private boolean hasCompleteResponse() {
            return responses.remaining() >= LENGTH_PREFIX_BYTES
                    && responses.remaining() - LENGTH_PREFIX_BYTES
                            >= (responses.getShort(responses.position()) & 0xffff);
        }
    }

    /** A link that buffers writes until it is flushed. */
    private static final class BufferedLink implements NonBlockingStream {
        private final NonBlockingStream transport;
        private final ByteBuffer written = ByteBuffer.allocateDirect(READ_BUFFER_BYTES);

        BufferedLink(NonBlockingStream transport) {
            this.transport = transport;
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return transport.read(into);
        }

        @Override
        public void write(ByteBuffer bytes) {
            written.put(bytes);
        }

        @Override
        public boolean flush() throws IOException {
            transport.write(written.flip());
            written.clear();
            return transport.flush();
        }

        @Override
        public void shutdown() throws IOException {
            transport.shutdown();
        }
    }
}
