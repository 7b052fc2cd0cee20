package dev.portolan.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Tests that the invariant checks detect deliberately broken schedulers and a broken store. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class SafetyInvariantsTest {
    private static final Scheduler REAL_SCHEDULER = Scheduler.standard();
    private static final int SEEDS = 3;

    @Test
    void detectsStoreThatOvercommitsCapacity() {
        assertThat(
                        violations(
                                new PlacementSimulation(
                                        firstReadyDecider(), EnabledFaults.none(), false)))
                .anyMatch(line ->
                        line.matches("placements.* reserves .* which has only .* available"))
                .anyMatch(line -> line.contains("more cpu reserved than it ever had"));
    }

    @Test
    void detectsWorkloadLeftUnplacedAfterRejectedCommits() {
        assertThat(violations(new PlacementSimulation(firstReadyDecider(), EnabledFaults.none())))
                .noneMatch(line -> line.contains(" reserves "))
                .anyMatch(line -> line.contains("has no placement"));
    }

    @Test
    void detectsReplicasThatViolatePolicyOrTaints() {
        assertThat(
                        violations(
                                new PlacementSimulation(
                                        firstReadyDecider(),
                                        EnabledFaults.only(SimulatedFault.TAINTS_CHANGE))))
                .anyMatch(line -> line.matches(".* grew on m\\d, which .* does not allow .*"));
    }

    @Test
    void detectsRemovalOfLastCopy() {
        PlacementDecider evictingDecider =
                (fleet, request, now) -> {
                    Plan plan = REAL_SCHEDULER.decide(fleet, request, now);
                    boolean usesUnreadyMember =
                            plan.clusters().stream().anyMatch(share -> !isReady(fleet, share));
                    return usesUnreadyMember ? withClusters(plan, List.of(), 1) : plan;
                };
        assertThat(
                        violations(
                                new PlacementSimulation(
                                        evictingDecider,
                                        EnabledFaults.only(SimulatedFault.MEMBERS_FAIL))))
                .anyMatch(line -> line.contains("lost its last copy"));
    }

    @Test
    void detectsPlacementThatNeverConverges() {
        AtomicLong calls = new AtomicLong();
        PlacementDecider flappingDecider =
                (fleet, request, now) -> {
                    Plan plan = REAL_SCHEDULER.decide(fleet, request, now);
                    return new Plan(
                            plan.workload(),
                            plan.policy(),
                            plan.basedOn(),
                            plan.clusters(),
                            1,
                            plan.violations(),
                            plan.capacityLimited(),
                            plan.verdicts(),
                            plan.topVerdicts(),
                            plan.refusals(),
                            "decision " + calls.incrementAndGet(),
                            "");
                };
        assertThat(violations(new PlacementSimulation(flappingDecider, EnabledFaults.none())))
                .anyMatch(line -> line.contains("does not converge"));
    }

    @Test
    void seedDeterminesTheHistory() {
        PlacementSimulation simulation =
                new PlacementSimulation(REAL_SCHEDULER, EnabledFaults.all());
        PlacementSimulation.Outcome first = simulation.run(new JoinPlaceLoseRecover(), 1);

        assertThat(simulation.run(new JoinPlaceLoseRecover(), 1)).isEqualTo(first);
        assertThat(simulation.run(new JoinPlaceLoseRecover(), 2).history())
                .isNotEqualTo(first.history());
    }

    private static List<String> violations(PlacementSimulation simulation) {
        return LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> simulation.run(new JoinPlaceLoseRecover(), seed))
                .flatMap(outcome -> outcome.violations().stream())
                .toList();
    }

    /**
     * Returns a decider that puts all replicas on the first ready cluster, ignoring capacity and
     * policy.
     */
    private static PlacementDecider firstReadyDecider() {
        return (fleet, request, now) ->
                withClusters(
                        REAL_SCHEDULER.decide(fleet, request, now),
                        fleet.members().stream()
                                .filter(MemberCluster::isReady)
                                .limit(1)
                                .map(member ->
                                        new ClusterReplicas(member.name(), replicas(request)))
                                .toList(),
                        0);
    }

    private static int replicas(PlacementRequest request) {
        return request.workload().replicas();
    }

    private static boolean isReady(FleetView fleet, ClusterReplicas share) {
        return fleet.members().stream()
                .anyMatch(member -> member.name().equals(share.cluster()) && member.isReady());
    }

    private static Plan withClusters(Plan plan, List<ClusterReplicas> clusters, int unplaced) {
        return new Plan(
                plan.workload(),
                plan.policy(),
                plan.basedOn(),
                clusters,
                unplaced,
                plan.violations(),
                plan.capacityLimited(),
                plan.verdicts(),
                plan.topVerdicts(),
                plan.refusals(),
                plan.reason(),
                "");
    }
}
