package dev.portolan.daemon.command;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A progress indicator that prints the downloaded size of a backup at most once per second.
 */
final class Progress implements LongConsumer {
    private static final Duration BETWEEN = Duration.ofSeconds(1);

    private final PrintWriter out;
    private final LongSupplier nanos;

    /**
 * The time of the last report or, before that, of the first chunk.
 */
    private OptionalLong said = OptionalLong.empty();

    /**
 * Creates an indicator.
 * @param nanos a monotonic clock, in nanoseconds
 */
    Progress(PrintWriter out, LongSupplier nanos) {
        this.out = out;
        this.nanos = nanos;
    }

    @Override
    public void accept(long bytes) {
        long now = nanos.getAsLong();
        if (said.isEmpty()) {
            said = OptionalLong.of(now);
        } else if (now - said.getAsLong() >= BETWEEN.toNanos()) {
            said = OptionalLong.of(now);
            out.println("  " + BackupReport.size(bytes) + " so far");
            out.flush();
        }
    }
}
