package dev.portolan.propagation.apply;

import dev.portolan.model.resource.ResourceKey;

/**
 * The writes of propagation to member clusters. Calls block, and return a failure instead of
 * throwing it.
 */
public interface CopyWriter {
    ApplyStateMachine.Result apply(CopyPlan.Apply apply, ApplyContext context);

    ApplyStateMachine.Result delete(ResourceKey key, ApplyContext context);
}
