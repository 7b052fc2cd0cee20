package dev.portolan.scheduler;

import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;

import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Test support that runs the standard scheduler and reads plans by cluster name. */
final class SchedulerFixture {
    /** An hour after the clusters have joined. */
    static final Instant NOW = TRANSITION_TIME.plus(Duration.ofHours(1));

    private static final Scheduler SCHEDULER = Scheduler.standard();

    private SchedulerFixture() {}

    static Plan decide(FleetFixture fleet, PlacementRequest request) {
        return decide(fleet, request, NOW);
    }

    static Plan decide(FleetFixture fleet, PlacementRequest request, Instant now) {
        return SCHEDULER.decide(fleet.build(), request, now);
    }

    /** Returns the assigned replicas by cluster name. */
    static Map<String, Integer> shares(Plan plan) {
        Map<String, Integer> shares = new LinkedHashMap<>();
        for (ClusterReplicas share : plan.clusters()) {
            shares.put(share.cluster().value(), share.replicas());
        }
        return shares;
    }

    static PlacementVerdict verdict(Plan plan, String cluster) {
        return plan.verdicts().stream()
                .filter(verdict -> verdict.cluster().value().equals(cluster))
                .findFirst()
                .orElseThrow();
    }
}
