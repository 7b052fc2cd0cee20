package dev.portolan.propagation.apply;

/**
 * The writes of propagation to member clusters. Calls block, and return a failure instead of
 * throwing it.
 */
public interface CopyWriter {
    ApplyStateMachine.Result apply(CopyPlan.Apply apply, ApplyContext context);

    ApplyStateMachine.Result delete(CopyPlan.Delete delete, ApplyContext context);
}
