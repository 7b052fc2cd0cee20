package dev.portolan.daemon.node;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.scheduler.loop.workload.WorkloadAdmissionCheck;

/**
 * An admission check that rejects a workload that exceeds the scheduler's limits, or that grows
 * while the scheduling loop skips it as invalid. The loop does not update a skipped workload's
 * capacity reservation, so a tenant could otherwise escape a quota.
 */
record WorkloadAdmission(WorkloadAdmissionCheck workloads) implements AdmissionCheck {
    @Override
    public AdmissionCheck.Review review(AdmissionCheck.Input input) {
        try {
            workloads.check(input.kind().type(), input.object(), input.oldObject());
            return AdmissionCheck.Review.ALLOWED;
        } catch (DocumentException e) {
            return AdmissionCheck.Review.denied(
                    StatusCause.invalid(e.field().isEmpty() ? "spec" : e.field(), e.problem()));
        }
    }
}
