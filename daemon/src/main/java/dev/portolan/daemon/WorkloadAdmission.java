package dev.portolan.daemon;

import dev.portolan.api.admission.Admission;
import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.control.placement.WorkloadReview;
import dev.portolan.model.resource.DocumentException;

/**
 * An admission check that rejects a workload that the scheduling loop would skip as invalid.
 */
record WorkloadAdmission(WorkloadReview workloads) implements Admission {
    @Override
    public Admission.Review review(Admission.Input input) {
        try {
            workloads.check(input.object(), input.old());
            return Admission.Review.CLEAN;
        } catch (DocumentException e) {
            return Admission.Review.refused(
                    Cause.invalid(e.field().isEmpty() ? "spec" : e.field(), e.problem()));
        }
    }
}
