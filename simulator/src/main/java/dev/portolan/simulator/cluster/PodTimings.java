package dev.portolan.simulator.cluster;

import java.time.Duration;

/**
 * The durations in the lifecycle of a simulated pod.
 * @param start the time from scheduling to readiness
 * @param stop the time from the deletion request to removal
 * @param run the time until a run-to-completion pod, such as a Job's, succeeds
 */
public record PodTimings(Duration start, Duration stop, Duration run) {
    /**
 * Short delays that still make each phase visible in the demo.
 */
    public static final PodTimings DEFAULT =
            new PodTimings(
                    Duration.ofMillis(1000), Duration.ofMillis(500), Duration.ofMillis(1000));
}
