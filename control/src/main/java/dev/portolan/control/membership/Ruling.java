package dev.portolan.control.membership;

import dev.portolan.model.control.ControlCluster.Refused;

/**
 * The result of a check by {@link MembershipRules}.
 */
public sealed interface Ruling<T> {
    /**
 * The change is safe.
 * @param next the new membership, or the target of the leadership transfer
 */
    record Granted<T>(T next) implements Ruling<T> {}

    record Denied<T>(Refused refusal) implements Ruling<T> {}

    static <T> Ruling<T> denied(Refused.Reason reason, String why) {
        return new Denied<>(new Refused(reason, why));
    }
}
