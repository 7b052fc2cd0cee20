package dev.portolan.chaos.federation;

/** A broken invariant, which ends a run. It is an error, so that no reconciler catches it. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    enum Invariant {
        DATA_STAYS,
        PODS_RUN,
        ONE_WRITER,
        NO_COPY_IS_FORGOTTEN,
        PLACEMENT_IS_SAFE,
        FINISHED_STAYS_FINISHED,
        STALE_STATE_IS_HARMLESS,
        NO_INTERNAL_ERROR,
        CONVERGES
    }

    final Invariant invariant;

    Violation(Invariant invariant, String message) {
        super(invariant + ": " + message);
        this.invariant = invariant;
    }
}
