package dev.portolan.model.volume;

import java.time.Duration;
import java.util.List;

/**
 * The commands that run in an application's pods around each snapshot. They run without a shell.
 *
 * @param container the container in which they run; may be empty if the pod has only one
 * @param before the command that makes the application flush its state and hold its writes
 * @param after the command that undoes {@code before}; may be empty. It can run more than once.
 * @param timeoutSeconds the time for which the agent waits for each command; 0 means 30
 */
public record SnapshotHooks(
        String container, List<String> before, List<String> after, int timeoutSeconds) {

    private static final int DEFAULT_TIMEOUT_SECONDS = 30;
    private static final int MAX_TIMEOUT_SECONDS = 120;

    public SnapshotHooks {
        before = List.copyOf(before);
        after = List.copyOf(after);
        timeoutSeconds = timeoutSeconds == 0 ? DEFAULT_TIMEOUT_SECONDS : timeoutSeconds;
        if (before.isEmpty()) {
            throw new IllegalArgumentException("before must name a command");
        }
        if (timeoutSeconds < 0 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw new IllegalArgumentException(
                    "timeoutSeconds must be from 1 to %d, but is %d"
                            .formatted(MAX_TIMEOUT_SECONDS, timeoutSeconds));
        }
    }

    public Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }
}
