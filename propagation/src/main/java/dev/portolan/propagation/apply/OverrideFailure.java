package dev.portolan.propagation.apply;

import dev.portolan.model.policy.OverrideResult;

/** A copy cannot be rendered, because an override fails. The member keeps the copy that it has. */
public final class OverrideFailure extends RuntimeException {
    /** The reason of the event, and of the Placement's condition {@code Applied}. */
    public static final String REASON = "OverrideFailed";

    OverrideFailure(OverrideResult.Failed failed) {
        super(failed.message(), null, false, false);
    }
}
