package dev.portolan.control.peer;

import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import javax.net.ssl.SSLSocket;

/**
 * One connection to a peer, with a reader thread and a writer thread (see {@link Outgoing}). The first error closes it permanently and fails all pending calls. After a malformed frame, the reason is sent to the peer before closing.
 */
final class PeerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final int BUFFER = 64 * 1024;

    /**
 * The time the peer gets to read a protocol error before the socket closes.
 */
    private static final int LINGER_MILLIS = 500;

    private static final int LINGER_BYTES = 1024 * 1024;

    /**
 * The two layers of an open connection.
 * @param socket the TCP socket. Closing it unblocks all I/O immediately, whereas closing the TLS socket first writes close_notify to a peer that may have stopped reading
 */
    record Link(Socket socket, SSLSocket secured) {}

    /**
 * Establishes the connection. Runs on the writer thread.
 */
    interface Opener {
        Link open() throws IOException;
    }

    private final NodeName node;
    private final String peer;
    private final Routes routes;
    private final Flow flow;
    private final Outgoing outgoing;

    /**
 * The byte count for flow control. Only the count of an inbound connection is reported.
 */
    private final AtomicLong read;

    private final PendingCalls pending = new PendingCalls();
    // guarded by this
    private boolean opening;

    /**
 * The reason why connecting failed. Written before {@link #closed}.
 */
    private volatile String unopened = "the connection was closed before it was open";

    private volatile boolean closed;
    private volatile @Nullable Socket socket;
    private volatile @Nullable Thread writer;

    private PeerConnection(
            NodeName node, Routes routes, Flow flow, Outgoing outgoing, AtomicLong read) {
        this.node = node;
        this.peer = "node " + node;
        this.routes = routes;
        this.flow = flow;
        this.outgoing = outgoing;
        this.read = read;
    }

    /**
 * Creates a connection that this node dials.
 */
    static PeerConnection to(NodeName node, Routes routes, Flow flow) {
        flow.opened();
        return new PeerConnection(node, routes, flow, new Outgoing(flow), new AtomicLong());
    }

    /**
 * Creates a connection that this node has accepted.
 */
    static PeerConnection from(NodeName node, Routes routes, Flow flow) {
        return new PeerConnection(node, routes, flow, new Outgoing(null), flow.accepted());
    }

    synchronized void openOnce(Opener opener) {
        if (!opening) {
            opening = true;
            Thread.ofPlatform().daemon().name("peer-writer").start(() -> run(opener));
        }
    }

    /**
 * Returns the peer's name.
 */
    NodeName node() {
        return node;
    }

    boolean isClosed() {
        return closed;
    }

    <T> CompletableFuture<T> call(MessageKind kind, byte[] payload, Function<byte[], T> decoder) {
        if (payload.length > kind.largestRequest()) {
            return CompletableFuture.failedFuture(
                    new PeerTransport.NotSentException(
                            kind.name() + " request of " + payload.length + " bytes exceeds the limit of " + kind.largestRequest()));
        }
        PendingCalls.Call<T> call = pending.begin(kind, decoder);
        if (!closed && !send(Frame.of(FrameType.REQUEST, kind.code(), call.id(), payload))) {
            call.fail(
                    new PeerTransport.NotSentException(
                            "more than " + Outgoing.QUEUE + " messages are queued for " + peer));
        }
        if (closed) {
            call.fail(ended());
        }
        return call.reply();
    }

    /**
 * Sends a one-way message, or drops it if the queue is full.
 */
    void tell(MessageKind kind, byte[] payload) {
        if (!closed && !send(Frame.of(FrameType.NOTICE, kind.code(), flow.read(), payload))) {
            LOG.debug("peer={} dropped={}", peer, kind.name());
        }
    }

    /**
 * Returns false if the queue is full. A write error closes the connection and loses the frame, but returns true.
 */
    private boolean send(Frame frame) {
        try {
            return outgoing.send(frame);
        } catch (IOException e) {
            LOG.debug("peer={} closed", peer, e);
            close();
            return true;
        }
    }

    void close() {
        closed = true;
        Socket open = socket;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.debug("peer={} closing", peer, e);
        }
        Thread thread = writer;
        if (thread != null) {
            thread.interrupt();
        }
        pending.failAll(ended());
    }

    private void run(Opener opener) {
        writer = Thread.currentThread();
        try {
            Link open = opener.open();
            socket = open.socket();
            if (!closed) {
                Thread.ofPlatform().daemon().name("peer-reader").start(() -> read(open.secured()));
                write(open.secured());
            }
        } catch (IOException e) {
            if (socket == null) {
                unopened = String.valueOf(e.getMessage());
            }
            LOG.debug("peer={} closed", peer, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    private void write(Socket open) throws IOException, InterruptedException {
        outgoing.write(open.getOutputStream());
        open.shutdownOutput();
        Thread.sleep(LINGER_MILLIS);
    }

    private void read(Socket open) {
        try {
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(open.getInputStream(), BUFFER));
            while (!closed) {
                try {
                    FrameHeader header = FrameHeader.read(in);
                    receive(header, in);
                    read.addAndGet(Flow.weight(header));
                } catch (MalformedException e) {
                    refuse(e.getMessage());
                    // Drain the input. Closing with unread data resets the connection and could
                    // discard the error frame.
                    open.setSoTimeout(LINGER_MILLIS);
                    in.skipNBytes(LINGER_BYTES);
                }
            }
        } catch (IOException e) {
            LOG.debug("peer={} closed", peer, e);
        } catch (RuntimeException e) {
            LOG.error("peer={} closed cause=\"a handler failed\"", peer, e);
        } finally {
            close();
        }
    }

    private void refuse(@Nullable String what) {
        LOG.warn("peer={} refused=\"{}\"", peer, what);
        if (!outgoing.enqueue(Frame.because(FrameType.REFUSAL, 0, 0, String.valueOf(what)))) {
            close();
        }
    }

    private void receive(FrameHeader header, DataInputStream in) throws IOException {
        switch (header.type()) {
            case REQUEST -> answer(header, in);
            case NOTICE -> {
                flow.confirm(header.id());
                Routes.Ear ear = routes.earFor(header);
                ear.listener().accept(node, payload(in, header));
            }
            case REPLY -> {
                PendingCalls.Call<?> call = pending.find(header.id());
                if (call == null) {
                    in.skipNBytes(header.length());
                    return;
                }
                MessageKind kind = call.kind();
                if (header.kind() != kind.code()) {
                    throw new MalformedException(
                            "received a reply of kind " + header.kind() + " to a request of kind " + kind.code());
                }
                Routes.bound(header, kind.name() + " reply", kind.largestReply());
                call.answer(payload(in, header));
            }
            case FAILURE -> {
                String reason = Frame.reason(in, header.length());
                PendingCalls.Call<?> call = pending.find(header.id());
                if (call != null) {
                    call.fail(
                            new IOException(
                                    peer + " failed to handle the " + call.kind().name() + " request: " + reason));
                }
            }
            case REFUSAL -> {
                String reason = Frame.reason(in, header.length());
                LOG.warn("peer={} refusedUs=\"{}\"", peer, reason);
                pending.failAll(new IOException(peer + " refused a frame from this node: " + reason));
                throw new IOException("refused: " + reason);
            }
        }
    }

    private byte[] payload(DataInputStream in, FrameHeader header) throws IOException {
        return Frame.payload(in, header.length(), () -> routes.arriving(node));
    }

    private void answer(FrameHeader request, DataInputStream in) throws IOException {
        Routes.Route route = routes.of(request);
        byte[] payload = payload(in, request);
        var _ =
                route.handler()
                        .apply(node, payload)
                        .whenComplete((reply, error) -> {
                            if (error != null) {
                                LOG.warn("peer={} request={}", peer, route.kind().name(), error);
                            }
                            Frame frame =
                                    error == null
                                            ? Frame.of(
                                                    FrameType.REPLY,
                                                    request.kind(),
                                                    request.id(),
                                                    reply)
                                            : Frame.because(
                                                    FrameType.FAILURE,
                                                    request.kind(),
                                                    request.id(),
                                                    error.toString());
                            if (!send(frame)) {
                                LOG.warn(
                                        "peer={} closed cause=\"the peer is not reading its replies\"",
                                        peer);
                                close();
                            }
                        });
    }

    /**
 * Returns the error for calls that will get no reply.
 */
    private Exception ended() {
        return socket == null
                ? new PeerTransport.NotSentException(unopened)
                : new IOException("the connection to " + peer + " was closed");
    }
}
