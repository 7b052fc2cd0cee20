package dev.portolan.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class DownloadProgressTest {
    private Duration elapsed = Duration.ZERO;

    @Test
    void reportsEarlyAndThenEveryThirtySeconds() {
        List<String> lines = new ArrayList<>();
        var progress = new DownloadProgress(lines::add, 900 << 20, () -> elapsed.toNanos());

        for (long mebibytes = 1; mebibytes <= 1000; mebibytes++) {
            elapsed = elapsed.plusMillis(100);
            progress.accept(mebibytes << 20);
        }

        assertThat(lines)
                .hasSize(8)
                .startsWith("received 10 of up to 900 MiB in 1 s")
                .endsWith(
                        "received 620 of up to 900 MiB in 62 s",
                        "received 920 of up to 920 MiB in 92 s");
    }
}
