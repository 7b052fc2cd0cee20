package dev.portolan.model.cluster;

import dev.portolan.model.resource.MessageText;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The effects of a firing alert on its member.
 *
 * @param scorePenalty the points, from 0 to 100, that the member loses in the score {@code alerts}
 * @param taint the effect of the taint {@link Taint#ALERT}
 * @param divertTraffic whether DNS and imports use the member only if no other serves
 * @param holdRollouts whether the staged rollouts of its workloads wait
 */
public record AlertActions(
        int scorePenalty,
        Optional<Taint.Effect> taint,
        boolean divertTraffic,
        boolean holdRollouts) {
    public static final AlertActions NONE = new AlertActions(0, Optional.empty(), false, false);

    public AlertActions {
        if (scorePenalty < 0 || scorePenalty > 100) {
            throw new IllegalArgumentException(
                    "scorePenalty must be between 0 and 100, but is " + scorePenalty);
        }
    }

    /** Returns true if the member's work or traffic has to go to others. */
    public boolean takesOut() {
        return taint.isPresent() || divertTraffic;
    }

    /** Returns the actions that do not take the member out. */
    public AlertActions limited() {
        return new AlertActions(scorePenalty, Optional.empty(), false, holdRollouts);
    }

    /** Returns a list such as "taint NoSchedule and divert traffic". */
    public String display() {
        List<String> parts = new ArrayList<>();
        if (scorePenalty > 0) {
            parts.add("lower the score by " + scorePenalty);
        }
        taint.ifPresent(effect -> parts.add("taint " + effect));
        if (divertTraffic) {
            parts.add("divert traffic");
        }
        if (holdRollouts) {
            parts.add("hold rollouts");
        }
        return MessageText.list(parts);
    }
}
