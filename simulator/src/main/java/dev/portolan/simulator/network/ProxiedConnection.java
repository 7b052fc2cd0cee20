package dev.portolan.simulator.network;

import dev.portolan.model.cluster.ClusterName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One TCP connection through the simulated network. Each direction has a {@link DelayLine}, with
 * one virtual thread that fills it and one that drains it.
 */
final class ProxiedConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ProxiedConnection.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int CHUNK_BYTES = 16 << 10;

    private final SimulatedNetwork network;
    private final ClusterName from;
    private final ClusterName to;
    private final Socket client;
    private final Socket server = new Socket();
    private final InetSocketAddress backend;
    private final Consumer<ProxiedConnection> onClose;
    private final DelayLine toServer = new DelayLine();
    private final DelayLine toClient = new DelayLine();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicInteger finishedDirections = new AtomicInteger();

    ProxiedConnection(
            SimulatedNetwork network,
            ClusterName from,
            ClusterName to,
            Socket client,
            InetSocketAddress backend,
            Consumer<ProxiedConnection> onClose) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.client = client;
        this.backend = backend;
        this.onClose = onClose;
    }

    void start() {
        Thread.ofVirtual().name("link " + from + ">" + to).start(this::run);
    }

    /** Resets the connection if the current faults require it. */
    void applyFaults() {
        if (network.flow(from, to) == LinkFaults.Flow.RESET) {
            reset();
        }
    }

    void reset() {
        if (closed.compareAndSet(false, true)) {
            reset(client);
            reset(server);
            toServer.close();
            toClient.close();
            onClose.accept(this);
        }
    }

    /** Closes a socket with RST instead of FIN. */
    static void reset(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            LOG.debug("event=link-reset-failed socket={}", socket, e);
        }
    }

    private void run() {
        if (network.flow(from, to) == LinkFaults.Flow.RESET) {
            reset();
            return;
        }
        try {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            // Preserve the client's source address, so the proxy is transparent to the backend.
            server.bind(new InetSocketAddress(client.getInetAddress(), 0));
            server.connect(backend, CONNECT_TIMEOUT_MILLIS);
            startForwarding(client, toServer, server);
            startForwarding(server, toClient, client);
        } catch (IOException e) {
            LOG.debug("event=link-backend-failed from={} to={} backend={}", from, to, backend, e);
            reset();
        }
    }

    private void startForwarding(Socket source, DelayLine line, Socket sink) {
        Thread.ofVirtual().start(() -> fill(source, line));
        Thread.ofVirtual().start(() -> drain(line, sink));
    }

    private void fill(Socket source, DelayLine line) {
        try {
            InputStream in = source.getInputStream();
            byte[] buffer = new byte[CHUNK_BYTES];
            int read;
            do {
                read = in.read(buffer);
                long dueNanos = System.nanoTime() + network.oneWayDelay(from, to).toNanos();
                line.put(Arrays.copyOf(buffer, Math.max(read, 0)), dueNanos);
            } while (read > 0);
        } catch (IOException | InterruptedException e) {
            onFailure(e);
        }
    }

    private void drain(DelayLine line, Socket sink) {
        try {
            OutputStream out = sink.getOutputStream();
            byte[] data = line.take();
            while (data.length > 0 && network.awaitOpen(from, to)) {
                out.write(data);
                data = line.take();
            }
            if (network.awaitOpen(from, to)) {
                finish(sink);
            } else {
                reset();
            }
        } catch (IOException | InterruptedException e) {
            onFailure(e);
        }
    }

    /** Half-closes one direction, or closes both sockets if the other direction has also ended. */
    private void finish(Socket sink) throws IOException {
        if (finishedDirections.incrementAndGet() < 2) {
            sink.shutdownOutput();
        } else if (closed.compareAndSet(false, true)) {
            client.close();
            server.close();
            onClose.accept(this);
        }
    }

    private void onFailure(Exception e) {
        if (!closed.get()) {
            LOG.debug("event=link-broken from={} to={}", from, to, e);
            reset();
        }
    }
}
