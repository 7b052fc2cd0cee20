package dev.portolan.model.volume;

/**
 * The time limits of a drill.
 *
 * @param timeoutSeconds the time within which the copy must become ready; 0 for the default
 * @param keepSeconds the time for which the copy stays afterwards, whether it is ready or not
 */
public record DrillOptions(long timeoutSeconds, long keepSeconds) {
    public static final long DEFAULT_TIMEOUT_SECONDS = 900;
    public static final DrillOptions DEFAULT = new DrillOptions(0, 0);

    private static final long MAX_SECONDS = 86_400;

    public DrillOptions {
        if (Math.min(timeoutSeconds, keepSeconds) < 0
                || Math.max(timeoutSeconds, keepSeconds) > MAX_SECONDS) {
            throw new IllegalArgumentException(
                    "the times of a drill must be between 0 and " + MAX_SECONDS + " s");
        }
        timeoutSeconds = timeoutSeconds == 0 ? DEFAULT_TIMEOUT_SECONDS : timeoutSeconds;
    }
}
