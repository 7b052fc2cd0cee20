package dev.portolan.propagation.report;

import dev.portolan.model.placement.PodRefusal;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Instant;
import java.util.Optional;

/**
 * Computes {@code Placement.status.clusters[].refusal}, which tells the scheduler that a member
 * cluster refuses to create a workload's pods. Pure.
 */
final class PodRefusalStatus {
    private PodRefusalStatus() {}

    /**
     * Returns the refusal to store. A refusal that ended only because its replicas moved away is
     * kept for {@link PodRefusal#RETRY_DELAY}, so that the scheduler does not move them straight
     * back. Refusals of pods that no other member could run are ignored.
     *
     * @param report the workload in the member; empty if it is not there
     * @param share the replicas that the placement assigns to the member
     */
    static Optional<PodRefusal> next(
            Optional<PodRefusal> stored, Optional<WorkloadReport> report, int share, Instant now) {
        Optional<WorkloadReport.Refused> refused =
                report.flatMap(WorkloadReport::refused).filter(WorkloadReport.Refused::movable);
        if (refused.isPresent()) {
            return Optional.of(
                    new PodRefusal(
                            refused.get().accepted(),
                            refused.get().message(),
                            stored.map(PodRefusal::since).orElse(now),
                            Optional.empty()));
        }
        int pods = report.map(WorkloadReport::running).orElse(0);
        return stored.filter(previous -> Math.max(share, pods) <= previous.accepted())
                .filter(_ -> isActive(stored, now))
                .map(previous ->
                        new PodRefusal(
                                previous.accepted(),
                                previous.message(),
                                previous.since(),
                                Optional.of(
                                        previous.retryAt()
                                                .orElse(now.plus(PodRefusal.RETRY_DELAY)))));
    }

    /** Returns true if there is a refusal whose retry time has not come. */
    static boolean isActive(Optional<PodRefusal> refusal, Instant now) {
        return refusal.isPresent() && refusal.get().retryAt().map(now::isBefore).orElse(true);
    }
}
