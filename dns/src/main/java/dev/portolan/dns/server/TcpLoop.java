package dev.portolan.dns.server;

import dev.portolan.dns.socket.Link;
import dev.portolan.dns.socket.TlsLink;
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
 * A selector thread that serves many TCP connections. Other threads act on a connection by submitting tasks.
 */
final class TcpLoop implements Executor {
    private static final Logger log = LoggerFactory.getLogger(TcpLoop.class);

    private static final Duration LOOK = Duration.ofMillis(200);

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /**
 * This field and the following ones are confined to the loop's thread.
 */
    private final Set<TcpConnection> connections = new HashSet<>();

    private final Desk desk = new Desk();
    private long looked;
    private boolean ending;
    private long end;

    /**
 * The buffers that the connections of one loop use in turn.
 */
    static final class Desk {
        final ReplyEncoder encoder = new ReplyEncoder();
        final byte[] query = new byte[ReplyEncoder.MAX_MESSAGE];

        /**
 * Large enough for a partial query plus the next read.
 */
        final ByteBuffer input =
                ByteBuffer.allocateDirect(
                        TcpConnection.PREFIX + ReplyEncoder.MAX_MESSAGE + Link.ROOM);

        final ByteBuffer output = ByteBuffer.allocateDirect(2 * ReplyEncoder.MAX_MESSAGE);
        final TlsLink.Buffers tls = new TlsLink.Buffers();
    }

    private TcpLoop(String name, Selector selector) {
        this.selector = selector;
        this.thread = new ListenerThread(name, this::run);
    }

    static TcpLoop open(String name) throws IOException {
        return new TcpLoop(name, Selector.open());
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
    SelectionKey watch(SelectableChannel channel, int operations, Runnable ready)
            throws IOException {
        return channel.configureBlocking(false).register(selector, operations, ready);
    }

    Desk desk() {
        return desk;
    }

    void add(TcpConnection connection) {
        connections.add(connection);
        if (ending) {
            connection.finish();
        }
    }

    void remove(TcpConnection connection) {
        connections.remove(connection);
    }

    /**
 * Closes the connection that has been idle longest.
 * @return false if all connections are busy
 */
    boolean makeRoom() {
        long now = System.nanoTime();
        Optional<TcpConnection> slowest =
                connections.stream()
                        .filter(connection -> connection.awaitedSince().isPresent())
                        .max(
                                Comparator.comparingLong(
                                        connection -> now - connection.awaitedSince().orElse(now)));
        slowest.ifPresent(TcpConnection::close);
        return slowest.isPresent();
    }

    /**
 * Starts to drain all connections. The thread ends after the last one closes, or at the timeout.
 */
    void finish(Duration atMost) {
        execute(() -> {
            ending = true;
            end = System.nanoTime() + atMost.toNanos();
            List.copyOf(connections).forEach(TcpConnection::finish);
        });
    }

    /**
 * Waits for the thread and closes the remaining connections. Call this after {@link #finish}, and after the accepting loop has ended.
 */
    void join() throws IOException, InterruptedException {
        thread.join();
        runTasks();
        List.copyOf(connections).forEach(TcpConnection::close);
        selector.close();
    }

    private void run() {
        looked = System.nanoTime();
        while (!ending || (!connections.isEmpty() && System.nanoTime() < end)) {
            try {
                selector.select(
                        key -> run((Runnable) key.attachment()),
                        connections.isEmpty() ? 0 : LOOK.toMillis());
            } catch (IOException e) {
                log.error("event=dns.tcp.failed thread={} detail={}", thread.getName(), e);
            }
            runTasks();
            look();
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
            log.error("event=dns.tcp.failed thread={}", thread.getName(), e);
        }
    }

    private void look() {
        long now = System.nanoTime();
        if (now - looked > LOOK.toNanos()) {
            looked = now;
            List.copyOf(connections).forEach(connection -> connection.look(now));
        }
    }
}
