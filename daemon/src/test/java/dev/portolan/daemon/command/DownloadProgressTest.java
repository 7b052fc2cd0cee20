package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;

class DownloadProgressTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private long nowNanos = 77 * NANOS_PER_MILLI;

    @Test
    void printsAtMostOncePerSecond() {
        StringWriter out = new StringWriter();
        DownloadProgress progress = new DownloadProgress(new PrintWriter(out), () -> nowNanos);
        for (long megabytes = 1; megabytes <= 25; megabytes++) {
            progress.accept(megabytes * 1_000_000);
            nowNanos += 100 * NANOS_PER_MILLI;
        }

        assertThat(out.toString()).isEqualTo("  11.0 MB so far\n  21.0 MB so far\n");
    }
}
