package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeGroup;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;

/** Assertions that hold for every plan, regardless of the policy's division and spread rules. */
final class PlanSafetyInvariants {
    private PlanSafetyInvariants() {}

    static void check(ScenarioDecision decision) {
        checkCapacity(decision);
        checkAllowedClusters(decision);
        checkRunningReplicasSurvive(decision);
        checkAllOrNothing(decision);
        checkExplanations(decision);
    }

    private static void checkCapacity(ScenarioDecision decision) {
        FleetView fleet = decision.scenario().fleet();
        for (int c = 0; c < fleet.members().size(); c++) {
            MemberCluster member = fleet.members().get(c);
            ResourceVector pod = decision.scenario().podOn(member.name().value());
            int running = decision.previousReplicas(member);
            int onNodes =
                    member.status().nodeShapes().stream()
                            .mapToInt(shape -> shape.free().fitCount(pod) * shape.count())
                            .sum();
            ResourceVector headroom = ResourceVector.ZERO;
            for (NodeGroup group : member.spec().nodeGroups()) {
                // The scenario's nodes report no labels, so each may belong to the group.
                int missing =
                        Math.max(
                                0,
                                group.maxNodes()
                                        - member.status().nodeShapes().stream()
                                                .mapToInt(NodeShape::count)
                                                .sum());
                onNodes += missing * group.allocatable().fitCount(pod);
                headroom = headroom.plus(group.allocatable().times(missing));
            }
            ReservedCapacity reservedCapacity = fleet.reservedCapacity().get(c);
            ResourceVector reservedByOthers = reservedCapacity.total().minus(pod.times(running));
            int inTotal =
                    member.status()
                            .allocatable()
                            .plus(headroom)
                            .minus(member.status().foreign())
                            .minus(reservedByOthers)
                            .fitCount(pod);
            assertThat(decision.share(member))
                    .as(
                            "%s fits %d pods by node and %d by total capacity",
                            member.name(), onNodes, inTotal)
                    .isLessThanOrEqualTo(Math.max(running, Math.min(onNodes, inTotal)));
        }
    }

    private static void checkAllowedClusters(ScenarioDecision decision) {
        PlacementPolicy.Spec policy = decision.policy();
        for (MemberCluster member : decision.members()) {
            boolean isTolerated =
                    member.spec().taints().stream()
                            .allMatch(taint ->
                                    policy.tolerations().stream()
                                            .anyMatch(t -> t.tolerates(taint)));
            if (!isTolerated || !member.isReady() || !policy.clusterAffinity().allows(member)) {
                assertThat(decision.share(member))
                        .as("%s takes no new replicas", member.name())
                        .isLessThanOrEqualTo(decision.previousReplicas(member));
            }
            boolean mustEvict =
                    member.spec().taints().stream()
                            .anyMatch(taint ->
                                    taint.effect() == Taint.Effect.NoExecute
                                            && policy.tolerations().stream()
                                                    .noneMatch(t -> t.tolerates(taint)));
            if (mustEvict && decision.share(member) > 0) {
                assertThat(decision.verdict(member).reason()).contains("for lack of another place");
            }
        }
    }

    /**
     * Checks that running replicas are not dropped without replacement. The filter {@code primary}
     * is the exception: it stops replicas outside the cluster that may write their replicated
     * volumes.
     */
    private static void checkRunningReplicasSurvive(ScenarioDecision decision) {
        int running =
                decision.members().stream()
                        .filter(member -> !decision.verdict(member).refusedBy().equals("primary"))
                        .mapToInt(decision::previousReplicas)
                        .sum();
        if (running > 0) {
            assertThat(decision.plan().clusters()).as("the last copy stays").isNotEmpty();
        }
        if (decision.scenario().replicas() == 0) {
            assertThat(decision.placed()).as("a scale-down to zero holds in every member").isZero();
        }
        if (decision.isDivided()) {
            assertThat(decision.placed())
                    .as("running replicas are retained up to the desired count")
                    .isGreaterThanOrEqualTo(Math.min(decision.scenario().replicas(), running));
        }
    }

    private static void checkAllOrNothing(ScenarioDecision decision) {
        if (decision.policy().replicas().allOrNothing()
                && decision.scenario().running().isEmpty()
                && decision.plan().unplaced() > 0) {
            assertThat(decision.plan().clusters()).isEmpty();
        }
    }

    private static void checkExplanations(ScenarioDecision decision) {
        assertThat(decision.plan().verdicts()).hasSameSizeAs(decision.members());
        for (MemberCluster member : decision.members()) {
            PlacementVerdict verdict = decision.verdict(member);
            boolean isChosen =
                    decision.plan().clusters().stream()
                            .anyMatch(share -> share.cluster().equals(member.name()));
            assertThat(verdict.replicas()).isEqualTo(decision.share(member));
            if (isChosen) {
                assertThat(verdict.refusedBy()).isEmpty();
                assertThat(verdict.reason()).matches("(gets|keeps|propagated here).*");
            } else if (!verdict.refusedBy().isEmpty()) {
                assertThat(verdict.reason()).containsPattern(member.name() + "|volume|primary");
            } else {
                assertThat(verdict.reason()).isNotBlank();
                if (decision.plan().unplaced() > 0 && decision.isDivided()) {
                    assertThat(verdict.reason())
                            .as(
                                    "reason for %s, with %d replicas unplaced",
                                    member.name(), decision.plan().unplaced())
                            .doesNotContain("not needed");
                }
            }
        }
    }
}
