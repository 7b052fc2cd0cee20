package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.socket.ClearLink;
import dev.portolan.dns.socket.Link;
import dev.portolan.dns.socket.TlsLink;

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
 * A listener for DNS over TCP or TLS (RFC 7858) that distributes connections over a few {@link TcpLoop}s. Above half of {@link #MAX_CONNECTIONS}, the idle timeout is shortened. At the limit, a new connection evicts the longest idle one on its loop.
 */
final class TcpListener implements Listener {
    static final int MAX_CONNECTIONS = 4096;

    private static final Logger log = LoggerFactory.getLogger(TcpListener.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);
    private static final int BACKLOG = 1024;
    private static final int MAX_LOOPS = 8;

    private final ServerSocketChannel server;
    private final InetSocketAddress address;
    private final List<TcpLoop> loops;
    private final TcpConnection.Surroundings around;
    private final boolean knowsTls;
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Listening how;
    private boolean started;

    /**
 * The round-robin position. Confined to the first loop, which accepts connections.
 */
    private int next;

    private TcpListener(
            ServerSocketChannel server,
            List<TcpLoop> loops,
            Endpoint.Answering answering,
            boolean knowsTls,
            Listening how)
            throws IOException {
        this.server = server;
        this.address = (InetSocketAddress) server.getLocalAddress();
        this.loops = List.copyOf(loops);
        this.around = new TcpConnection.Surroundings(answering, connections);
        this.knowsTls = knowsTls;
        this.how = how;
    }

    /**
 * Binds a plaintext listener.
 */
    static TcpListener open(InetSocketAddress address, Endpoint.Answering answering, Listening how)
            throws IOException {
        return open(address, answering, false, how);
    }

    /**
 * Binds a TLS listener, which uses plaintext if the options have no certificate.
 */
    static TcpListener openTls(
            InetSocketAddress address, Endpoint.Answering answering, Listening how)
            throws IOException {
        return open(address, answering, true, how);
    }

    private static TcpListener open(
            InetSocketAddress wanted, Endpoint.Answering answering, boolean knowsTls, Listening how)
            throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.bind(wanted, BACKLOG);
            int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
            List<TcpLoop> loops = new ArrayList<>();
            while (loops.size() < Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors())) {
                loops.add(TcpLoop.open("dns-tcp-" + port + "-" + loops.size()));
            }
            var listener = new TcpListener(server, loops, answering, knowsTls, how);
            loops.getFirst().watch(server, SelectionKey.OP_ACCEPT, listener::accept);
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
        loops.forEach(TcpLoop::start);
    }

    @Override
    public void prepare(Listening next) {}

    @Override
    public void serve(Listening next) {
        how = next;
    }

    @Override
    public void close() throws IOException {
        server.close();
        if (!started) {
            start(); // Only the event loops can release the port.
        }
        loops.forEach(loop -> loop.finish(CLOSE_WAIT));
        try {
            for (TcpLoop loop : loops) {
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
                TcpLoop loop = loops.get(next);
                next = (next + 1) % loops.size();
                loop.execute(() -> serve(client, loop));
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                log.warn("event=dns.tcp.accept-failed address={} detail={}", address, e.toString());
                // Back off: the cause, such as a lack of file descriptors, does not go away
                // immediately.
                LockSupport.parkNanos(ACCEPT_PAUSE.toNanos());
            }
        }
    }

    private void serve(SocketChannel client, TcpLoop loop) {
        Listening wanted = how;
        try {
            if (connections.get() >= MAX_CONNECTIONS && !loop.makeRoom()) {
                client.close();
                return;
            }
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            TcpConnection.serve(client, link(client, loop, wanted), wanted, around, loop);
        } catch (IOException e) {
            log.debug("event=dns.tcp.closed detail={}", e.toString());
        }
    }

    private Link link(SocketChannel client, TcpLoop loop, Listening wanted) throws IOException {
        Link clear = new ClearLink(client);
        return knowsTls && wanted.tls().isPresent()
                ? new TlsLink(clear, wanted.tls().get().newEngine(), loop.desk().tls)
                : clear;
    }
}
