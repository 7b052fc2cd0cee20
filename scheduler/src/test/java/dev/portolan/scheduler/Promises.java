package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks all scheduler invariants for a {@link RandomPlacement}. Expected values come from the member reports and the policy, independently of the scheduler's code.
 */
final class Promises {
    private final Scheduler scheduler;

    Promises(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
 * Checks the scenario of one seed. A failure reports the seed and the plan.
 */
    void check(long seed) {
        RandomPlacement asked = RandomPlacement.of(seed);
        Answer answer = decide(asked, asked.fleet());
        try {
            SafetyPromises.check(answer);
            if (answer.isDivided()) {
                PolicyPromises.check(answer);
                placesNoLessWithMoreRoom(answer);
                takesNothingAwayWhenMoreIsWanted(answer);
            }
            assertThat(decide(asked, asked.shuffledFleet()).plan())
                    .as("plan with the members shuffled")
                    .isEqualTo(answer.plan());
            changesNothingWhenAskedAgain(answer);
        } catch (AssertionError failure) {
            throw new AssertionError(
                    "seed %d: %s%n%s replicas, before on %s: %s%n%s%n%s"
                            .formatted(
                                    seed,
                                    failure.getMessage(),
                                    asked.replicas(),
                                    asked.running(),
                                    answer.plan().reason(),
                                    answer.policy(),
                                    answer.plan().verdicts().stream()
                                            .map(v -> v.cluster() + ": " + v.reason())
                                            .collect(Collectors.joining("\n"))),
                    failure);
        }
    }

    private Answer decide(RandomPlacement asked, FleetView fleet) {
        Plan plan = scheduler.decide(fleet, asked.request(), RandomPlacement.NOW);
        // Copy the verdicts: the plan formats them again on every access.
        return new Answer(
                asked,
                new Plan(
                        plan.workload(),
                        plan.policy(),
                        plan.basedOn(),
                        plan.clusters(),
                        plan.unplaced(),
                        plan.broken(),
                        plan.cramped(),
                        List.copyOf(plan.verdicts()),
                        plan.foremost(),
                        plan.refusals(),
                        plan.reason()));
    }

    /**
 * Skips running workloads under a restrictive policy, which may exceed a maximum if they fit nowhere else.
 */
    private void placesNoLessWithMoreRoom(Answer answer) {
        RandomPlacement asked = answer.asked();
        if (!asked.running().isEmpty() && !answer.isFree()) {
            return;
        }
        assertThat(decide(asked, asked.largerFleet()).plan().unplaced())
                .as("unplaced with more nodes")
                .isLessThanOrEqualTo(answer.plan().unplaced());
    }

    /**
 * Skips Pack, which may repack into better clusters when it needs another one.
 */
    private void takesNothingAwayWhenMoreIsWanted(Answer answer) {
        ReplicaRule rule = answer.policy().replicas();
        boolean isRepacked =
                rule.division() == ReplicaRule.Division.Pack && !rule.avoidDisruption();
        if (!answer.isFree()
                || isRepacked
                || !answer.policy().spread().isEmpty()
                || answer.plan().unplaced() > 0) {
            return;
        }
        List<ClusterReplicas> shares = answer.plan().clusters();
        RandomPlacement more =
                answer.asked().runningOn(shares).withReplicas(answer.asked().replicas() + 1);
        Answer larger = decide(more, more.fleet());
        shares.forEach(share ->
                assertThat(larger.share(share.cluster()))
                        .as("%s after scaling up by one: %s", share, larger.plan().reason())
                        .isGreaterThanOrEqualTo(share.replicas()));
    }

    /**
 * Replicas must not move unless the input changes. Moving a running workload changes its stability scores, so one follow-up decision may still differ.
 */
    private void changesNothingWhenAskedAgain(Answer answer) {
        Answer settled = answer.asked().running().isEmpty() ? answer : again(answer);
        assertThat(again(settled).plan().clusters())
                .as("clusters after rescheduling")
                .isEqualTo(settled.plan().clusters());
    }

    private Answer again(Answer answer) {
        RandomPlacement again = answer.asked().runningOn(answer.plan().clusters());
        return decide(again, again.fleet());
    }
}
