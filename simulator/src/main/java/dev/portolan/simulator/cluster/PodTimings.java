package dev.portolan.simulator.cluster;

import java.time.Duration;

/**
 * The durations in the lifecycle of a simulated pod.
 *
 * @param startDelay the time from scheduling to readiness
 * @param stopDelay the time from the deletion request to removal
 * @param runTime the time until a run-to-completion pod, such as a Job's, succeeds
 */
public record PodTimings(Duration startDelay, Duration stopDelay, Duration runTime) {
    /** Short delays that still make each phase visible in the demo. */
    public static final PodTimings DEFAULT =
            new PodTimings(
                    Duration.ofMillis(1000), Duration.ofMillis(500), Duration.ofMillis(1000));
}
