package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A listener for {@code dns://}: a TCP socket and one or more UDP sockets on the same port. The kernel distributes clients over the UDP sockets. Not thread-safe.
 */
final class Endpoint implements Listener {
    private static final int PORT_ATTEMPTS = 20;

    private final Answering answering;
    private final TcpListener tcp;
    private final List<UdpListener> udp = new ArrayList<>();
    private boolean started;

    /**
 * The dependencies that the sockets of one address share.
 */
    record Answering(Responder responder, Encoders encoders, Optional<UdpGuard> guard) {}

    private Endpoint(Answering answering, TcpListener tcp) {
        this.answering = answering;
        this.tcp = tcp;
    }

    /**
 * Binds the sockets without serving yet. With port 0, retries a few times if the port assigned for TCP is taken for UDP.
 * @throws IOException if TCP or UDP cannot be bound
 */
    static Endpoint open(InetSocketAddress wanted, Answering answering, Listening how)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            var endpoint = new Endpoint(answering, openTcp(wanted, answering, how));
            try {
                endpoint.prepare(how);
                return endpoint;
            } catch (IOException e) {
                endpoint.close();
                if (wanted.getPort() != 0 || attempt == PORT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static TcpListener openTcp(InetSocketAddress wanted, Answering answering, Listening how)
            throws IOException {
        try {
            return TcpListener.open(wanted, answering, how);
        } catch (IOException e) {
            throw new IOException("TCP: " + e.getMessage(), e);
        }
    }

    @Override
    public InetSocketAddress address() {
        return tcp.address();
    }

    @Override
    public void start() {
        started = true;
        udp.forEach(UdpListener::start);
        tcp.start();
    }

    /**
 * Opens UDP sockets until there are enough. If one cannot be bound, the existing ones stay open.
 */
    @Override
    public void prepare(Listening next) throws IOException {
        while (udp.size() < next.udpSockets()) {
            try {
                UdpListener another = UdpListener.open(address(), answering);
                udp.add(another);
                if (started) {
                    another.start();
                }
            } catch (IOException e) {
                throw new IOException("UDP: " + e.getMessage(), e);
            }
        }
    }

    @Override
    public void serve(Listening next) {
        tcp.serve(next);
        while (udp.size() > next.udpSockets()) {
            udp.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        udp.forEach(UdpListener::close);
        tcp.close();
    }
}
