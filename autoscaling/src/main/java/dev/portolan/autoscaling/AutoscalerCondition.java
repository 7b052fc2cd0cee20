package dev.portolan.autoscaling;

import dev.portolan.model.resource.MessageText;

/**
 * A condition of a HorizontalPodAutoscaler without its time. The constants have Kubernetes' reasons
 * and messages.
 */
record AutoscalerCondition(Type type, boolean isTrue, String reason, String message) {
    enum Type {
        AbleToScale,
        ScalingActive,
        ScalingLimited
    }

    static final AutoscalerCondition SUCCEEDED_GET_SCALE =
            able(
                    "SucceededGetScale",
                    "the HPA controller was able to get the target's current scale");
    static final AutoscalerCondition READY_FOR_NEW_SCALE =
            able("ReadyForNewScale", "recommended size matches current size");
    static final AutoscalerCondition SCALE_DOWN_STABILIZED =
            able(
                    "ScaleDownStabilized",
                    "recent recommendations were higher than current one, applying the highest"
                            + " recent recommendation");
    static final AutoscalerCondition SCALE_UP_STABILIZED =
            able(
                    "ScaleUpStabilized",
                    "recent recommendations were lower than current one, applying the lowest recent"
                            + " recommendation");
    static final AutoscalerCondition SCALING_DISABLED =
            inactive(
                    "ScalingDisabled",
                    "scaling is disabled since the replica count of the target is zero");
    static final AutoscalerCondition DESIRED_WITHIN_RANGE =
            new AutoscalerCondition(
                    Type.ScalingLimited,
                    false,
                    "DesiredWithinRange",
                    "the desired count is within the acceptable range");
    static final AutoscalerCondition TOO_FEW_REPLICAS =
            limited(
                    "TooFewReplicas",
                    "the desired replica count is less than the minimum replica count");
    static final AutoscalerCondition TOO_MANY_REPLICAS =
            limited(
                    "TooManyReplicas",
                    "the desired replica count is more than the maximum replica count");
    static final AutoscalerCondition SCALE_UP_LIMIT =
            limited(
                    "ScaleUpLimit",
                    "the desired replica count is increasing faster than the maximum scale rate");
    static final AutoscalerCondition SCALE_DOWN_LIMIT =
            limited(
                    "ScaleDownLimit",
                    "the desired replica count is decreasing faster than the maximum scale rate");

    AutoscalerCondition {
        message = MessageText.abbreviate(message);
    }

    static AutoscalerCondition able(String reason, String message) {
        return new AutoscalerCondition(Type.AbleToScale, true, reason, message);
    }

    static AutoscalerCondition unable(String reason, String message) {
        return new AutoscalerCondition(Type.AbleToScale, false, reason, message);
    }

    static AutoscalerCondition active(String reason, String message) {
        return new AutoscalerCondition(Type.ScalingActive, true, reason, message);
    }

    static AutoscalerCondition inactive(String reason, String message) {
        return new AutoscalerCondition(Type.ScalingActive, false, reason, message);
    }

    static AutoscalerCondition limited(String reason, String message) {
        return new AutoscalerCondition(Type.ScalingLimited, true, reason, message);
    }
}
