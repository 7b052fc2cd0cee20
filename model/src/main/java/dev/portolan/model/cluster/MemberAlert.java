package dev.portolan.model.cluster;

import java.util.Optional;

/**
 * An {@link AlertPolicy} that matches a firing alert about a member ({@code
 * MemberCluster.status.alerts}).
 *
 * @param name the oldest of the matching alerts
 * @param actions the actions that the policy asks for
 */
public record MemberAlert(String policy, String name, State state, AlertActions actions) {
    public enum State {
        /** All actions apply. */
        Enforced,
        /** The member is not taken out, because too many others are. */
        Limited,
        /** The policy only reports. */
        Reported
    }

    public MemberAlert {
        if (state == null || actions == null) {
            throw new IllegalArgumentException("an alert needs a state and actions");
        }
    }

    /** Returns the actions that apply. */
    public AlertActions effective() {
        return switch (state) {
            case Enforced -> actions;
            case Limited -> actions.limited();
            case Reported -> AlertActions.NONE;
        };
    }

    /**
     * Returns the taint that applies. Its value is the policy, so that a toleration can name it.
     */
    public Optional<Taint> taint() {
        return effective().taint().map(effect -> new Taint(Taint.ALERT, policy, effect));
    }

    public String display() {
        return "alert " + name + " (AlertPolicy " + policy + ")";
    }
}
