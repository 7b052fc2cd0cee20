package dev.portolan.telemetry;

import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.stream.LongStream;

/** The histogram buckets for operations that wait for a disk or the network. */
final class LatencyTimers {
    private static final Duration[] BUCKETS =
            LongStream.of(1, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
                    .mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new);

    private LatencyTimers() {}

    static Timer.Builder builder(String name, String description) {
        return Timer.builder(name).description(description).serviceLevelObjectives(BUCKETS);
    }
}
