package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The dispatcher for the queries of one {@link TcpConnection}. Answers on the event loop, and moves queries that may block to virtual threads.
 * 
 * <p>Confined to the event loop. The virtual threads never touch the connection or the loop's buffers; they submit their responses to the loop.
 */
final class TcpAnswers {
    private static final Logger log = LoggerFactory.getLogger(TcpAnswers.class);

    private final TcpConnection connection;
    private final InetSocketAddress client;
    private final InetSocketAddress local;
    private final Listening how;
    private final TcpConnection.Surroundings around;
    private final TcpLoop loop;
    private final TcpLoop.Desk desk;

    /**
 * The number of queries that are running on virtual threads.
 */
    private int waiting;

    TcpAnswers(
            TcpConnection connection,
            InetSocketAddress client,
            InetSocketAddress local,
            Listening how,
            TcpConnection.Surroundings around,
            TcpLoop loop) {
        this.connection = connection;
        this.client = client;
        this.local = local;
        this.how = how;
        this.around = around;
        this.loop = loop;
        this.desk = loop.desk();
    }

    int waiting() {
        return waiting;
    }

    /**
 * Answers the query in the loop's query buffer, either into its output buffer or asynchronously.
 * @param received the {@link System#nanoTime} at which the query arrived
 * @return false if the message is not a query
 */
    boolean answer(int length, long received) {
        QueryDecoder.Result decoded = QueryDecoder.decode(desk.query, length);
        Optional<Responder.Prepared> readable =
                around.responder().prepare(decoded, client, local, Transport.TCP);
        if (readable.isEmpty()) {
            int reply = around.responder().unreadable(decoded, desk.encoder);
            put(desk.output, desk.encoder, reply);
            return reply != 0;
        }
        Responder.Prepared prepared = withKeepalive(withCookie(readable.get()));
        if (prepared.mayBlock() || prepared.isTransfer()) {
            answerLater(prepared, length, received);
            return true;
        }
        try {
            put(desk.output, desk.encoder, reply(prepared, length, received, desk.encoder));
        } catch (MustWait e) {
            answerLater(prepared, length, received);
        }
        return true;
    }

    /**
 * Adds a server cookie, which the client can use in later UDP queries.
 */
    private Responder.Prepared withCookie(Responder.Prepared prepared) {
        Optional<UdpGuard> guard = around.answering().guard();
        return guard.isEmpty()
                ? prepared
                : prepared.judged(guard.get().greet(prepared.query(), client.getAddress()));
    }

    /**
 * Adds the idle timeout if the query has the edns-tcp-keepalive option (RFC 7828).
 */
    private Responder.Prepared withKeepalive(Responder.Prepared prepared) {
        Optional<Query.Edns> edns = prepared.query().edns();
        if (edns.isEmpty() || edns.get().option(EdnsOption.TCP_KEEPALIVE).isEmpty()) {
            return prepared;
        }
        return prepared.with(EdnsOption.tcpKeepalive(around.idle(how)));
    }

    private int reply(
            Responder.Prepared prepared, int length, long received, ReplyEncoder encoder) {
        return around.responder().answer(prepared, length, received, Transport.TCP, encoder);
    }

    private static void put(ByteBuffer output, ReplyEncoder encoder, int length) {
        if (length > 0) {
            output.putShort((short) length).put(encoder.buffer(), 0, length);
        }
    }

    private void answerLater(Responder.Prepared prepared, int length, long received) {
        Responder responder = around.responder();
        if (!responder.tryBeginWait(client)) {
            put(
                    desk.output,
                    desk.encoder,
                    reply(prepared.refused(Responder.OVERLOADED), length, received, desk.encoder));
            return;
        }
        waiting++;
        Thread.startVirtualThread(() -> {
            try {
                if (prepared.isTransfer()) {
                    transfer(prepared, length, received);
                } else {
                    // The permit is held until the response is flushed, which also bounds unsent
                    // responses.
                    sendAndWait(awaitMessage(prepared, length, received));
                }
            } catch (IOException e) {
                // The last write may have been partial, so nothing can follow it.
                log.debug("event=dns.tcp.unsent client={} detail={}", client, e.toString());
                loop.execute(connection::close);
            } finally {
                responder.endWait(client);
                loop.execute(this::answered);
            }
        });
    }

    private void transfer(Responder.Prepared prepared, int length, long received)
            throws IOException {
        ReplyEncoder encoder = around.encoders().take();
        try {
            around.responder()
                    .transfer(
                            prepared,
                            length,
                            received,
                            encoder,
                            part -> sendAndWait(message(encoder, part)));
        } finally {
            around.encoders().giveBack(encoder);
        }
    }

    /** Borrows the encoder only after the wait, since each one holds 64 KiB. */
    private ByteBuffer awaitMessage(Responder.Prepared prepared, int length, long received) {
        Reply reply = around.responder().serve(prepared);
        ReplyEncoder encoder = around.encoders().take();
        try {
            return message(
                    encoder,
                    around.responder()
                            .encode(prepared, reply, length, received, Transport.TCP, encoder));
        } finally {
            around.encoders().giveBack(encoder);
        }
    }

    private static ByteBuffer message(ReplyEncoder encoder, int length) {
        ByteBuffer message = ByteBuffer.allocate(length == 0 ? 0 : TcpConnection.PREFIX + length);
        put(message, encoder, length);
        return message.flip();
    }

    /**
 * Submits a message to the event loop and blocks until it is flushed.
 */
    private void sendAndWait(ByteBuffer message) throws IOException {
        CompletableFuture<Boolean> fetched = new CompletableFuture<>();
        loop.execute(() -> connection.send(message, fetched));
        try {
            // The loop enforces the write timeout. This one is a fallback in case the loop has
            // stopped.
            if (!fetched.get(how.write().toMillis() * 2, TimeUnit.MILLISECONDS)) {
                throw new IOException("the connection is closed");
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the client did not read the response within " + how.write(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void answered() {
        waiting--;
        connection.answered();
    }
}
