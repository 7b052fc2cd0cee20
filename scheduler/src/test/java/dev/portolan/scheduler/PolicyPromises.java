package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.SpreadRule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Assertions that a plan in Divide mode obeys its policy's limits, spread rules and {@code avoidDisruption}.
 */
final class PolicyPromises {
    private PolicyPromises() {}

    static void check(Answer answer) {
        placesAllThatItMay(answer);
        keepsLimits(answer);
        keepsSpread(answer);
        leavesAloneWhatMayStay(answer);
    }

    /**
 * Only a maximum may leave a replica unplaced while capacity is available.
 */
    private static void placesAllThatItMay(Answer answer) {
        assertThat(answer.placed()).isLessThanOrEqualTo(answer.asked().replicas());
        PlacementPolicy.Spec policy = answer.policy();
        if (answer.asked().running().isEmpty()) {
            assertThat(answer.placed() + answer.plan().unplaced())
                    .isEqualTo(answer.asked().replicas());
        }
        if (!answer.isFree() || policy.replicas().allOrNothing()) {
            return;
        }
        int room =
                answer.plan().verdicts().stream()
                        .filter(PolicyPromises::isAdmitted)
                        .mapToInt(Verdict::fits)
                        .sum();
        assertThat(answer.placed())
                .as("replicas placed, with capacity for %d", room)
                .isGreaterThanOrEqualTo(Math.min(answer.asked().replicas(), room));
    }

    private static void keepsLimits(Answer answer) {
        PlacementPolicy.Spec policy = answer.policy();
        Map<MemberCluster, Integer> floors = new HashMap<>();
        for (MemberCluster member : answer.members()) {
            policy.replicas().limits().stream()
                    .filter(limit -> limit.clusters().allows(member))
                    .findFirst()
                    .ifPresent(limit -> {
                        if (limit.max() > 0) {
                            assertThat(answer.share(member))
                                    .as("%s gets at most %d", member.name(), limit.max())
                                    .isLessThanOrEqualTo(
                                            Math.max(limit.max(), answer.running(member)));
                        }
                        floors.put(
                                member,
                                isAdmitted(answer.verdict(member))
                                        ? Math.min(limit.min(), answer.verdict(member).fits())
                                        : 0);
                    });
        }
        boolean isAnyBelow =
                floors.entrySet().stream().anyMatch(e -> answer.share(e.getKey()) < e.getValue());
        if (isAnyBelow
                && chooses(answer)
                && answer.asked().running().isEmpty()
                && !answer.plan().clusters().isEmpty()) {
            floors.forEach((member, floor) ->
                    assertThat(answer.share(member))
                            .as("%s must not exceed its minimum while another cluster is below its own", member.name())
                            .isLessThanOrEqualTo(floor));
        }
    }

    private static boolean chooses(Answer answer) {
        PlacementPolicy.Spec policy = answer.policy();
        return policy.spread().isEmpty()
                && policy.clusterGroups().isEmpty()
                && policy.replicas().maxClusters() == 0;
    }

    private static void keepsSpread(Answer answer) {
        PlacementPolicy.Spec policy = answer.policy();
        if (!answer.asked().running().isEmpty()
                || !policy.clusterGroups().isEmpty()
                || answer.plan().clusters().isEmpty()) {
            return;
        }
        int mostClusters = policy.replicas().maxClusters();
        if (mostClusters > 0) {
            assertThat(answer.plan().clusters()).hasSizeLessThanOrEqualTo(mostClusters);
        }
        if (policy.spread().isEmpty()) {
            return;
        }
        SpreadRule rule = policy.spread().getFirst();
        Function<MemberCluster, String> place =
                switch (rule.by()) {
                    case "region" -> member -> member.spec().region();
                    case "provider" -> member -> member.spec().provider();
                    case "rack" -> member -> member.labels().get("rack");
                    default -> member -> "";
                };
        if (place.apply(answer.members().getFirst()).isEmpty()) {
            return;
        }
        Map<String, Integer> held = new HashMap<>();
        Map<String, Integer> left = new HashMap<>();
        for (MemberCluster member : answer.members()) {
            Verdict verdict = answer.verdict(member);
            if (verdict.refusedBy().isEmpty()) {
                held.merge(place.apply(member), verdict.replicas(), Integer::sum);
                left.merge(place.apply(member), verdict.fits() - verdict.replicas(), Integer::sum);
            }
        }
        long used = held.values().stream().filter(count -> count > 0).count();
        if (rule.maxGroups() > 0) {
            assertThat(used).as("groups").isLessThanOrEqualTo(rule.maxGroups());
        }
        if (policy.spread().size() > 1
                || !policy.replicas().limits().isEmpty()
                || !policy.replicas().weights().isEmpty()) {
            return;
        }
        long usable = held.keySet().stream().filter(g -> held.get(g) + left.get(g) > 0).count();
        assertThat(used)
                .as("groups used of %d", usable)
                .isGreaterThanOrEqualTo(
                        Math.min(Math.min(rule.minGroups(), usable), answer.placed()));
        int most = held.values().stream().mapToInt(count -> count).max().orElse(0);
        held.forEach((group, count) -> {
            if (rule.maxSkew() > 0 && left.get(group) > 0 && (count > 0 || rule.maxGroups() == 0)) {
                assertThat(most - count)
                        .as("skew of %s", group)
                        .isLessThanOrEqualTo(rule.maxSkew());
            }
        });
    }

    private static void leavesAloneWhatMayStay(Answer answer) {
        List<MemberCluster> stayers =
                answer.members().stream()
                        .filter(member -> answer.verdict(member).refusedBy().isEmpty())
                        .filter(member -> !answer.verdict(member).reason().contains("although"))
                        .toList();
        int staying = stayers.stream().mapToInt(answer::running).sum();
        if (answer.policy().replicas().avoidDisruption()
                && answer.isFree()
                && answer.policy().spread().isEmpty()
                && answer.policy().replicas().minClusters() == 0
                && staying <= answer.asked().replicas()) {
            stayers.forEach(member ->
                    assertThat(answer.share(member))
                            .as("%s keeps its replicas", member.name())
                            .isGreaterThanOrEqualTo(answer.running(member)));
        }
    }

    /**
 * Returns true if the cluster may take new replicas.
 */
    private static boolean isAdmitted(Verdict verdict) {
        return verdict.refusedBy().isEmpty() && !verdict.reason().startsWith("keeps");
    }
}
