package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.socket.Link;
import dev.portolan.dns.wire.ReplyEncoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A DNS connection over TCP or TLS (RFC 7766). Non-blocking queries are answered in order, with one write for each batch of pipelined queries. Queries that may block run on virtual threads ({@link TcpAnswers}) and are answered out of order.
 * 
 * <p>Reading pauses while the client does not read its responses ({@link TcpReplies}) or has too many queries in flight. Confined to the event loop.
 */
final class TcpConnection {
    /**
 * The maximum number of blocking queries in flight. At the limit, reading pauses.
 */
    static final int MAX_WAITING = 128;

    /**
 * The size of the length field before each message (RFC 1035 §4.2.2).
 */
    static final int PREFIX = 2;

    private static final Logger log = LoggerFactory.getLogger(TcpConnection.class);
    private static final Duration CROWDED_IDLE = Duration.ofSeconds(1);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /**
 * The state that all connections of a listener share.
 * @param open the number of open connections
 */
    record Surroundings(Endpoint.Answering answering, AtomicInteger open) {
        Responder responder() {
            return answering.responder();
        }

        Encoders encoders() {
            return answering.encoders();
        }

        /**
 * Returns the idle timeout, which is shortened above half the connection limit.
 */
        Duration idle(Listening how) {
            boolean isShort = isCrowded() && how.idle().compareTo(CROWDED_IDLE) > 0;
            return isShort ? CROWDED_IDLE : how.idle();
        }

        private boolean isCrowded() {
            return open.get() > TcpListener.MAX_CONNECTIONS / 2;
        }
    }

    private final SocketChannel channel;
    private final Link link;
    private final Listening how;
    private final Surroundings around;
    private final TcpLoop loop;
    private final TcpLoop.Desk desk;
    private final InetSocketAddress client;
    private final TcpAnswers answers;
    private final TcpReplies replies;
    private final SelectionKey key;

    /**
 * Input that is not yet processed: a partial query, or queries held back by backpressure.
 */
    private ByteBuffer rest = NOTHING;

    /**
 * The number of queries read so far.
 */
    private int asked;

    /**
 * True once the client has closed its side of the connection.
 */
    private boolean heardAll;

    /**
 * True if the connection accepts no more queries and closes after those in flight.
 */
    private boolean isEnding;

    /**
 * The {@link System#nanoTime} of the last activity.
 */
    private long silentSince = System.nanoTime();

    private TcpConnection(
            SocketChannel channel, Link link, Listening how, Surroundings around, TcpLoop loop)
            throws IOException {
        this.channel = channel;
        this.link = link;
        this.how = how;
        this.around = around;
        this.loop = loop;
        this.desk = loop.desk();
        this.client = (InetSocketAddress) channel.getRemoteAddress();
        var local = (InetSocketAddress) channel.getLocalAddress();
        this.answers = new TcpAnswers(this, client, local, how, around, loop);
        this.replies = new TcpReplies(link);
        this.key = loop.watch(channel, SelectionKey.OP_READ, this::proceed);
    }

    /**
 * Registers a connection with the loop, which serves it until the client closes it, times out, or sends a message that is not a query.
 * @param link the plaintext or TLS stream on the channel
 */
    static void serve(
            SocketChannel channel, Link link, Listening how, Surroundings around, TcpLoop loop)
            throws IOException {
        try {
            var connection = new TcpConnection(channel, link, how, around, loop);
            around.open().incrementAndGet();
            loop.add(connection);
        } catch (IOException e) {
            try (channel) {
                link.end();
            }
            throw e;
        }
    }

    /**
 * Flushes, reads and answers as much as possible without blocking, then updates the selector interest.
 */
    private void proceed() {
        try {
            if (replies.areFetched()) {
                answerRest();
            }
            if (isEnding && answers.waiting() == 0 && replies.areFetched()) {
                close();
            } else if (channel.isOpen()) {
                await();
            }
        } catch (IOException e) {
            log.debug("event=dns.tcp.closed client={} detail={}", client, e.toString());
            close();
        } catch (RuntimeException e) {
            log.warn("event=dns.tcp.failed client={}", client, e);
            close();
        }
    }

