package dev.portolan.propagation.apply;

import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.resource.Document;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The leader's memory of one object in one member, between two reconciliations.
 *
 * @param failure the last write, if it has failed and is still due
 * @param driftBaseline see {@link ApplyPlanner.Input}
 * @param recentWrite a write that the informer cache may not show yet
 * @param waiting the reason why a write is deferred
 * @param autoscaler the name of the autoscaler in the member that owns the replicas
 * @param repairs the latest series of repairs
 */
@RecordBuilder
public record CopyState(
        Optional<Failure> failure,
        Optional<Set<String>> driftBaseline,
        Optional<RecentWrite> recentWrite,
        Optional<CopyPlan.Wait> waiting,
        Optional<ControlFinding> finding,
        Set<DependencyHold> holds,
        Optional<String> autoscaler,
        Optional<Repairs> repairs)
        implements CopyStateBuilder.With {
    public static final CopyState EMPTY =
            new CopyState(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Set.of(),
                    Optional.empty(),
                    Optional.empty());

    /**
     * The backoff state of an object whose write failed.
     *
     * @param attempts the number of consecutive failures
     * @param retryAt the earliest retry, unless the manifest changes
     * @param contentDigest the digest of the manifest; empty for a delete
     */
    public record Failure(
            int attempts,
            Instant retryAt,
            String contentDigest,
            String message,
            CopyProblem.Reason reason) {}

    /**
     * A successful write that overrides the informer cache until the watch delivers it.
     *
     * @param live the object after the write; empty after a delete
     * @param replaced the cached object before the write, needed because a drift repair does not
     *     change the digest
     * @param expiresAt the time after which the cache is trusted again in any case
     */
    public record RecentWrite(
            Optional<Document> live, Optional<Document> replaced, Instant expiresAt) {}

    /**
     * The writes that have undone a change or a deletion in the member, each soon after the last.
     *
     * @param endsAt the time after which a repair starts a new series
     */
    public record Repairs(int count, Instant endsAt) {}

    /** Returns the reason why a write has failed or is deferred. */
    public Optional<CopyProblem> problem() {
        return failure.map(last -> new CopyProblem(last.reason(), last.message()))
                .or(() -> waiting.map(wait -> new CopyProblem(wait.kind(), wait.reason())));
    }

    /** Ends the backoff, because a cause of the failure may be gone. */
    public CopyState withoutBackoff() {
        return withFailure(
                failure.map(last ->
                        new Failure(
                                0,
                                Instant.EPOCH,
                                last.contentDigest(),
                                last.message(),
                                last.reason())));
    }
}
