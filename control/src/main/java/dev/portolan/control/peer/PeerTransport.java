package dev.portolan.control.peer;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * The RPC transport between the nodes of a control cluster. Each pair of nodes has one connection per direction, opened on demand. Requests on a connection reach their handlers in order.
 * 
 * <p>Mutual TLS is mandatory: there is no plaintext mode. Thread-safe.
 */
public final class PeerTransport implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);
    private static final Duration GREETING = Duration.ofSeconds(5);
    private static final Duration HANDSHAKE_DEADLINE = Duration.ofSeconds(10);
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(250);

    /**
 * The time for which a rejected client's input is drained before closing.
 */
    private static final Duration HEARING_OUT = Duration.ofMillis(500);

    /**
 * The limit on unauthenticated inbound connections. Further ones are closed immediately.
 */
    private static final int STRANGERS = 64;

    /**
 * An immutable map, replaced on each update.
 */
    private volatile Map<NodeName, NodeAddress> peers;

    private final Routes routes = new Routes();
    private final Map<NodeName, PeerConnection> outgoing = new ConcurrentHashMap<>();
    private final Set<PeerConnection> incoming = ConcurrentHashMap.newKeySet();
    private final Map<NodeName, Flow> flows = new ConcurrentHashMap<>();

    private final PendingHandshakes strangers =
            new PendingHandshakes(
                    STRANGERS,
                    CompletableFuture.delayedExecutor(
                            HANDSHAKE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS));
    private final @Nullable Listening listening;
    private volatile boolean closed;

    /**
 * The listening socket and TLS setup. A standalone node has none.
 */
    private record Listening(ServerSocket listener, PeerTls tls, Acquaintance acquaintance) {}

    private PeerTransport(Map<NodeName, NodeAddress> peers, @Nullable Listening listening) {
        this.peers = Map.copyOf(peers);
        this.listening = listening;
    }

    /**
 * Returns a transport for a single node. It opens no port, and every call fails.
 */
    public static PeerTransport alone() {
        return new PeerTransport(Map.of(), null);
    }

    /**
 * Binds the port and returns a transport that accepts only the given peers.
 * @param self this node, which must be in {@code peers} and match its certificate
 * @throws IllegalStateException if peers would reject this node's certificate
 * @throws IOException if the port is in use or the certificate cannot be read
 */
    public static PeerTransport among(
            Map<NodeName, NodeAddress> peers, PeerIdentity self, CredentialSource credentials)
            throws IOException {
        return listening(peers, self, credentials, new Acquaintance(self, peers.keySet()));
    }

    /**
 * Like {@link #among}, but accepts any node with a certificate for this cluster. The handlers must decide whether the sender is a current member. Use {@link #meet} to change the addresses to dial.
 */
    public static PeerTransport within(
            Map<NodeName, NodeAddress> peers, PeerIdentity self, CredentialSource credentials)
            throws IOException {
        return listening(peers, self, credentials, new Acquaintance(self));
    }

    private static PeerTransport listening(
            Map<NodeName, NodeAddress> peers,
            PeerIdentity self,
            CredentialSource credentials,
            Acquaintance acquaintance)
            throws IOException {
        NodeAddress own = peers.get(self.node());
        if (own == null) {
            throw new IllegalArgumentException("node " + self.node() + " is not among its peers");
        }
        PeerTls tls = new PeerTls(self, credentials);
        tls.checkOwn();
        return new PeerTransport(peers, new Listening(listen(own), tls, acquaintance));
    }

    /**
 * Returns the nodes with a known address, which may include this node.
 */
    public Set<NodeName> nodes() {
        return peers.keySet();
    }

    /**
 * Replaces the peer addresses, and closes outbound connections to nodes that moved or were removed.
 */
    public void meet(Collection<NodeAddress> nodes) {
        Map<NodeName, NodeAddress> before = peers;
        Map<NodeName, NodeAddress> now =
                nodes.stream()
                        .collect(Collectors.toUnmodifiableMap(NodeAddress::node, peer -> peer));
        peers = now;
        outgoing.forEach((id, connection) -> {
            if (!Objects.equals(before.get(id), now.get(id))) {
                connection.close();
            }
        });
    }

    private static ServerSocket listen(NodeAddress self) throws IOException {
        ServerSocket listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(new InetSocketAddress(InetAddress.getByName(self.host()), self.port()));
            return listener;
        } catch (IOException e) {
            listener.close();
            throw new IOException(
                    "cannot listen for the other nodes on " + self.host() + ":" + self.port(), e);
        }
    }

    /**
 * Registers the handler for one kind of request.
 * @param handler runs on the connection's reader thread, so it must return its future quickly. It throws {@link MalformedException} for an invalid request, which closes the connection
 */
    public void handle(MessageKind kind, Function<byte[], CompletableFuture<byte[]>> handler) {
        routes.add(kind, (caller, request) -> handler.apply(request));
    }

    /**
 * Registers a request handler that also receives the sender's name.
 */
    public void handle(
            MessageKind kind, BiFunction<NodeName, byte[], CompletableFuture<byte[]>> handler) {
        routes.add(kind, handler);
    }

    /**
 * Registers the listener for one kind of one-way message.
 * @param listener runs on the connection's reader thread and must not block. It throws {@link MalformedException} for an invalid message, which closes the connection
 */
    public void hear(MessageKind kind, BiConsumer<NodeName, byte[]> listener) {
        routes.listen(kind, listener);
    }

    /**
 * Sets a listener that is called about every 50 ms while a large message is arriving.
 * @param listener runs on the connection's reader thread and must not block
 */
    public void whileArriving(Consumer<NodeName> listener) {
        routes.whileArriving(listener);
    }

    /**
 * Sends a message without blocking or expecting a reply. Messages may be lost, but stay in order within a connection.
 */
    public void tell(NodeName peer, MessageKind kind, byte[] payload) {
        NodeAddress address = peers.get(peer);
        Listening here = listening;
        if (address != null && here != null) {
            connection(address, here).tell(kind, payload);
        } else {
            // The peer's address is unknown, so use the connection that it opened, if any.
            incoming.stream()
                    .filter(connection -> connection.node().equals(peer) && !connection.isClosed())
                    .findFirst()
                    .ifPresent(connection -> connection.tell(kind, payload));
        }
    }

    /**
 * Starts accepting connections. Register all handlers first.
 */
    public void start() {
        Listening here = listening;
        if (here != null) {
            Thread.ofVirtual().name("peers-accept").start(() -> accept(here));
        }
    }

    /**
 * Sends a request.
 * @param decoder decodes the reply. It throws {@link MalformedException} for an invalid one, which closes the connection
 * @return the reply; fails with {@link NotSentException} if the peer definitely did not receive the request
 */
    public <T> CompletableFuture<T> call(
            NodeName peer,
            MessageKind kind,
            byte[] payload,
            Function<byte[], T> decoder,
            Duration timeout) {
        NodeAddress address = peers.get(peer);
        Listening here = listening;
        if (address == null || here == null) {
            return CompletableFuture.failedFuture(new NotSentException("there is no node " + peer));
        }
        return connection(address, here)
                .call(kind, payload, decoder)
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closed = true;
        Listening here = listening;
        try {
            if (here != null) {
                here.listener().close();
            }
        } catch (IOException e) {
            LOG.warn("peers=closing cause=\"cannot close the listener\"", e);
        }
        outgoing.values().forEach(PeerConnection::close);
        incoming.forEach(PeerConnection::close);
    }

    private PeerConnection connection(NodeAddress peer, Listening here) {
        PeerConnection connection =
                outgoing.compute(
                        peer.node(),
                        (id, old) ->
                                old == null || old.isClosed()
                                        ? PeerConnection.to(id, routes, flow(id))
                                        : old);
        connection.openOnce(() -> connect(peer, here));
        if (closed) {
            connection.close();
        }
        return connection;
    }

    private Flow flow(NodeName node) {
        return flows.computeIfAbsent(node, id -> new Flow());
    }

    private static PeerConnection.Link connect(NodeAddress peer, Listening here)
            throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(
                    new InetSocketAddress(peer.host(), peer.port()), (int) GREETING.toMillis());
            socket.setSoTimeout((int) GREETING.toMillis());
            SSLSocket secured = here.tls().call(socket, peer);
            String objection =
                    here.acquaintance()
                            .againstAnswerer(Acquaintance.identity(secured), peer.node());
            greet(here, () -> Greeting.call(secured, objection));
            socket.setSoTimeout(0);
            return new PeerConnection.Link(socket, secured);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw new IOException(
                    "node "
                            + peer.node()
                            + " at "
                            + peer.host()
                            + ":"
                            + peer.port()
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private void accept(Listening here) {
        while (!closed) {
            try {
                Socket socket = here.listener().accept();
                if (strangers.tryAcquire(socket, socket.getInetAddress())) {
                    Thread.ofVirtual().name("peers-greet").start(() -> welcome(socket, here));
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn("peers=accepting", e);
                    LockSupport.parkNanos(ACCEPT_BACKOFF.toNanos());
                }
            }
        }
    }

    private void welcome(Socket socket, Listening here) {
        String address = String.valueOf(socket.getRemoteSocketAddress());
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) GREETING.toMillis());
            SSLSocket secured = here.tls().answer(socket);
            Optional<PeerIdentity> caller = Acquaintance.identity(secured);
            String objection = here.acquaintance().againstCaller(caller);
            greet(here, () -> Greeting.answer(secured, objection));
            socket.setSoTimeout(0);
            NodeName node = caller.orElseThrow().node();
            PeerConnection connection = PeerConnection.from(node, routes, flow(node));
            incoming.removeIf(PeerConnection::isClosed);
            incoming.add(connection);
            connection.openOnce(() -> new PeerConnection.Link(socket, secured));
            if (closed) {
                connection.close();
            }
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.warn("peers=refused address={} cause=\"{}\"", address, e.getMessage());
            }
            turnAway(socket);
        } finally {
            strangers.release(socket);
        }
    }

    private interface Greeted {
        void exchange() throws IOException;
    }

    private static void greet(Listening here, Greeted greeting) throws IOException {
        try {
            greeting.exchange();
        } catch (SSLException e) {
            throw here.tls().explained(e);
        }
    }

    /**
 * Drains a rejected connection before closing it. Closing with unread input sends a TCP reset, which could discard the rejection message.
 */
    private static void turnAway(Socket socket) {
        try (socket) {
            if (socket.isClosed()) {
                return;
            }
            socket.shutdownOutput();
            socket.setSoTimeout((int) HEARING_OUT.toMillis());
            long end = System.nanoTime() + HEARING_OUT.toNanos();
            byte[] unheard = new byte[FrameHeader.BYTES];
            while (System.nanoTime() < end && socket.getInputStream().read(unheard) >= 0) {
                LOG.trace("peers=unheard");
            }
        } catch (IOException e) {
            LOG.debug("peers=closing", e);
        }
    }

    /**
 * Signals that a request never reached the peer, so it is safe to retry.
 */
    public static final class NotSentException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotSentException(String message) {
            super(message);
        }
    }
}
