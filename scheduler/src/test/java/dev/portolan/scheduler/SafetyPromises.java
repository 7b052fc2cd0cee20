package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;

/**
 * Assertions that hold for every plan, regardless of the policy's division and spread rules.
 */
final class SafetyPromises {
    private SafetyPromises() {}

    static void check(Answer answer) {
        staysWithinTheRoom(answer);
        goesOnlyWhereItMay(answer);
        losesNothingThatRuns(answer);
        placesAllOrNothing(answer);
        explainsWhatItDoes(answer);
    }

    private static void staysWithinTheRoom(Answer answer) {
        FleetView fleet = answer.asked().fleet();
        for (int c = 0; c < fleet.members().size(); c++) {
            MemberCluster member = fleet.members().get(c);
            int running = answer.running(member);
            int onNodes =
                    member.status().nodeShapes().stream()
                            .mapToInt(shape ->
                                    shape.free().fits(answer.asked().pod()) * shape.count())
                            .sum();
            Claim claim = fleet.claims().get(c);
            ResourceVector others = claim.total().minus(answer.asked().pod().times(running));
            int inTotal =
                    member.status()
                            .allocatable()
                            .minus(member.status().foreign())
                            .minus(others)
                            .fits(answer.asked().pod());
            assertThat(answer.share(member))
                    .as(
                            "%s fits %d pods by node and %d by total capacity",
                            member.name(), onNodes, inTotal)
                    .isLessThanOrEqualTo(Math.max(running, Math.min(onNodes, inTotal)));
        }
    }

    private static void goesOnlyWhereItMay(Answer answer) {
        PlacementPolicy.Spec policy = answer.policy();
        for (MemberCluster member : answer.members()) {
            boolean isTolerated =
                    member.spec().taints().stream()
                            .allMatch(taint ->
                                    policy.tolerations().stream()
                                            .anyMatch(t -> t.tolerates(taint)));
            if (!isTolerated || !member.isReady() || !policy.clusterAffinity().allows(member)) {
                assertThat(answer.share(member))
                        .as("%s takes no new replicas", member.name())
                        .isLessThanOrEqualTo(answer.running(member));
            }
            boolean isToLeave =
                    member.spec().taints().stream()
                            .anyMatch(taint ->
                                    taint.effect() == Taint.Effect.NoExecute
                                            && policy.tolerations().stream()
                                                    .noneMatch(t -> t.tolerates(taint)));
            if (isToLeave && answer.share(member) > 0) {
                assertThat(answer.verdict(member).reason()).contains("fit nowhere else");
            }
        }
    }

    private static void losesNothingThatRuns(Answer answer) {
        int running =
                answer.members().stream()
                        .filter(member -> !answer.verdict(member).refusedBy().equals("primary"))
                        .mapToInt(answer::running)
                        .sum();
        if (running > 0) {
            assertThat(answer.plan().clusters()).as("the last copy stays").isNotEmpty();
        }
        if (answer.isDivided()) {
            assertThat(answer.placed())
                    .as("running replicas are retained up to the desired count")
                    .isGreaterThanOrEqualTo(Math.min(answer.asked().replicas(), running));
        }
    }

    private static void placesAllOrNothing(Answer answer) {
        if (answer.policy().replicas().allOrNothing()
                && answer.asked().running().isEmpty()
                && answer.plan().unplaced() > 0) {
            assertThat(answer.plan().clusters()).isEmpty();
        }
    }

    private static void explainsWhatItDoes(Answer answer) {
        assertThat(answer.plan().verdicts()).hasSameSizeAs(answer.members());
        for (MemberCluster member : answer.members()) {
            Verdict verdict = answer.verdict(member);
            boolean isChosen =
                    answer.plan().clusters().stream()
                            .anyMatch(share -> share.cluster().equals(member.name()));
            assertThat(verdict.replicas()).isEqualTo(answer.share(member));
            if (isChosen) {
                assertThat(verdict.refusedBy()).isEmpty();
                assertThat(verdict.reason()).matches("(gets|keeps|propagated here).*");
            } else if (!verdict.refusedBy().isEmpty()) {
                assertThat(verdict.reason()).containsPattern(member.name() + "|volume|primary");
            } else {
                assertThat(verdict.reason()).isNotBlank();
                if (answer.plan().unplaced() > 0 && answer.isDivided()) {
                    assertThat(verdict.reason())
                            .as(
                                    "reason for %s, with %d replicas unplaced",
                                    member.name(), answer.plan().unplaced())
                            .doesNotContain("not needed");
                }
            }
        }
    }
}
