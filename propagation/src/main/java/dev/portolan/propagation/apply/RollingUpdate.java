package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.math.LongMath;
import com.google.common.primitives.Ints;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.math.RoundingMode;
import java.util.Objects;
import java.util.Optional;

/**
 * The pods that the rolling update of a Deployment or a StatefulSet may stop and add, rounded as
 * their controllers do.
 */
public record RollingUpdate(int maxUnavailable, int maxSurge) {
    private static final String DEFAULT_AMOUNT = "25%";

    /** Returns true for the types that can be divided, and that update their pods. */
    public static boolean appliesTo(ResourceType type) {
        return type.equals(ResourceType.DEPLOYMENTS) || type.equals(ResourceType.STATEFUL_SETS);
    }

    /**
     * Returns the limits at a number of replicas; empty if the workload is held, or has another
     * strategy.
     */
    static Optional<RollingUpdate> of(ResourceType type, Document workload, int replicas) {
        if (type.equals(ResourceType.STATEFUL_SETS)) {
            return Optional.of(new RollingUpdate(1, 0))
                    .filter(_ ->
                            StatefulSetOrdinals.partition(workload) < replicas
                                    && !workload.text("spec", "updateStrategy", "type")
                                            .equals("OnDelete"));
        }
        if (replicas <= 0
                || workload.at("spec", "paused").asBoolean()
                || workload.text("spec", "strategy", "type").equals("Recreate")) {
            return Optional.empty();
        }
        JsonNode amounts = workload.at("spec", "strategy", "rollingUpdate");
        int surge = resolve(amounts.path("maxSurge"), replicas, RoundingMode.UP);
        int unavailable = resolve(amounts.path("maxUnavailable"), replicas, RoundingMode.DOWN);
        return Optional.of(new RollingUpdate(Math.max(unavailable, surge == 0 ? 1 : 0), surge));
    }

    /** Returns the available pods that a manifest lets its member stop in an update. */
    public static int allowanceOf(ResourceType type, Document manifest) {
        return of(type, manifest, manifest.at("spec", "replicas").asInt(1))
                .map(RollingUpdate::maxUnavailable)
                .orElse(0);
    }

    /** Returns true if a copy's status shows pods that an update has yet to replace. */
    public static boolean hasOldPods(ResourceType type, Document copy) {
        int pods = copy.at("status", "replicas").asInt();
        if (type.equals(ResourceType.STATEFUL_SETS)) {
            // A pod that terminates after a scale-down no longer counts as updated.
            pods =
                    Math.min(pods, copy.at("spec", "replicas").asInt(1))
                            - StatefulSetOrdinals.partition(UpdateLimits.lift(copy));
        }
        return pods > copy.at("status", "updatedReplicas").asInt();
    }

    /** Returns true if a copy has old pods, or a status that is too old to tell. */
    public static boolean mayHaveOldPods(ResourceType type, Document copy, PodEvidence pods) {
        return copy.at("status", "observedGeneration").asLong()
                        < copy.at("metadata", "generation").asLong()
                || hasOldPods(type, copy)
                || pods.hasOldPod();
    }

    private static int resolve(JsonNode amount, int replicas, RoundingMode rounding) {
        String text = amount.asText(DEFAULT_AMOUNT);
        long number = Objects.requireNonNullElse(Ints.tryParse(text.replace("%", "")), 0);
        return Math.clamp(
                text.endsWith("%") ? LongMath.divide(number * replicas, 100, rounding) : number,
                0,
                replicas);
    }

    /** Returns true if an update must start a pod before it may stop any. */
    public static boolean needsSpareRoom(ResourceType type, Document template) {
        return of(type, template, template.at("spec", "replicas").asInt(1))
                .filter(limits -> limits.maxUnavailable() == 0)
                .isPresent();
    }
}
