package dev.portolan.replication.status;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.ProtectedApplication.Status;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the condition Available from the workload's Placement, and the phases that follow from
 * it. A writable volume does not show that the application runs. Pure.
 */
final class AvailabilityStatus {
    /** The phases that tell a person that the application runs, if its volumes are writable. */
    private static final Set<ProtectionPhase> RUNNING =
            Set.of(ProtectionPhase.Protected, ProtectionPhase.Protecting, ProtectionPhase.Degraded);

    private AvailabilityStatus() {}

    /**
     * @param writable whether all groups are writable on the status's primary
     */
    static Status update(Status status, ApplicationView view, boolean writable, Instant now) {
        if (status.primary().isEmpty()) {
            return status;
        }
        Condition available = condition(status, view, status.primary().get(), now);
        Status next = status.withConditions(available.mergeInto(status.conditions()));
        var phase = ProtectionPhase.valueOf(status.phase());
        if (next.hasReason(Status.NO_READY_POD) && writable && RUNNING.contains(phase)) {
            return next.withPhase(
                    ProtectionPhase.Unavailable.name(),
                    available.message() + "; " + status.reason());
        }
        return next.hasReason(Status.SCALED_TO_ZERO) && phase == ProtectionPhase.Protected
                ? next.withPhase(ProtectionPhase.Stopped.name(), available.message())
                : next;
    }

    private static Condition condition(
            Status status, ApplicationView view, ClusterName primary, Instant now) {
        String type = Status.AVAILABLE;
        if (view.placement().isEmpty()) {
            return Condition.of(
                    type, false, Status.NO_READY_POD, "the workload is not placed", now);
        }
        Placement placement = view.placement().get();
        if (placement.spec().replicas() == 0) {
            return Condition.of(
                    type, false, Status.SCALED_TO_ZERO, "the workload is scaled to zero", now);
        }
        List<Placement.ClusterStatus> reports = placement.status().clusters();
        if (!view.isReady(primary) || (reports.isEmpty() && !placement.members().isEmpty())) {
            // An outage keeps its start until a pod is seen.
            return Condition.find(status.conditions(), type)
                    .filter(before -> before.reason().equals(Status.NO_READY_POD))
                    .orElse(
                            new Condition(
                                    type,
                                    "Unknown",
                                    "NotObserved",
                                    primary + " does not report its pods",
                                    now));
        }
        Optional<Placement.ClusterStatus> report =
                reports.stream().filter(found -> found.cluster().equals(primary)).findFirst();
        if (report.filter(found -> found.ready() > 0).isPresent()) {
            return Condition.of(type, true, "PodReady", "a pod is ready in " + primary, now);
        }
        String detail =
                report.map(Placement.ClusterStatus::message)
                        .orElse(
                                placement.status().unplaced() > 0
                                        ? placement.status().reason()
                                        : "");
        String message = "no pod is ready in " + primary + (detail.isEmpty() ? "" : ": " + detail);
        return Condition.of(type, false, Status.NO_READY_POD, message, now);
    }
}
