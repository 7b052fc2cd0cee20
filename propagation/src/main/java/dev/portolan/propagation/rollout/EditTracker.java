package dev.portolan.propagation.rollout;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.staging.StagedWorkload;
import dev.portolan.propagation.staging.VersionContent;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Waits until an edited workload has stopped changing, so that the objects of one {@code kubectl
 * apply} become one version. Thread-safe for different workloads.
 */
final class EditTracker {
    private static final Duration QUIET_PERIOD = Duration.ofMillis(500);

    private record Seen(VersionContent content, Instant since) {}

    private final Map<ResourceKey, Seen> edits = new ConcurrentHashMap<>();

    /**
     * Returns the time from which the workload's edit counts as complete; empty without an edit.
     */
    Optional<Instant> settlesAt(StagedWorkload workload, Instant now) {
        ResourceKey key = workload.template().key();
        VersionContent written = workload.written();
        if (workload.target().filter(target -> written.isSame(target.content())).isPresent()) {
            edits.remove(key);
            return Optional.empty();
        }
        Seen seen =
                edits.merge(
                        key,
                        new Seen(written, now),
                        (earlier, later) -> written.isSame(earlier.content()) ? earlier : later);
        return Optional.of(seen.since().plus(QUIET_PERIOD));
    }

    void forget(ResourceKey workload) {
        edits.remove(workload);
    }
}
