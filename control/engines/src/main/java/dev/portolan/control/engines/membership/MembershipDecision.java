package dev.portolan.control.engines.membership;

import dev.portolan.model.control.ControlCluster.Refused;

/** The result of a check by {@link MembershipRules}. */
public sealed interface MembershipDecision<T> {
    /**
     * The change is safe.
     *
     * @param value the new membership, or the target of the leadership transfer
     */
    record Allowed<T>(T value) implements MembershipDecision<T> {}

    record Denied<T>(Refused refusal) implements MembershipDecision<T> {}

    static <T> MembershipDecision<T> denied(Refused.Reason reason, String message) {
        return new Denied<>(new Refused(reason, message));
    }
}
