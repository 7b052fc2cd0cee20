package dev.portolan.dns.server;

import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Optional;

/**
 * A listener on one UDP socket. A platform thread reads batches and answers the non-blocking queries. Queries that may block run on virtual threads; beyond {@link #MAX_WAITING} they are dropped, as if the socket buffer were full.
 */
final class UdpListener implements AutoCloseable {
    static final int MAX_WAITING = 4096;

    private static final Logger log = LoggerFactory.getLogger(UdpListener.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final Duration WAKE_PAUSE = Duration.ofMillis(2);

    private final UdpSocket socket;
    private final Responder responder;
    private final Thread thread;
    private final WaitingQueries waiting = new WaitingQueries(MAX_WAITING);
    private final Encoders encoders;
    private final Optional<UdpGuard> guard;

    /**
 * The current batch. Confined to the listener thread.
 */
    private final byte[][] packets = new byte[UdpSocket.BATCH][UdpSocket.MAX_PACKET];

    private final int[] lengths = new int[UdpSocket.BATCH];

    private final KeptAnswers kept = new KeptAnswers();

    private volatile boolean closed;

    private UdpListener(UdpSocket socket, Endpoint.Answering answering) {
        this.socket = socket;
        this.responder = answering.responder();
        this.encoders = answering.encoders();
        this.guard = answering.guard();
        this.thread = new ListenerThread("dns-udp-" + address().getPort(), this::run);
    }

    /**
 * Binds a socket with SO_REUSEPORT. The TCP socket on the same port keeps a second server from starting there.
 * @throws IOException if the address cannot be bound
 */
    static UdpListener open(InetSocketAddress address, Endpoint.Answering answering)
            throws IOException {
        return new UdpListener(UdpSocket.open(address), answering);
    }

    InetSocketAddress address() {
        return socket.address();
    }

    void start() {
        thread.start();
    }

    /**
 * Answers the queued packets, waits a bounded time for queries in flight, and closes the socket.
 */
    @Override
    public void close() {
        closed = true;
        long end = System.nanoTime() + CLOSE_WAIT.toNanos();
        try (socket) {
            while (thread.isAlive() && System.nanoTime() < end) {
                wake();
                thread.join(WAKE_PAUSE);
            }
            if (!waiting.drain(end - System.nanoTime())) {
                log.info("event=dns.udp.unanswered address={}", address());
            }
        } catch (IOException e) {
            log.warn("event=dns.close-failed address={} detail={}", address(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
 * Sends an empty packet to wake the listener thread. If several sockets share the port, another may receive and ignore it, so each attempt uses a new source port.
 */
    private void wake() throws IOException {
        InetAddress own = address().getAddress();
        InetAddress to = own.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : own;
        try (DatagramChannel sender = DatagramChannel.open()) {
            sender.send(ByteBuffer.allocate(0), new InetSocketAddress(to, address().getPort()));
        }
    }

    private void run() {
        var encoder = new ReplyEncoder();
        while (!closed) {
            serve(true, encoder);
        }
        while (serve(false, encoder)) {
            log.trace("event=dns.udp.last-answers address={}", address());
        }
    }

    /**
 * Receives and answers one batch. Returns false if there were no packets.
 */
    private boolean serve(boolean wait, ReplyEncoder encoder) {
        try {
            int count = socket.receive(wait);
            long received = System.nanoTime();
            read(count);
            kept.expect(responder.router(), packets, lengths, count);
            answer(count, received, encoder);
            socket.flush();
            return count > 0;
        } catch (IOException e) {
            if (!closed) {
                log.warn("event=dns.udp.failed address={} detail={}", address(), e.toString());
            }
            return false;
        }
    }

    private void read(int count) {
        for (int i = 0; i < count; i++) {
            lengths[i] = socket.read(i, packets[i]);
        }
    }

    private void answer(int count, long received, ReplyEncoder encoder) throws IOException {
        for (int i = 0; i < count; i++) {
            answerOne(i, received, encoder);
        }
    }

    private void answerOne(int index, long received, ReplyEncoder encoder) throws IOException {
        try {
            byte[] packet = packets[index];
            int length = lengths[index];
            InetSocketAddress client = socket.sender(index);
            KeptAnswers.Kept known = kept.find(index, packet, length, client);
            if (known != null && isWithinRate(client, received)) {
                socket.reply(index, known.answerTo(packet), known.length());
                known.tell(client, length, received);
                return;
            }
            int reply = answerAnew(index, received, client, encoder);
            if (reply > 0) {
                socket.reply(index, encoder.buffer(), reply);
            }
        } catch (RuntimeException | StackOverflowError e) {
            log.warn("event=dns.udp.failed address={}", address(), e);
        }
    }

    private boolean isWithinRate(InetSocketAddress client, long received) {
        return guard.isEmpty() || guard.get().isWithinRate(client.getAddress(), received);
    }

    /**
 * Answers a cache miss. Returns the length of the response in the encoder, or 0 if there is none or it is sent asynchronously.
 */
    private int answerAnew(
            int index, long received, InetSocketAddress client, ReplyEncoder encoder) {
        byte[] packet = packets[index];
        int length = lengths[index];
        QueryDecoder.Result decoded = QueryDecoder.decode(packet, length);
        Optional<Responder.Prepared> readable =
                responder.prepare(decoded, client, address(), Transport.UDP);
        if (readable.isEmpty()) {
            return responder.unreadable(decoded, encoder);
        }
        Responder.Prepared prepared =
                guard.isEmpty()
                        ? readable.get()
                        : readable.get()
                                .judged(
                                        guard.get()
                                                .judge(
                                                        readable.get().query(),
                                                        client.getAddress(),
                                                        received));
        if (prepared.mayBlock()) {
            later(prepared, index, received, client);
            return 0;
        }
        try {
            KeptAnswers.Versions before =
                    prepared.route()
                            .map(route -> KeptAnswers.Versions.of(route.block()))
                            .orElse(KeptAnswers.Versions.NONE);
            Reply reply = responder.serve(prepared);
            int bytes = responder.encode(prepared, reply, length, received, Transport.UDP, encoder);
            kept.keep(prepared, before, reply, packet, length, encoder.buffer(), bytes);
            return bytes;
        } catch (MustWait e) {
            later(prepared, index, received, client);
            return 0;
        }
    }

    private void later(
            Responder.Prepared prepared, int index, long received, InetSocketAddress client) {
        if (!waiting.tryBegin(client.getAddress())) {
            return;
        }
        int length = lengths[index];
        InetAddress asked = socket.receiver(index);
        Thread.startVirtualThread(() -> {
            try {
                // The encoder holds 64 KiB, so it is borrowed only after the wait.
                Reply reply = responder.serve(prepared);
                ReplyEncoder encoder = encoders.take();
                try {
                    int size =
                            responder.encode(
                                    prepared, reply, length, received, Transport.UDP, encoder);
                    if (size > 0) {
                        socket.send(encoder.buffer(), size, asked, client);
                    }
                } finally {
                    encoders.giveBack(encoder);
                }
            } catch (IOException e) {
                if (!closed) {
                    log.debug("event=dns.udp.unsent client={} detail={}", client, e.toString());
                }
            } finally {
                waiting.end(client.getAddress());
            }
        });
    }
}
