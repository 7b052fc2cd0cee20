package dev.portolan.replication.mover;

import com.google.common.util.concurrent.Uninterruptibles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Keeps the sender from timing out while the receiver works on its disk. */
final class KeepAlive {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    /** Work that uses the disk and not the connection. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException;
    }

    private final FrameChannel channel;
    private final Duration interval;

    KeepAlive(FrameChannel channel, Duration idleTimeout) {
        this.channel = channel;
        interval = idleTimeout.dividedBy(4);
    }

    /** Runs the work on this thread, and sends KEEP_ALIVE frames until it returns. */
    <T> T during(Work<T> work) throws IOException {
        var done = new CountDownLatch(1);
        Thread sender = Thread.ofVirtual().name("transfer-keep-alive").start(() -> sendUntil(done));
        try {
            return work.run();
        } finally {
            done.countDown();
            Uninterruptibles.joinUninterruptibly(sender);
        }
    }

    private void sendUntil(CountDownLatch done) {
        try {
            while (!Uninterruptibles.awaitUninterruptibly(done, interval)) {
                channel.send(FrameType.KEEP_ALIVE);
            }
        } catch (IOException e) {
            // The transfer fails with the same error at its next frame.
            LOG.debug("event=keep-alive-failed reason=\"{}\"", e.getMessage());
        }
    }
}
