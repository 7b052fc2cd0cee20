package dev.portolan.model.autoscale;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The spec of a HorizontalPodAutoscaler ({@code autoscaling/v2}), with Kubernetes' defaults.
 *
 * @param behavior empty if the object has none; Kubernetes then uses an older rule, not the default
 *     behavior
 */
public record Autoscaler(
        ScaleTarget target,
        int minReplicas,
        int maxReplicas,
        List<AutoscalerMetric> metrics,
        Optional<Behavior> behavior) {
    public static final String KIND = "HorizontalPodAutoscaler";

    /**
     * The annotation that, with the value {@code "true"}, lets a policy copy an autoscaler to the
     * members.
     */
    public static final String PER_MEMBER_ANNOTATION = "portolan.dev/per-member";

    /**
     * The reason of the condition {@code ScalingActive} while the copies in the members do the
     * scaling.
     */
    public static final String PER_MEMBER_REASON = "ScaledPerMember";

    /**
     * The default of kube-controller-manager's {@code
     * --horizontal-pod-autoscaler-downscale-stabilization}.
     */
    public static final Duration DOWNSCALE_STABILIZATION = Duration.ofMinutes(5);

    private static final int MAX_METRICS = 32;
    private static final int MAX_POLICIES = 32;
    private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(15);
    private static final Policy ALL_PODS = new Policy(true, 100, DEFAULT_PERIOD);
    private static final Rules DEFAULT_SCALE_UP =
            new Rules(
                    Duration.ZERO,
                    Select.Max,
                    List.of(new Policy(false, 4, DEFAULT_PERIOD), ALL_PODS));
    private static final Rules DEFAULT_SCALE_DOWN =
            new Rules(DOWNSCALE_STABILIZATION, Select.Max, List.of(ALL_PODS));

    public Autoscaler {
        metrics = List.copyOf(metrics);
    }

    /** The rules for each direction. */
    public record Behavior(Rules scaleUp, Rules scaleDown) {}

    /** The stabilization window and the rate limits of one direction. */
    public record Rules(Duration stabilizationWindow, Select selectPolicy, List<Policy> policies) {
        public Rules {
            policies = List.copyOf(policies);
        }

        public Duration longestPeriod() {
            return policies.stream()
                    .map(Policy::period)
                    .max(Duration::compareTo)
                    .orElse(Duration.ZERO);
        }
    }

    /**
     * The choice among policies: the one that allows the largest change, the smallest, or no
     * change.
     */
    public enum Select {
        Max,
        Min,
        Disabled
    }

    /** The largest change within a period, in pods or in percent of the count at its start. */
    public record Policy(boolean isPercent, int value, Duration period) {}

    /**
     * Decodes a stored HorizontalPodAutoscaler.
     *
     * @throws DocumentException if it has too many metrics or policies
     */
    public static Autoscaler read(Document document) {
        return document.decodeCached(Autoscaler.class, Autoscaler::decode);
    }

    /**
     * Returns true if the author asks for a copy in each member instead of one autoscaler for the
     * federation.
     */
    public static boolean isPerMember(Document document) {
        return document.text("metadata", "annotations", PER_MEMBER_ANNOTATION).equals("true");
    }

    /**
     * Returns true if the status says that the copies do the scaling. After the annotation is
     * removed, this holds until the template has taken over their replica count.
     */
    public static boolean wasPerMember(Document document) {
        return document.at("status", "conditions")
                .valueStream()
                .anyMatch(condition -> condition.path("reason").asText().equals(PER_MEMBER_REASON));
    }

    /**
     * Returns true for a HorizontalPodAutoscaler that acts in the control cluster, and so gets no
     * copies.
     */
    public static boolean isFederated(StoredObject object) {
        return object.key().type().equals(ResourceType.AUTOSCALERS)
                && !isPerMember(object.content())
                && !wasPerMember(object.content());
    }

    /**
     * Returns a copy whose bounds are at least the given ones. The maximum rises with the minimum.
     */
    public Autoscaler withBoundsAtLeast(int min, int max) {
        return new Autoscaler(
                target,
                Math.max(minReplicas, min),
                Math.max(maxReplicas, Math.max(min, max)),
                metrics,
                behavior);
    }

    private static Autoscaler decode(Document document) {
        JsonNode spec = document.at("spec");
        SizeLimit.require("spec.metrics", spec.path("metrics").size(), MAX_METRICS, "entries");
        JsonNode behavior = spec.path("behavior");
        return new Autoscaler(
                ScaleTarget.of(document),
                spec.path("minReplicas").asInt(1),
                spec.path("maxReplicas").asInt(),
                spec.path("metrics").isEmpty()
                        ? List.of(AutoscalerMetric.DEFAULT)
                        : spec.path("metrics")
                                .valueStream()
                                .map(metric -> AutoscalerMetric.read(metric, document))
                                .toList(),
                behavior.isObject()
                        ? Optional.of(
                                new Behavior(
                                        rules(behavior, "scaleUp", DEFAULT_SCALE_UP),
                                        rules(behavior, "scaleDown", DEFAULT_SCALE_DOWN)))
                        : Optional.empty());
    }

    private static Rules rules(JsonNode behavior, String direction, Rules defaults) {
        JsonNode rules = behavior.path(direction);
        JsonNode policies = rules.path("policies");
        SizeLimit.require(
                "spec.behavior." + direction + ".policies",
                policies.size(),
                MAX_POLICIES,
                "entries");
        return new Rules(
                Duration.ofSeconds(
                        rules.path("stabilizationWindowSeconds")
                                .asLong(defaults.stabilizationWindow().toSeconds())),
                Select.valueOf(rules.path("selectPolicy").asText(defaults.selectPolicy().name())),
                policies.isEmpty()
                        ? defaults.policies()
                        : policies.valueStream().map(Autoscaler::policy).toList());
    }

    private static Policy policy(JsonNode policy) {
        return new Policy(
                policy.path("type").asText().equals("Percent"),
                policy.path("value").asInt(),
                Duration.ofSeconds(policy.path("periodSeconds").asLong()));
    }
}
