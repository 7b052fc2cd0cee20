package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.time.Instant;
import java.util.Optional;

/**
 * The outcome of a drill.
 *
 * @param time the time at which the copy was found ready, or the drill gave up
 * @param durationSeconds the time from the start of the drill until then, rounded up
 * @param dataAgeSeconds the age of the oldest restored snapshot when its restore began, rounded up
 * @param failure the reason why the copy did not become ready; otherwise empty
 */
public record DrillResult(
        ClusterName member,
        Instant time,
        long durationSeconds,
        Optional<Long> dataAgeSeconds,
        String failure) {
    public boolean passed() {
        return failure.isEmpty();
    }

    /** Returns the sentence with which events, the log and the command line report the drill. */
    public String describe() {
        return passed()
                ? "the copy on %s was ready after %d s, with data that was %d s old"
                        .formatted(member, durationSeconds, dataAgeSeconds.orElse(0L))
                : "the copy on %s failed after %d s: %s"
                        .formatted(member, durationSeconds, failure);
    }
}
