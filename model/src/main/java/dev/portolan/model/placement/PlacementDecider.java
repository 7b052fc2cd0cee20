package dev.portolan.model.placement;

import java.time.Instant;

/**
 * The scheduling algorithm, which chooses the member clusters for one workload.
 *
 * <p>It is a pure function without I/O, clock or randomness. It never throws for valid input: a
 * workload that fits nowhere gets a plan with no clusters and an explanation.
 */
@FunctionalInterface
public interface PlacementDecider {
    Plan decide(FleetView fleet, PlacementRequest request, Instant now);
}
