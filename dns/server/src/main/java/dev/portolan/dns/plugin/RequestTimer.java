package dev.portolan.dns.plugin;

import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.stream.IntStream;

/**
 * A factory for timers with CoreDNS's request histogram buckets, which existing dashboards rely on.
 */
public final class RequestTimer {
    /** Bucket bounds that double from 0.25 ms to about 8 s. */
    private static final Duration[] BUCKETS =
            IntStream.range(0, 16)
                    .mapToObj(i -> Duration.ofNanos(250_000L << i))
                    .toArray(Duration[]::new);

    private RequestTimer() {}

    /**
     * Returns a timer builder.
     *
     * @param name the metric name without {@code _seconds}
     */
    public static Timer.Builder builder(String name) {
        return Timer.builder(name).serviceLevelObjectives(BUCKETS);
    }
}
