package dev.portolan.chaos.control;

import static dev.portolan.chaos.control.ChaosCluster.ALL_NODES;

import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@link ChaosNetwork} of TCP proxies on loopback, one for each ordered pair of nodes. A blocked
 * direction holds back its bytes and connection closes until it is healed, as TCP does on a network
 * that drops packets. Connections that are opened in the meantime hang.
 */
final class ProxyNetwork implements ChaosNetwork {
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final String LOOPBACK = "127.0.0.1";

    /** One direction of traffic between two nodes. */
    private record Direction(int from, int to) {}

    private final Map<Integer, Integer> raftPorts = new HashMap<>();
    private final Map<Integer, Integer> clientPorts = new HashMap<>();
    private final Map<Direction, ServerSocket> listeners = new HashMap<>();
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();
    // guarded by this
    private final Set<Direction> blocked = new HashSet<>();
    private boolean closed;

    /** Creates a network in which each node also has a proxy to each etcd member. */
    ProxyNetwork(List<URI> etcdEndpoints) throws IOException {
        for (int member = 0; member < etcdEndpoints.size(); member++) {
            raftPorts.put(FIRST_ETCD_MEMBER + member, etcdEndpoints.get(member).getPort());
        }
        List<Integer> freePorts = LoopbackPorts.allocate(2 * ALL_NODES.size());
        for (int node : ALL_NODES) {
            raftPorts.put(node, freePorts.removeFirst());
            clientPorts.put(node, freePorts.removeFirst());
        }
        for (int from : ALL_NODES) {
            for (int to : raftPorts.keySet()) {
                if (from != to) {
                    Direction direction = new Direction(from, to);
                    ServerSocket listener =
                            new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
                    listeners.put(direction, listener);
                    Thread.ofVirtual().start(() -> accept(listener, direction));
                }
            }
        }
    }

    @Override
    public HostPort raftAddress(int node) {
        return new HostPort(LOOPBACK, Objects.requireNonNull(raftPorts.get(node)));
    }

    @Override
    public HostPort peerAddress(int from, int to) {
        return new HostPort(
                LOOPBACK,
                Objects.requireNonNull(listeners.get(new Direction(from, to))).getLocalPort());
    }

    @Override
    public HostPort clientAddress(int node) {
        return new HostPort(LOOPBACK, Objects.requireNonNull(clientPorts.get(node)));
    }

    @Override
    public List<String> commandPrefix(int node) {
        return List.of();
    }

    @Override
    public synchronized void block(int from, int to) {
        blocked.add(new Direction(from, to));
    }

    @Override
    public synchronized void heal() {
        blocked.clear();
        notifyAll();
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        for (ServerSocket listener : listeners.values()) {
            listener.close();
        }
        for (Socket socket : openSockets) {
            socket.close();
        }
    }

    private void accept(ServerSocket listener, Direction direction) {
        while (!listener.isClosed()) {
            try {
                Socket inbound = listener.accept();
                Thread.ofVirtual().start(() -> proxy(inbound, direction));
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void proxy(Socket inbound, Direction direction) {
        Direction reverse = new Direction(direction.to(), direction.from());
        openSockets.add(inbound);
        Socket outbound = new Socket();
        try (inbound;
                outbound) {
            openSockets.add(outbound);
            awaitUnblocked(List.of(direction, reverse));
            outbound.connect(
                    new InetSocketAddress(
                            InetAddress.getLoopbackAddress(),
                            Objects.requireNonNull(raftPorts.get(direction.to()))),
                    CONNECT_TIMEOUT_MILLIS);
            inbound.setTcpNoDelay(true);
            outbound.setTcpNoDelay(true);
            Thread replies = Thread.ofVirtual().start(() -> forward(outbound, inbound, reverse));
            forward(inbound, outbound, direction);
            replies.join();
        } catch (IOException e) {
            // The target is down or one side has closed. The other side sees its connection close.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            openSockets.remove(inbound);
            openSockets.remove(outbound);
        }
    }

    private void forward(Socket from, Socket to, Direction direction) {
        byte[] buffer = new byte[64 * 1024];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                awaitUnblocked(List.of(direction));
                out.write(buffer, 0, n);
            }
            awaitUnblocked(List.of(direction));
            to.shutdownOutput();
        } catch (IOException e) {
            propagateReset(from, to, direction);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes both sides of a reset connection as soon as the direction is not blocked. */
    private void propagateReset(Socket from, Socket to, Direction direction) {
        try {
            awaitUnblocked(List.of(direction));
            to.close();
            from.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitUnblocked(List<Direction> directions)
            throws InterruptedException {
        while (!closed && directions.stream().anyMatch(blocked::contains)) {
            wait();
        }
    }
}
