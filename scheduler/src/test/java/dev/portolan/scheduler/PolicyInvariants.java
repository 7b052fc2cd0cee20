package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.SpreadRule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Assertions that a plan in Divide mode obeys its policy's limits, spread rules and {@code
 * rescheduling}.
 */
final class PolicyInvariants {
    private PolicyInvariants() {}

    static void check(ScenarioDecision decision) {
        checkUsesAvailableCapacity(decision);
        checkLimits(decision);
        checkSpread(decision);
        checkAvoidsDisruption(decision);
    }

    /** Only a maximum may leave a replica unplaced while capacity is available. */
    private static void checkUsesAvailableCapacity(ScenarioDecision decision) {
        assertThat(decision.placed()).isLessThanOrEqualTo(decision.scenario().replicas());
        PlacementPolicy.Spec policy = decision.policy();
        if (decision.scenario().running().isEmpty()) {
            assertThat(decision.placed() + decision.plan().unplaced())
                    .isEqualTo(decision.scenario().replicas());
        }
        if (!decision.isUnrestricted() || policy.replicas().allOrNothing()) {
            return;
        }
        int capacity =
                decision.plan().verdicts().stream()
                        .filter(PolicyInvariants::isAdmitted)
                        .mapToInt(verdict -> verdict.fits().orElse(0))
                        .sum();
        assertThat(decision.placed())
                .as("replicas placed, with capacity for %d", capacity)
                .isGreaterThanOrEqualTo(Math.min(decision.scenario().replicas(), capacity));
    }

    private static void checkLimits(ScenarioDecision decision) {
        PlacementPolicy.Spec policy = decision.policy();
        Map<MemberCluster, Integer> floors = new HashMap<>();
        for (MemberCluster member : decision.members()) {
            policy.replicas().perCluster().stream()
                    .filter(limit -> limit.clusters().allows(member))
                    .findFirst()
                    .ifPresent(limit -> {
                        if (limit.max() > 0) {
                            assertThat(decision.share(member))
                                    .as("%s gets at most %d", member.name(), limit.max())
                                    .isLessThanOrEqualTo(
                                            Math.max(
                                                    limit.max(),
                                                    decision.previousReplicas(member)));
                        }
                        floors.put(
                                member,
                                isAdmitted(decision.verdict(member))
                                        ? Math.min(
                                                limit.min(),
                                                decision.verdict(member).fits().orElse(0))
                                        : 0);
                    });
        }
        boolean isAnyBelow =
                floors.entrySet().stream().anyMatch(e -> decision.share(e.getKey()) < e.getValue());
        if (isAnyBelow
                && mayUseAllClusters(decision)
                && decision.scenario().running().isEmpty()
                && !decision.plan().clusters().isEmpty()) {
            floors.forEach((member, floor) ->
                    assertThat(decision.share(member))
                            .as(
                                    "%s must not exceed its minimum while another cluster is below"
                                            + " its own",
                                    member.name())
                            .isLessThanOrEqualTo(floor));
        }
    }

    private static boolean mayUseAllClusters(ScenarioDecision decision) {
        PlacementPolicy.Spec policy = decision.policy();
        return decision.boundsOnlyClusters()
                && policy.clusterGroups().isEmpty()
                && policy.maxClusters() == 0;
    }

    private static void checkSpread(ScenarioDecision decision) {
        PlacementPolicy.Spec policy = decision.policy();
        if (!decision.scenario().running().isEmpty()
                || !policy.clusterGroups().isEmpty()
                || decision.plan().clusters().isEmpty()) {
            return;
        }
        int maxClusters = policy.maxClusters();
        if (maxClusters > 0) {
            assertThat(decision.plan().clusters()).hasSizeLessThanOrEqualTo(maxClusters);
        }
        if (policy.spread().isEmpty()) {
            return;
        }
        SpreadRule rule = policy.spread().getFirst();
        Function<MemberCluster, String> domainOf =
                switch (rule.topologyKey()) {
                    case "region" -> member -> member.spec().region();
                    case "provider" -> member -> member.spec().provider();
                    case "rack" -> member -> member.labels().get("rack");
                    default -> member -> "";
                };
        if (domainOf.apply(decision.members().getFirst()).isEmpty()) {
            return;
        }
        Map<String, Integer> assigned = new HashMap<>();
        Map<String, Integer> spare = new HashMap<>();
        for (MemberCluster member : decision.members()) {
            PlacementVerdict verdict = decision.verdict(member);
            if (verdict.refusedBy().isEmpty()) {
                assigned.merge(domainOf.apply(member), verdict.replicas(), Integer::sum);
                spare.merge(
                        domainOf.apply(member),
                        verdict.fits().orElse(0) - verdict.replicas(),
                        Integer::sum);
            }
        }
        long used = assigned.values().stream().filter(count -> count > 0).count();
        if (rule.maxGroups() > 0) {
            assertThat(used).as("groups").isLessThanOrEqualTo(rule.maxGroups());
        }
        if (policy.spread().size() > 1 || !policy.replicas().perCluster().isEmpty()) {
            return;
        }
        long usable =
                assigned.keySet().stream().filter(g -> assigned.get(g) + spare.get(g) > 0).count();
        assertThat(used)
                .as("groups used of %d", usable)
                .isGreaterThanOrEqualTo(
                        Math.min(Math.min(rule.minGroups(), usable), decision.placed()));
        int largestShare = assigned.values().stream().mapToInt(count -> count).max().orElse(0);
        assigned.forEach((group, count) -> {
            if (rule.maxSkew() > 0
                    && spare.get(group) > 0
                    && (count > 0 || rule.maxGroups() == 0)) {
                assertThat(largestShare - count)
                        .as("skew of %s", group)
                        .isLessThanOrEqualTo(rule.maxSkew());
            }
        });
    }

    private static void checkAvoidsDisruption(ScenarioDecision decision) {
        List<MemberCluster> allowedMembers =
                decision.members().stream()
                        .filter(member -> decision.verdict(member).refusedBy().isEmpty())
                        .filter(member -> !decision.verdict(member).reason().contains("although"))
                        .toList();
        int staying = allowedMembers.stream().mapToInt(decision::previousReplicas).sum();
        if (decision.policy().replicas().avoidsDisruption()
                && decision.isUnrestricted()
                && decision.policy().spread().isEmpty()
                && staying <= decision.scenario().replicas()) {
            allowedMembers.forEach(member ->
                    assertThat(decision.share(member))
                            .as("%s keeps its replicas", member.name())
                            .isGreaterThanOrEqualTo(decision.previousReplicas(member)));
        }
    }

    /** Returns true if the cluster may take new replicas. */
    private static boolean isAdmitted(PlacementVerdict verdict) {
        return verdict.refusedBy().isEmpty() && !verdict.reason().startsWith("keeps");
    }
}
