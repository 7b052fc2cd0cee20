package dev.portolan.cli.command;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Reports the bytes that a download has received, in plain lines. Their interval doubles from one
 * second to 30, so that a person sees the start and a log stays short. Not thread-safe.
 */
final class DownloadProgress implements LongConsumer {
    private static final long MAX_INTERVAL_SECONDS = 30;

    private final Consumer<String> lines;
    private final long expectedBytes;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long dueSeconds = 1;

    /**
     * @param expectedBytes the size of the files with their holes, which are not sent
     */
    DownloadProgress(Consumer<String> lines, long expectedBytes, LongSupplier nanoTime) {
        this.lines = lines;
        this.expectedBytes = expectedBytes;
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
    }

    @Override
    public void accept(long bytes) {
        long seconds = Duration.ofNanos(nanoTime.getAsLong() - startNanos).toSeconds();
        if (seconds >= dueSeconds) {
            dueSeconds = seconds + Math.min(seconds, MAX_INTERVAL_SECONDS);
            long totalMebibytes = Math.ceilDiv(Math.max(bytes, expectedBytes), 1 << 20);
            lines.accept(
                    "received %d of up to %d MiB in %d s"
                            .formatted(bytes >> 20, totalMebibytes, seconds));
        }
    }
}
