package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ListenerOptions;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A listener for {@code dns://}: a TCP socket and one or more UDP sockets on the same port. The
 * kernel distributes clients over the UDP sockets. Not thread-safe.
 */
final class PlainDnsListener implements DnsListener {
    private static final int PORT_ATTEMPTS = 20;

    private final ListenerContext context;
    private final TcpListener tcp;
    private final List<UdpListener> udp = new ArrayList<>();
    private boolean started;

    /** The dependencies that the sockets of one address share. */
    record ListenerContext(
            QueryResponder responder, EncoderPool encoders, Optional<UdpGuard> guard) {}

    private PlainDnsListener(ListenerContext context, TcpListener tcp) {
        this.context = context;
        this.tcp = tcp;
    }

    /**
     * Binds the sockets without serving yet. With port 0, retries a few times if the port assigned
     * for TCP is taken for UDP.
     *
     * @throws IOException if TCP or UDP cannot be bound
     */
    static PlainDnsListener open(
            InetSocketAddress bindAddress, ListenerContext context, ListenerOptions options)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            var listener = new PlainDnsListener(context, openTcp(bindAddress, context, options));
            try {
                listener.prepareOptions(options);
                return listener;
            } catch (IOException e) {
                listener.close();
                if (bindAddress.getPort() != 0 || attempt == PORT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static TcpListener openTcp(
            InetSocketAddress bindAddress, ListenerContext context, ListenerOptions options)
            throws IOException {
        try {
            return TcpListener.open(bindAddress, context, options);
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
     * Opens UDP sockets until there are enough. If one cannot be bound, the existing ones stay
     * open.
     */
    @Override
    public void prepareOptions(ListenerOptions options) throws IOException {
        while (udp.size() < options.udpSockets()) {
            try {
                UdpListener added = UdpListener.open(address(), context);
                udp.add(added);
                if (started) {
                    added.start();
                }
            } catch (IOException e) {
                throw new IOException("UDP: " + e.getMessage(), e);
            }
        }
    }

    @Override
    public void applyOptions(ListenerOptions options) {
        tcp.applyOptions(options);
        while (udp.size() > options.udpSockets()) {
            udp.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        udp.forEach(UdpListener::close);
        tcp.close();
    }
}
