package dev.portolan.dns.server;

import dev.portolan.dns.socket.NonBlockingStream;
import dev.portolan.dns.socket.TlsStream;
import dev.portolan.dns.wire.ReplyEncoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * A selector thread that serves many TCP connections. Other threads act on a connection by
 * submitting tasks.
 */
final class TcpEventLoop implements Executor {
    private static final Logger log = LoggerFactory.getLogger(TcpEventLoop.class);

    private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(200);

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** This field and the following ones are confined to the loop's thread. */
    private final Set<TcpConnection> connections = new HashSet<>();

    private final ScratchBuffers buffers = new ScratchBuffers();
    private long lastCheckNanos;
    private boolean shuttingDown;
    private long shutdownDeadlineNanos;

    /** The buffers that the connections of one loop use in turn. */
    static final class ScratchBuffers {
        final ReplyEncoder encoder = new ReplyEncoder();
        final byte[] query = new byte[ReplyEncoder.MAX_MESSAGE_BYTES];

        /** Large enough for a partial query plus the next read. */
        final ByteBuffer input =
                ByteBuffer.allocateDirect(
                        TcpConnection.LENGTH_PREFIX_BYTES
                                + ReplyEncoder.MAX_MESSAGE_BYTES
                                + NonBlockingStream.READ_BUFFER_BYTES);

        final ByteBuffer output = ByteBuffer.allocateDirect(2 * ReplyEncoder.MAX_MESSAGE_BYTES);
        final TlsStream.Buffers tls = new TlsStream.Buffers();
    }

    private TcpEventLoop(String name, Selector selector) {
        this.selector = selector;
        this.thread = new ListenerThread(name, this::run);
    }

    static TcpEventLoop open(String name) throws IOException {
        return new TcpEventLoop(name, Selector.open());
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a task for the loop's thread. Tasks submitted after shutdown has completed never run.
     */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!Thread.currentThread().equals(thread)) {
            selector.wakeup();
        }
    }

    /**
     * Registers a channel. The callback runs on the loop's thread whenever the channel is ready.
     */
    SelectionKey register(SelectableChannel channel, int operations, Runnable onReady)
            throws IOException {
        return channel.configureBlocking(false).register(selector, operations, onReady);
    }

    ScratchBuffers buffers() {
        return buffers;
    }

    void add(TcpConnection connection) {
        connections.add(connection);
        if (shuttingDown) {
            connection.drain();
        }
    }

    void remove(TcpConnection connection) {
        connections.remove(connection);
    }

    /**
     * Closes the connection that has been idle longest.
     *
     * @return false if all connections are busy
     */
    boolean evictIdleConnection() {
        long now = System.nanoTime();
        Optional<TcpConnection> longestIdle =
                connections.stream()
                        .filter(connection -> connection.idleSince().isPresent())
                        .max(
                                Comparator.comparingLong(
                                        connection -> now - connection.idleSince().orElse(now)));
        longestIdle.ifPresent(TcpConnection::close);
        return longestIdle.isPresent();
    }

    /**
     * Starts to drain all connections. The thread ends after the last one closes, or at the
     * timeout.
     */
    void shutdown(Duration timeout) {
        execute(() -> {
            shuttingDown = true;
            shutdownDeadlineNanos = System.nanoTime() + timeout.toNanos();
            List.copyOf(connections).forEach(TcpConnection::drain);
        });
    }

    /**
     * Waits for the thread and closes the remaining connections. Call this after {@link #shutdown},
     * and after the accepting loop has ended.
     */
    void join() throws IOException, InterruptedException {
        thread.join();
        runTasks();
        List.copyOf(connections).forEach(TcpConnection::close);
        selector.close();
    }

    private void run() {
        lastCheckNanos = System.nanoTime();
        while (!shuttingDown
                || (!connections.isEmpty() && System.nanoTime() < shutdownDeadlineNanos)) {
            try {
                selector.select(
                        key -> run((Runnable) key.attachment()),
                        connections.isEmpty() ? 0 : TIMEOUT_CHECK_INTERVAL.toMillis());
            } catch (IOException e) {
                log.error("event=dns-tcp-failed thread={} detail={}", thread.getName(), e);
            }
            runTasks();
            checkTimeouts();
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            run(task);
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | StackOverflowError e) {
            log.error("event=dns-tcp-failed thread={}", thread.getName(), e);
        }
    }

    private void checkTimeouts() {
        long now = System.nanoTime();
        if (now - lastCheckNanos > TIMEOUT_CHECK_INTERVAL.toNanos()) {
            lastCheckNanos = now;
            List.copyOf(connections).forEach(connection -> connection.checkTimeouts(now));
        }
    }
}
