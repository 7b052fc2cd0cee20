package dev.portolan.daemon.command;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** A progress indicator that prints the downloaded size of a backup at most once per second. */
final class DownloadProgress implements LongConsumer {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    private final PrintWriter out;
    private final LongSupplier nanoClock;

    /** The time of the last report or, before that, of the first chunk. */
    private OptionalLong lastReportNanos = OptionalLong.empty();

    /**
     * Creates an indicator.
     *
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    DownloadProgress(PrintWriter out, LongSupplier nanoClock) {
        this.out = out;
        this.nanoClock = nanoClock;
    }

    @Override
    public void accept(long totalBytes) {
        long nowNanos = nanoClock.getAsLong();
        if (lastReportNanos.isEmpty()) {
            lastReportNanos = OptionalLong.of(nowNanos);
        } else if (nowNanos - lastReportNanos.getAsLong() >= REPORT_INTERVAL.toNanos()) {
            lastReportNanos = OptionalLong.of(nowNanos);
            out.println("  " + BackupReport.formatSize(totalBytes) + " so far");
            out.flush();
        }
    }
}
