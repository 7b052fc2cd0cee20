package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.WouldBlockSignal;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A listener on one UDP socket. A platform thread reads batches and answers the non-blocking
 * queries. Queries that may block run on virtual threads; beyond their {@link ClientMemory} they
 * are dropped, as if the socket buffer were full.
 */
final class UdpListener implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(UdpListener.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WAKE_INTERVAL = Duration.ofMillis(2);

    private final UdpSocket socket;
    private final QueryResponder responder;
    private final Thread thread;
    private final ExecutorService waiting = Executors.newVirtualThreadPerTaskExecutor();
    private final EncoderPool encoders;
    private final Optional<UdpGuard> guard;

    /** The current batch. Confined to the listener thread. */
    private final byte[][] packets = new byte[UdpSocket.BATCH_SIZE][UdpSocket.MAX_PACKET_BYTES];

    private final int[] lengths = new int[UdpSocket.BATCH_SIZE];

    private final ResponseCache cache = new ResponseCache();

    private volatile boolean closed;

    private UdpListener(UdpSocket socket, PlainDnsListener.ListenerContext context) {
        this.socket = socket;
        this.responder = context.responder();
        this.encoders = context.encoders();
        this.guard = context.guard();
        this.thread = new ListenerThread("dns-udp-" + address().getPort(), this::run);
    }

    /**
     * Binds a socket with SO_REUSEPORT. The TCP socket on the same port keeps a second server from
     * starting there.
     *
     * @throws IOException if the address cannot be bound
     */
    static UdpListener open(InetSocketAddress address, PlainDnsListener.ListenerContext context)
            throws IOException {
        return new UdpListener(UdpSocket.open(address), context);
    }

    InetSocketAddress address() {
        return socket.address();
    }

    void start() {
        thread.start();
    }

    /**
     * Answers the queued packets, waits a bounded time for queries in flight, and closes the
     * socket.
     */
    @Override
    public void close() {
        closed = true;
        long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try (socket) {
            while (thread.isAlive() && System.nanoTime() < deadlineNanos) {
                wake();
                thread.join(WAKE_INTERVAL);
            }
            waiting.shutdown();
            if (!waiting.awaitTermination(
                    deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                log.info("event=dns-udp-unanswered address={}", address());
            }
        } catch (IOException e) {
            log.warn("event=dns-close-failed address={} detail={}", address(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends an empty packet to wake the listener thread. If several sockets share the port, another
     * may receive and ignore it, so each attempt uses a new source port.
     */
    private void wake() throws IOException {
        InetAddress local = address().getAddress();
        InetAddress target = local.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : local;
        try (DatagramChannel sender = DatagramChannel.open()) {
            sender.send(ByteBuffer.allocate(0), new InetSocketAddress(target, address().getPort()));
        }
    }

    private void run() {
        var encoder = new ReplyEncoder();
        while (!closed) {
            serve(true, encoder);
        }
        while (serve(false, encoder)) {
            log.trace("event=dns-udp-last-answers address={}", address());
        }
    }

    /** Receives and answers one batch. Returns false if there were no packets. */
    private boolean serve(boolean wait, ReplyEncoder encoder) {
        try {
            int count = socket.receive(wait);
            long receivedNanos = System.nanoTime();
            read(count);
            cache.prefetch(responder.router(), packets, lengths, count);
            answer(count, receivedNanos, encoder);
            socket.flush();
            return count > 0;
        } catch (IOException e) {
            if (!closed) {
                log.warn("event=dns-udp-failed address={} detail={}", address(), e.toString());
            }
            return false;
        }
    }

    private void read(int count) {
        for (int i = 0; i < count; i++) {
            lengths[i] = socket.read(i, packets[i]);
        }
    }

    private void answer(int count, long receivedNanos, ReplyEncoder encoder) throws IOException {
        for (int i = 0; i < count; i++) {
            answerOne(i, receivedNanos, encoder);
        }
    }

    private void answerOne(int index, long receivedNanos, ReplyEncoder encoder) throws IOException {
        try {
            byte[] packet = packets[index];
            int length = lengths[index];
            InetSocketAddress client = socket.sender(index);
            ResponseCache.Entry cached = cache.find(index, packet, length, client);
            if (cached != null && tryAcquire(client, receivedNanos)) {
                socket.reply(index, cached.responseFor(packet), cached.length());
                cached.reportHit(client, length, receivedNanos);
                return;
            }
            int responseLength = answerUncached(index, receivedNanos, client, encoder);
            if (responseLength > 0) {
                socket.reply(index, encoder.buffer(), responseLength);
            }
        } catch (RuntimeException | StackOverflowError e) {
            log.warn("event=dns-udp-failed address={}", address(), e);
        }
    }

    private boolean tryAcquire(InetSocketAddress client, long receivedNanos) {
        return guard.isEmpty() || guard.get().tryAcquire(client.getAddress(), receivedNanos);
    }

    /**
     * Answers a cache miss. Returns the length of the response in the encoder, or 0 if there is
     * none or it is sent asynchronously.
     */
    private int answerUncached(
            int index, long receivedNanos, InetSocketAddress client, ReplyEncoder encoder) {
        byte[] packet = packets[index];
        int length = lengths[index];
        QueryDecoder.Result decoded = QueryDecoder.decode(packet, length);
        Optional<QueryResponder.RoutedQuery> maybeRouted =
                responder.prepare(decoded, client, address(), DnsTransport.UDP);
        if (maybeRouted.isEmpty()) {
            return responder.encodeError(decoded, encoder);
        }
        QueryResponder.RoutedQuery routed = maybeRouted.get();
        if (guard.isPresent()) {
            var verdict = guard.get().checkUdp(routed.query(), client.getAddress(), receivedNanos);
            routed = routed.withVerdict(verdict);
        }
        // A query that may not wait is still answered if its name is local.
        boolean mayBlock = routed.mayBlock();
        if (mayBlock && tryAnswerAsync(routed, index, receivedNanos, client)) {
            return 0;
        }
        try {
            ResponseCache.Versions before =
                    routed.route()
                            .map(route -> ResponseCache.Versions.of(route.chain()))
                            .orElse(ResponseCache.Versions.NONE);
            Reply reply = responder.serve(routed);
            int bytes =
                    responder.encode(
                            routed, reply, length, receivedNanos, DnsTransport.UDP, encoder);
            cache.put(routed, before, reply, packet, length, encoder.buffer(), bytes);
            return bytes;
        } catch (WouldBlockSignal e) {
            if (!mayBlock) {
                var _ = tryAnswerAsync(routed, index, receivedNanos, client);
            }
            return 0;
        }
    }

    private boolean tryAnswerAsync(
            QueryResponder.RoutedQuery routed,
            int index,
            long receivedNanos,
            InetSocketAddress client) {
        Optional<ClientMemory.Reservation> memory =
                waiting.isShutdown() ? Optional.empty() : responder.tryBeginWait(routed);
        if (memory.isEmpty()) {
            return false;
        }
        int length = lengths[index];
        InetAddress localAddress = socket.localAddress(index);
        waiting.execute(() -> {
            try (var _ = memory.get()) {
                // An encoder holds 64 KiB, so it is borrowed only after the plugins have finished
                // blocking.
                Reply reply = responder.serve(routed);
                ReplyEncoder encoder = encoders.acquire();
                try {
                    int size =
                            responder.encode(
                                    routed,
                                    reply,
                                    length,
                                    receivedNanos,
                                    DnsTransport.UDP,
                                    encoder);
                    if (size > 0) {
                        socket.send(encoder.buffer(), size, localAddress, client);
                    }
                } finally {
                    encoders.release(encoder);
                }
            } catch (IOException e) {
                if (!closed) {
                    log.debug("event=dns-udp-unsent client={} detail={}", client, e.toString());
                }
            }
        });
        return true;
    }
}