    private void await() {
        int operations =
                replies.areStuck()
                        ? SelectionKey.OP_WRITE
                        : heardAll || !takesMore() ? 0 : SelectionKey.OP_READ;
        if (key.interestOps() != operations) {
            key.interestOps(operations);
        }
    }

    private boolean takesMore() {
        return !isEnding && answers.waiting() < MAX_WAITING && !replies.areStuck();
    }

    /**
 * Answers the pending input first, then reads and answers new queries.
 */
    private void answerRest() throws IOException {
        ByteBuffer input = desk.input.clear().put(rest);
        rest = NOTHING;
        answerAll(input.flip());
        input.compact();
        if (takesMore() && !heardAll) {
            heardAll = link.read(input) < 0;
            answerAll(input.flip());
            input.compact();
        }
        input.flip();
        if (heardAll && takesMore()) {
            isEnding = true;
        }
        if (!isEnding && input.hasRemaining()) {
            rest = ByteBuffer.allocate(input.remaining()).put(input).flip();
        }
    }

    private void answerAll(ByteBuffer input) throws IOException {
        long received = System.nanoTime();
        desk.output.clear();
        while (takesMore() && hasMessage(input)) {
            int length = input.getShort() & 0xffff;
            input.get(desk.query, 0, length);
            silentSince = received;
            asked++;
            boolean isQuery = answers.answer(length, received);
            isEnding |= !isQuery || asked == how.tcpQueries();
            if (desk.output.remaining() < PREFIX + ReplyEncoder.MAX_MESSAGE) {
                replies.sendAll(desk.output);
            }
        }
        replies.sendAll(desk.output);
    }

    private static boolean hasMessage(ByteBuffer input) {
        return input.remaining() >= PREFIX
                && input.remaining() - PREFIX >= (input.getShort(input.position()) & 0xffff);
    }

    private void send(ByteBuffer message) {
        try {
            if (channel.isOpen()) {
                replies.send(message);
            }
        } catch (IOException e) {
            log.debug("event=dns.tcp.unsent client={} detail={}", client, e.toString());
            close();
        }
    }

    /**
 * Sends a response from a virtual thread. Must run on the event loop.
 * @param fetched completes with true when the message is flushed, or with false if the connection closes
 */
    void send(ByteBuffer message, CompletableFuture<Boolean> fetched) {
        if (!channel.isOpen()) {
            fetched.complete(false);
            return;
        }
        replies.tellWhenFetched(fetched);
        send(message);
        proceed();
    }

    /**
 * Resumes processing after a query has finished on a virtual thread.
 */
    void answered() {
        silentSince = System.nanoTime();
        if (channel.isOpen()) {
            proceed();
        }
    }

    /**
 * Closes the connection if the read, idle or write timeout has expired.
 */
    void look(long now) {
        Duration patience = asked == 0 ? how.read() : isEnding ? how.idle() : around.idle(how);
        boolean isSilent = now - silentSince > patience.toNanos();
        boolean isStuck = replies.areStuckForLongerThan(how.write(), now);
        if (isStuck || (isSilent && (answers.waiting() == 0 || isEnding))) {
            close();
        } else if (isSilent && rest.hasRemaining() && answers.waiting() < MAX_WAITING) {
            finish(); // The client stalled in the middle of a query.
        }
    }

    /**
 * Returns the {@link System#nanoTime} at which the connection became idle, or empty while it is busy.
 */
    OptionalLong awaitedSince() {
        return answers.waiting() == 0 && !replies.areStuck()
                ? OptionalLong.of(silentSince)
                : OptionalLong.empty();
    }

    /**
 * Answers the queries received so far, and closes once none is in flight.
 */
    void finish() {
        proceed();
        isEnding = true;
        silentSince = System.nanoTime();
        if (channel.isOpen()) {
            proceed();
        }
    }

    void close() {
        if (!channel.isOpen()) {
            return;
        }
        try (channel) {
            link.end();
        } catch (IOException e) {
            log.debug("event=dns.tcp.close-failed client={} detail={}", client, e.toString());
        }
        replies.giveUp();
        around.open().decrementAndGet();
        loop.remove(this);
    }
}
