package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.socket.NonBlockingStream;
import dev.portolan.dns.socket.PlaintextStream;
import dev.portolan.dns.socket.TlsStream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A listener for DNS over TCP or TLS (RFC 7858) that distributes connections over a few {@link
 * TcpEventLoop}s. Above half of {@link #MAX_CONNECTIONS}, the idle timeout is shortened. At the
 * limit, a new connection evicts the longest idle one on its loop.
 */
final class TcpListener implements DnsListener {
    static final int MAX_CONNECTIONS = 4096;

    private static final Logger log = LoggerFactory.getLogger(TcpListener.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(100);
    private static final int BACKLOG = 1024;
    private static final int MAX_LOOPS = 8;

    /** Linux would grow it to 4 MiB, and a client that reads nothing would have that encoded. */
    private static final int SEND_BUFFER_BYTES = 128 << 10;

    private final ServerSocketChannel server;
    private final InetSocketAddress address;
    private final List<TcpEventLoop> loops;
    private final TcpConnection.SharedState shared;
    private final boolean isTlsListener;
    private final AtomicInteger connections = new AtomicInteger();
    private volatile ListenerOptions options;
    private boolean started;

    /** The round-robin position. Confined to the first loop, which accepts connections. */
    private int nextLoop;

    private TcpListener(
            ServerSocketChannel server,
            List<TcpEventLoop> loops,
            PlainDnsListener.ListenerContext context,
            boolean isTlsListener,
            ListenerOptions options)
            throws IOException {
        this.server = server;
        this.address = (InetSocketAddress) server.getLocalAddress();
        this.loops = List.copyOf(loops);
        this.shared = new TcpConnection.SharedState(context, connections);
        this.isTlsListener = isTlsListener;
        this.options = options;
    }

    /** Binds a plaintext listener. */
    static TcpListener open(
            InetSocketAddress address,
            PlainDnsListener.ListenerContext context,
            ListenerOptions options)
            throws IOException {
        return open(address, context, false, options);
    }

    /** Binds a TLS listener, which uses plaintext if the options have no certificate. */
    static TcpListener openTls(
            InetSocketAddress address,
            PlainDnsListener.ListenerContext context,
            ListenerOptions options)
            throws IOException {
        return open(address, context, true, options);
    }

    private static TcpListener open(
            InetSocketAddress bindAddress,
            PlainDnsListener.ListenerContext context,
            boolean isTlsListener,
            ListenerOptions options)
            throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.bind(bindAddress, BACKLOG);
            int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
            List<TcpEventLoop> loops = new ArrayList<>();
            while (loops.size() < Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors())) {
                loops.add(TcpEventLoop.open("dns-tcp-" + port + "-" + loops.size()));
            }
            var listener = new TcpListener(server, loops, context, isTlsListener, options);
            loops.getFirst().register(server, SelectionKey.OP_ACCEPT, listener::accept);
            return listener;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void start() {
        started = true;
        loops.forEach(TcpEventLoop::start);
    }

    @Override
    public void prepareOptions(ListenerOptions newOptions) {}

    @Override
    public void applyOptions(ListenerOptions newOptions) {
        options = newOptions;
    }

    @Override
    public void close() throws IOException {
        server.close();
        if (!started) {
            start(); // Only the event loops can release the port.
        }
        loops.forEach(loop -> loop.shutdown(CLOSE_TIMEOUT));
        try {
            for (TcpEventLoop loop : loops) {
                loop.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept() {
        try {
            SocketChannel client = server.accept();
            if (client != null) {
                TcpEventLoop loop = loops.get(nextLoop);
                nextLoop = (nextLoop + 1) % loops.size();
                loop.execute(() -> register(client, loop));
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                log.warn("event=dns-tcp-accept-failed address={} detail={}", address, e.toString());
                // Back off: the cause, such as a lack of file descriptors, does not go away
                // immediately.
                LockSupport.parkNanos(ACCEPT_BACKOFF.toNanos());
            }
        }
    }

    private void register(SocketChannel client, TcpEventLoop loop) {
        ListenerOptions currentOptions = options;
        try {
            if (connections.get() >= MAX_CONNECTIONS && !loop.evictIdleConnection()) {
                client.close();
                return;
            }
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            client.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
            TcpConnection.serve(
                    client, openStream(client, loop, currentOptions), currentOptions, shared, loop);
        } catch (IOException e) {
            log.debug("event=dns-tcp-closed detail={}", e.toString());
            discard(client);
        } catch (RuntimeException e) {
            discard(client);
            throw e;
        }
    }

    private static void discard(SocketChannel client) {
        try {
            client.close();
        } catch (IOException e) {
            log.debug("event=dns-tcp-close-failed detail={}", e.toString());
        }
    }

    private NonBlockingStream openStream(
            SocketChannel client, TcpEventLoop loop, ListenerOptions currentOptions)
            throws IOException {
        NonBlockingStream plaintext = new PlaintextStream(client);
        return isTlsListener && currentOptions.tls().isPresent()
                ? new TlsStream(
                        plaintext, currentOptions.tls().get().newEngine(), loop.buffers().tls)
                : plaintext;
    }
}
