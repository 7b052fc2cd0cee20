package dev.portolan.benchmarks.dns;

import dev.portolan.dns.socket.ClearLink;
import dev.portolan.dns.socket.Link;
import dev.portolan.dns.socket.TlsLink;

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
 * A single-threaded load generator that pipelines the query mix of {@link Questions} over TCP or TLS.
 * 
 * <p>Each client sends {@link #AT_ONCE} queries in one write and waits for all responses. Each query gets its own TLS record, because some servers stall if a record contains several.
 */
final class PipelinedQuestions {
    private static final int CLIENTS = 16;
    private static final int AT_ONCE = 64;
    private static final int HEADER = 12;
    private static final int PREFIX = 2;

    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final SSLContext tls;
    private int next;

    PipelinedQuestions(SSLContext tls) {
        this.tls = tls;
        byte[][] queries = Questions.mixed();
        for (int from = 0; from < queries.length; from += AT_ONCE) {
            int size = 0;
            for (int i = from; i < from + AT_ONCE; i++) {
                size += PREFIX + queries[i].length;
            }
            ByteBuffer batch = ByteBuffer.allocateDirect(size);
            for (int i = from; i < from + AT_ONCE; i++) {
                batch.putShort((short) queries[i].length).put(queries[i]);
            }
            batches.add(batch.flip());
        }
    }

    /**
 * Generates load and returns the number of responses.
 * @throws IOException on an error response or a timeout
 */
    long ask(int port, boolean secure, Duration time) throws IOException {
        List<Client> clients = new ArrayList<>();
        var buffers = new TlsLink.Buffers();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Client(port, secure, buffers));
            }
            return ask(clients, time);
        } finally {
            for (Client client : clients) {
                client.channel.close();
            }
        }
    }

    private static long ask(List<Client> clients, Duration time) throws IOException {
        long answers = 0;
        long now = System.nanoTime();
        long end = now + time.toNanos();
        long heard = now;
        while (now < end) {
            int count = 0;
            for (Client client : clients) {
                count += client.goOn();
            }
            answers += count;
            now = System.nanoTime();
            heard = count > 0 ? now : heard;
            if (now - heard > SILENCE.toNanos()) {
                throw new IOException("no response for " + SILENCE.toSeconds() + " s");
            }
        }
        return answers;
    }

    private final class Client {
        private final SocketChannel channel;
        private final Link link;
        private final ByteBuffer answers = ByteBuffer.allocateDirect(2 * Link.ROOM);

        /**
 * The responses still expected before the next batch is sent.
 */
        private int left;

        Client(int port, boolean secure, TlsLink.Buffers buffers) throws IOException {
            channel =
                    SocketChannel.open(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.configureBlocking(false);
            var together = new Together(new ClearLink(channel));
            link = secure ? secure(together, buffers) : together;
        }

        private Link secure(Link wire, TlsLink.Buffers buffers) throws IOException {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(true);
            var secure = new TlsLink(wire, engine, buffers);
            long end = System.nanoTime() + SILENCE.toNanos();
            secure.greet();
            while (!secure.isReady()) {
                secure.flush();
                if (secure.read(answers) < 0 || System.nanoTime() > end) {
                    throw new IOException("the TLS handshake failed or timed out");
                }
            }
            return secure;
        }

        /**
 * Reads the available responses and returns their number. Sends the next batch once none are outstanding.
 */
        int goOn() throws IOException {
            int count = 0;
            if (link.read(answers) < 0) {
                throw new IOException("the connection was closed");
            }
            answers.flip();
            while (isWhole()) {
                int length = answers.getShort() & 0xffff;
                int code = answers.get(answers.position() + 3) & 0xf;
                if (length < HEADER || (code != 0 && code != Questions.NO_SUCH_NAME)) {
                    throw new IOException("unexpected response with RCODE " + code);
                }
                answers.position(answers.position() + length);
                count++;
            }
            answers.compact();
            left -= count;
            if (left == 0) {
                next = (next + 1) % batches.size();
                ask(batches.get(next).duplicate());
                left = AT_ONCE;
            }
            link.flush();
            return count;
        }

        private void ask(ByteBuffer batch) throws IOException {
            int end = batch.limit();
            while (batch.position() < end) {
                int length = batch.getShort(batch.position()) & 0xffff;
                link.write(batch.limit(batch.position() + PREFIX + length));
                batch.limit(end);
            }
        }

        private boolean isWhole() {
            return answers.remaining() >= PREFIX
                    && answers.remaining() - PREFIX
                            >= (answers.getShort(answers.position()) & 0xffff);
        }
    }

    /**
 * A link that buffers writes until it is flushed.
 */
    private static final class Together implements Link {
        private final Link wire;
        private final ByteBuffer written = ByteBuffer.allocateDirect(ROOM);

        Together(Link wire) {
            this.wire = wire;
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return wire.read(into);
        }

        @Override
        public void write(ByteBuffer bytes) {
            written.put(bytes);
        }

        @Override
        public boolean flush() throws IOException {
            wire.write(written.flip());
            written.clear();
            return wire.flush();
        }

        @Override
        public void end() throws IOException {
            wire.end();
        }
    }
}
