package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.time.Instant;
import java.util.Optional;

/**
 * The outcome of a drill.
 *
 * @param member the member that ran the copy
 * @param time the time at which the copy was found ready, or the drill gave up
 * @param durationSeconds the time from the start of the drill until then, rounded up
 * @param dataAgeSeconds the age of the oldest restored snapshot when its restore began, rounded up
 * @param isolated whether every pod of the copy was unable to reach the member's API server when it
 *     started. Absent if the pods did not report that
 * @param failure the reason why the copy did not become ready. Absent if the drill passed
 */
public record DrillResult(
        @Required ClusterName member,
        @Required Instant time,
        @OpenApi(minimum = 0) long durationSeconds,
        @OpenApi(minimum = 0) Optional<Long> dataAgeSeconds,
        Optional<Boolean> isolated,
        String failure) {
    public boolean passed() {
        return failure.isEmpty();
    }

    /** Returns the sentence with which events, the log and the command line report the drill. */
    public String describe() {
        return passed()
                ? "the copy on %s was ready after %d s, with data that was %d s old%s"
                        .formatted(
                                member,
                                durationSeconds,
                                dataAgeSeconds.orElse(0L),
                                isolated.map(DrillResult::describeIsolation).orElse(""))
                : "the copy on %s failed after %d s: %s"
                        .formatted(member, durationSeconds, failure);
    }

    private static String describeIsolation(boolean isolated) {
        return isolated
                ? "; it was isolated"
                : "; it was not isolated, and could use the network with the application's Secrets";
    }
}
