package dev.portolan.control.raft.peer;

import dev.portolan.control.raft.wire.WireFormatException;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.net.ssl.SSLSocket;

/**
 * One connection to a peer, with a reader thread and a writer thread (see {@link PeerFrameSender}).
 * The first error closes it permanently and fails all pending calls. After a malformed frame, the
 * reason is sent to the peer before closing.
 */
final class PeerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The time the peer gets to read a protocol error before the socket closes. */
    private static final int LINGER_MILLIS = 500;

    private static final int LINGER_BYTES = 1024 * 1024;

    /**
     * The two layers of an open connection.
     *
     * @param socket the TCP socket. Closing it unblocks all I/O immediately, whereas closing the
     *     TLS socket first writes close_notify to a peer that may have stopped reading
     * @param refusal supplies the current reason to refuse the peer's certificate
     */
    record Sockets(Socket socket, SSLSocket tlsSocket, Supplier<Optional<String>> refusal) {}

    /** Establishes the connection. Runs on the writer thread. */
    interface Connector {
        Sockets open() throws IOException;
    }

    private final NodeName node;
    private final String peerLabel;
    private final PeerMessageHandlers handlers;
    private final PeerFlowControl flow;
    private final PeerFrameSender sender;

    /** The byte count for flow control. Only the count of an inbound connection is reported. */
    private final AtomicLong receivedBytes;

    private final PendingCalls pending = new PendingCalls();
    // guarded by this
    private boolean opening;

    /** The reason why connecting failed. Written before {@link #closed}. */
    private volatile String connectFailure = "the connection was closed before it was open";

    private volatile boolean closed;
    private volatile @Nullable Socket socket;
    private volatile @Nullable Thread writer;
    private volatile Supplier<Optional<String>> refusal = Optional::empty;

    private PeerConnection(
            NodeName node,
            PeerMessageHandlers handlers,
            PeerFlowControl flow,
            PeerFrameSender sender,
            AtomicLong receivedBytes) {
        this.node = node;
        this.peerLabel = "node " + node;
        this.handlers = handlers;
        this.flow = flow;
        this.sender = sender;
        this.receivedBytes = receivedBytes;
    }

    /** Creates a connection that this node dials. */
    static PeerConnection outbound(
            NodeName node, PeerMessageHandlers handlers, PeerFlowControl flow) {
        flow.resetOutbound();
        return new PeerConnection(
                node, handlers, flow, new PeerFrameSender(flow), new AtomicLong());
    }

    /** Creates a connection that this node has accepted. */
    static PeerConnection inbound(
            NodeName node, PeerMessageHandlers handlers, PeerFlowControl flow) {
        return new PeerConnection(
                node, handlers, flow, new PeerFrameSender(null), flow.resetInbound());
    }

    synchronized void openOnce(Connector connector) {
        if (!opening) {
            opening = true;
            Thread.ofPlatform().daemon().name("peer-writer").start(() -> run(connector));
        }
    }

    /** Returns the peer's name. */
    NodeName node() {
        return node;
    }

    boolean isClosed() {
        return closed;
    }

    <T> CompletableFuture<T> call(MessageKind kind, byte[] payload, Function<byte[], T> decoder) {
        if (payload.length > kind.maxRequestBytes()) {
            return CompletableFuture.failedFuture(
                    new PeerTransport.NotSentException(
                            kind.name()
                                    + " request of "
                                    + payload.length
                                    + " bytes exceeds the limit of "
                                    + kind.maxRequestBytes()));
        }
        PendingCalls.Call<T> call = pending.register(kind, decoder);
        if (!closed && !send(PeerFrame.of(FrameType.REQUEST, kind.code(), call.id(), payload))) {
            call.fail(
                    new PeerTransport.NotSentException(
                            "too many messages are queued for " + peerLabel));
        }
        if (closed) {
            call.fail(closedException());
        }
        return call.reply();
    }

    /** Sends a one-way message, or drops it if the queue is full. */
    void sendOneWay(MessageKind kind, byte[] payload) {
        if (!closed
                && !send(
                        PeerFrame.of(
                                FrameType.ONE_WAY, kind.code(), flow.receivedBytes(), payload))) {
            LOG.debug("peer={} dropped={}", peerLabel, kind.name());
        }
    }

    /**
     * Returns false if the queue is full. A write error closes the connection and loses the frame,
     * but returns true.
     */
    private boolean send(PeerFrame frame) {
        try {
            return sender.send(frame);
        } catch (IOException e) {
            LOG.debug("peer={} closed", peerLabel, e);
            close();
            return true;
        }
    }

    /**
     * Sends a keepalive, or closes this connection if the peer's certificate is no longer valid.
     */
    void maintain() {
        if (closed || socket == null) {
            return;
        }
        Optional<String> reason = refusal.get();
        if (reason.isPresent()) {
            LOG.warn("event=session-ended peer={} reason=\"{}\"", node, reason.get());
            close();
        } else {
            // A full queue needs no keepalive.
            var _ = sender.enqueue(PeerFrame.of(FrameType.KEEP_ALIVE, 0, 0, new byte[0]));
        }
    }

    void close() {
        closed = true;
        Socket current = socket;
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException e) {
            LOG.debug("peer={} closing", peerLabel, e);
        }
        Thread thread = writer;
        if (thread != null) {
            thread.interrupt();
        }
        pending.failAll(closedException());
    }

    private void run(Connector connector) {
        writer = Thread.currentThread();
        try {
            Sockets sockets = connector.open();
            socket = sockets.socket();
            refusal = sockets.refusal();
            if (!closed) {
                Thread.ofPlatform()
                        .daemon()
                        .name("peer-reader")
                        .start(() -> readLoop(sockets.tlsSocket()));
                writeLoop(sockets.tlsSocket());
            }
        } catch (IOException e) {
            if (socket == null) {
                connectFailure = String.valueOf(e.getMessage());
            }
            LOG.debug("peer={} closed", peerLabel, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    private void writeLoop(Socket tlsSocket) throws IOException, InterruptedException {
        sender.runWriter(tlsSocket.getOutputStream());
        tlsSocket.shutdownOutput();
        Thread.sleep(LINGER_MILLIS);
    }

    private void readLoop(Socket tlsSocket) {
        try {
            DataInputStream in =
                    new DataInputStream(
                            new BufferedInputStream(tlsSocket.getInputStream(), BUFFER_BYTES));
            while (!closed) {
                try {
                    FrameHeader header = FrameHeader.read(in);
                    receive(header, in);
                    receivedBytes.addAndGet(PeerFlowControl.weight(header));
                } catch (WireFormatException e) {
                    sendProtocolError(e.getMessage());
                    // Drain the input. Closing with unread data resets the connection and could
                    // discard the error frame.
                    tlsSocket.setSoTimeout(LINGER_MILLIS);
                    in.skipNBytes(LINGER_BYTES);
                }
            }
        } catch (IOException e) {
            LOG.debug("peer={} closed", peerLabel, e);
        } catch (RuntimeException e) {
            LOG.error("peer={} closed cause=\"a handler failed\"", peerLabel, e);
        } finally {
            close();
        }
    }

    private void sendProtocolError(@Nullable String description) {
        LOG.warn("peer={} refused=\"{}\"", peerLabel, description);
        if (!sender.enqueue(
                PeerFrame.withReason(
                        FrameType.PROTOCOL_ERROR, 0, 0, String.valueOf(description)))) {
            close();
        }
    }

    private void receive(FrameHeader header, DataInputStream in) throws IOException {
        switch (header.type()) {
            case REQUEST -> handleRequest(header, in);
            case KEEP_ALIVE -> in.skipNBytes(header.length());
            case ONE_WAY -> {
                flow.acknowledge(header.id());
                PeerMessageHandlers.OneWayRoute route = handlers.oneWayRoute(header);
                route.listener().accept(node, readPayload(in, header));
            }
            case REPLY -> {
                PendingCalls.Call<?> call = pending.find(header.id());
                if (call == null) {
                    in.skipNBytes(header.length());
                    return;
                }
                MessageKind kind = call.kind();
                if (header.kind() != kind.code()) {
                    throw new WireFormatException(
                            "received a reply of kind "
                                    + header.kind()
                                    + " to a request of kind "
                                    + kind.code());
                }
                PeerMessageHandlers.checkSize(header, kind.name() + " reply", kind.maxReplyBytes());
                call.complete(readPayload(in, header));
            }
            case FAILURE -> {
                String reason = PeerFrame.readReason(in, header.length());
                PendingCalls.Call<?> call = pending.find(header.id());
                if (call != null) {
                    call.fail(
                            new IOException(
                                    peerLabel
                                            + " failed to handle the "
                                            + call.kind().name()
                                            + " request: "
                                            + reason));
                }
            }
            case PROTOCOL_ERROR -> {
                String reason = PeerFrame.readReason(in, header.length());
                LOG.warn("peer={} refusedUs=\"{}\"", peerLabel, reason);
                pending.failAll(
                        new IOException(peerLabel + " refused a frame from this node: " + reason));
                throw new IOException("refused: " + reason);
            }
        }
    }

    private byte[] readPayload(DataInputStream in, FrameHeader header) throws IOException {
        return PeerFrame.readPayload(
                in, header.length(), () -> handlers.notifyPartialMessage(node));
    }

    private void handleRequest(FrameHeader request, DataInputStream in) throws IOException {
        PeerMessageHandlers.RequestRoute route = handlers.requestRoute(request);
        byte[] payload = readPayload(in, request);
        if (!handlers.servesRequestsOf(node)) {
            var _ =
                    send(
                            PeerFrame.withReason(
                                    FrameType.FAILURE,
                                    request.kind(),
                                    request.id(),
                                    peerLabel + " does not belong to the control cluster"));
            return;
        }
        var _ =
                route.handler()
                        .apply(payload)
                        .whenComplete((reply, error) -> {
                            if (error != null) {
                                LOG.warn(
                                        "peer={} request={}",
                                        peerLabel,
                                        route.kind().name(),
                                        error);
                            }
                            PeerFrame frame =
                                    error == null
                                            ? PeerFrame.of(
                                                    FrameType.REPLY,
                                                    request.kind(),
                                                    request.id(),
                                                    reply)
                                            : PeerFrame.withReason(
                                                    FrameType.FAILURE,
                                                    request.kind(),
                                                    request.id(),
                                                    error.toString());
                            if (!send(frame)) {
                                LOG.warn(
                                        "peer={} closed cause=\"the peer is not reading its"
                                                + " replies\"",
                                        peerLabel);
                                close();
                            }
                        });
    }

    /** Returns the error for calls that will get no reply. */
    private Exception closedException() {
        return socket == null
                ? new PeerTransport.NotSentException(connectFailure)
                : new IOException("the connection to " + peerLabel + " was closed");
    }
}
