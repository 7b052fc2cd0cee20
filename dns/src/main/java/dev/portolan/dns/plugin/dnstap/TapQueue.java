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
 * A bounded queue of events for one dnstap collector, and the thread that sends them. Queries never wait for the collector: if the queue is full, events are dropped and counted. Thread-safe.
 */
final class TapQueue implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TapQueue.class);
    private static final int BATCH = 512;
    private static final Duration IDLE = Duration.ofMillis(250);

    /**
 * The pause after a partial batch, which keeps each query from waking the thread.
 */
    private static final Duration GATHERING = Duration.ofMillis(20);

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private final TapSettings settings;
    private final BlockingQueue<Tapped> waiting;
    private final Counter droppedInAll;
    private final AtomicLong dropped = new AtomicLong();
    private final Thread thread;
    private volatile boolean closing;

    /**
 * This field and the next two are confined to the sender thread.
 */
    private final List<Tapped> batch = new ArrayList<>(BATCH);

    private long reported = System.nanoTime();
    private boolean isReachable = true;

    TapQueue(TapSettings settings, Counter dropped) {
        this.settings = settings;
        this.waiting = new ArrayBlockingQueue<>(settings.queue());
        this.droppedInAll = dropped;
        this.thread = Thread.ofVirtual().name("dns-dnstap").unstarted(this::run);
    }

    TapQueue start() {
        thread.start();
        return this;
    }

    void offer(Tapped tapped) {
        if (!waiting.offer(tapped)) {
            drop(1);
        }
    }

    private void drop(int count) {
        dropped.addAndGet(count);
        droppedInAll.increment(count);
    }

    /**
 * Waits up to {@link #LAST_WORDS} for the queue to drain, then interrupts the sender thread.
 */
    @Override
    public void close() throws InterruptedException {
        closing = true;
        if (!thread.join(LAST_WORDS)) {
            thread.interrupt();
        }
    }

    private void run() {
        try {
            do {
                sendToOne();
                report();
                for (long end = System.nanoTime() + BETWEEN_ATTEMPTS.toNanos();
                        !closing && System.nanoTime() < end; ) {
                    Thread.sleep(IDLE);
                }
            } while (!closing);
        } catch (InterruptedException e) {
            log.debug(
                    "event=dns.dnstap.unsent to={} exchanges={}",
                    settings.collector(),
                    waiting.size());
        }
    }

    /**
 * Sends events over one connection until it fails, or until the sender is closed and the queue is empty.
 */
    private void sendToOne() throws InterruptedException {
        try {
            Collector.Connection connection = settings.collector().connect(TIMEOUT);
            try (Closeable socket = connection.socket()) {
                FrameStream stream = begin(connection, socket);
                isReachable = true;
                log.info("event=dns.dnstap.connected to={}", settings.collector());
                send(stream);
                stream.end();
            }
        } catch (IOException e) {
            drop(batch.size());
            batch.clear();
            if (isReachable && !closing) {
                log.warn(
                        "event=dns.dnstap.unreachable to={} detail=\"{}\"",
                        settings.collector(),
                        e.toString());
            }
            isReachable = false;
        }
    }

    /**
 * Performs the Frame Streams handshake. A watchdog thread closes the socket if the collector does not respond in time.
 */
    private static FrameStream begin(Collector.Connection connection, Closeable socket)
            throws IOException {
        Thread limit = Thread.ofVirtual().name("dns-dnstap-limit").start(() -> closeLater(socket));
        try {
            return FrameStream.begin(connection.input(), connection.output());
        } finally {
            limit.interrupt();
        }
    }

    private static void closeLater(Closeable socket) {
        try {
            Thread.sleep(TIMEOUT);
            close(socket);
        } catch (InterruptedException e) {
            log.trace("event=dns.dnstap.watchdog-cancelled");
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("event=dns.dnstap.close-failed detail={}", e.toString());
        }
    }

    private void send(FrameStream stream) throws IOException, InterruptedException {
        var encoder = new TapEncoder(settings);
        while (!closing || !waiting.isEmpty()) {
            Tapped first = waiting.poll(IDLE.toMillis(), TimeUnit.MILLISECONDS);
            if (first == null) {
                continue;
            }
            batch.add(first);
            waiting.drainTo(batch, BATCH - 1);
            for (Tapped tapped : batch) {
                encoder.encode(tapped, stream::write);
            }
            stream.flush();
            boolean isFull = batch.size() == BATCH;
            batch.clear();
            report();
            if (!isFull && !closing) {
                Thread.sleep(GATHERING);
            }
        }
    }

    private void report() {
        if (dropped.get() > 0 && System.nanoTime() - reported > BETWEEN_REPORTS.toNanos()) {
            reported = System.nanoTime();
            log.warn(
                    "event=dns.dnstap.dropped to={} exchanges={}",
                    settings.collector(),
                    dropped.getAndSet(0));
        }
    }
}
