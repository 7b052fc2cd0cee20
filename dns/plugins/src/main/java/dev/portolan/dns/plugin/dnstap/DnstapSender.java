package dev.portolan.dns.plugin.dnstap;

import io.micrometer.core.instrument.Counter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A bounded queue of events for one dnstap collector, and the thread that sends them. Queries never
 * wait for the collector: if the queue is full, events are dropped and counted. Thread-safe.
 */
final class DnstapSender implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DnstapSender.class);
    private static final int MAX_BATCH_SIZE = 512;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The pause after a partial batch, which keeps each query from waking the thread. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);
    private static final Duration DROP_LOG_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private final DnstapSettings settings;
    private final BlockingQueue<DnstapEvent> queue;
    private final Counter droppedTotal;
    private final AtomicLong dropped = new AtomicLong();
    private final Thread thread;
    private volatile boolean closing;

    /** This field and the next two are confined to the sender thread. */
    private final List<DnstapEvent> batch = new ArrayList<>(MAX_BATCH_SIZE);

    private long lastDropLogNanos = System.nanoTime();
    private boolean isReachable = true;

    DnstapSender(DnstapSettings settings, Counter dropped) {
        this.settings = settings;
        this.queue = new ArrayBlockingQueue<>(settings.queueCapacity());
        this.droppedTotal = dropped;
        this.thread = Thread.ofVirtual().name("dns-dnstap").unstarted(this::run);
    }

    DnstapSender start() {
        thread.start();
        return this;
    }

    void offer(DnstapEvent event) {
        if (!queue.offer(event)) {
            countDropped(1);
        }
    }

    private void countDropped(int count) {
        dropped.addAndGet(count);
        droppedTotal.increment(count);
    }

    /**
     * Waits up to {@link #DRAIN_TIMEOUT} for the queue to drain, then interrupts the sender thread.
     */
    @Override
    public void close() throws InterruptedException {
        closing = true;
        if (!thread.join(DRAIN_TIMEOUT)) {
            thread.interrupt();
        }
    }

    private void run() {
        try {
            do {
                connectAndSend();
                logDrops();
                for (long retryAtNanos = System.nanoTime() + RECONNECT_DELAY.toNanos();
                        !closing && System.nanoTime() < retryAtNanos; ) {
                    Thread.sleep(POLL_INTERVAL);
                }
            } while (!closing);
        } catch (InterruptedException e) {
            log.debug(
                    "event=dns-dnstap-unsent to={} exchanges={}",
                    settings.collector(),
                    queue.size());
        }
    }

    /**
     * Sends events over one connection until it fails, or until the sender is closed and the queue
     * is empty.
     */
    private void connectAndSend() throws InterruptedException {
        try {
            DnstapCollector.Connection connection = settings.collector().connect(CONNECT_TIMEOUT);
            try (Closeable socket = connection.socket()) {
                FrameStreamWriter stream = handshakeWithTimeout(connection, socket);
                isReachable = true;
                log.info("event=dns-dnstap-connected to={}", settings.collector());
                send(stream);
                stream.finish();
            }
        } catch (IOException | RuntimeException e) {
            countDropped(batch.size());
            batch.clear();
            if (isReachable && !closing) {
                log.warn(
                        "event=dns-dnstap-unreachable to={} detail=\"{}\"",
                        settings.collector(),
                        e.toString());
            }
            isReachable = false;
        }
    }

    /**
     * Performs the Frame Streams handshake. A watchdog thread closes the socket if the collector
     * does not respond in time.
     */
    private static FrameStreamWriter handshakeWithTimeout(
            DnstapCollector.Connection connection, Closeable socket) throws IOException {
        Thread watchdog =
                Thread.ofVirtual().name("dns-dnstap-limit").start(() -> closeAfterTimeout(socket));
        try {
            return FrameStreamWriter.handshake(connection.input(), connection.output());
        } finally {
            watchdog.interrupt();
        }
    }

    private static void closeAfterTimeout(Closeable socket) {
        try {
            Thread.sleep(CONNECT_TIMEOUT);
            closeQuietly(socket);
        } catch (InterruptedException e) {
            log.trace("event=dns-dnstap-watchdog-cancelled");
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("event=dns-dnstap-close-failed detail={}", e.toString());
        }
    }

    private void send(FrameStreamWriter stream) throws IOException, InterruptedException {
        var encoder = new DnstapEncoder(settings);
        while (!closing || !queue.isEmpty()) {
            DnstapEvent first = queue.poll(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            if (first == null) {
                continue;
            }
            batch.add(first);
            queue.drainTo(batch, MAX_BATCH_SIZE - 1);
            for (DnstapEvent event : batch) {
                encoder.encode(event, stream::write);
            }
            stream.flush();
            boolean isFull = batch.size() == MAX_BATCH_SIZE;
            batch.clear();
            logDrops();
            if (!isFull && !closing) {
                Thread.sleep(BATCH_DELAY);
            }
        }
    }

    private void logDrops() {
        if (dropped.get() > 0
                && System.nanoTime() - lastDropLogNanos > DROP_LOG_INTERVAL.toNanos()) {
            lastDropLogNanos = System.nanoTime();
            log.warn(
                    "event=dns-dnstap-dropped to={} exchanges={}",
                    settings.collector(),
                    dropped.getAndSet(0));
        }
    }
}
