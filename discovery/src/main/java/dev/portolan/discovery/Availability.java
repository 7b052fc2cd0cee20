package dev.portolan.discovery;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;

import java.time.Instant;
import java.util.Optional;

/**
 * The ability of a member cluster to take traffic.
 * @param ready whether its pods serve, even if its API server is unreachable
 * @param drained whether the whole cluster is being drained
 * @param load the higher of its CPU and memory utilization, rounded to 5% so that jitter does not change DNS answers
 * @param since the time it started serving; empty if it is not serving or started long ago
 */
public record Availability(boolean ready, boolean drained, int load, Optional<Instant> since) {
    public static final Availability READY = new Availability(true, false, 0);

    /**
 * A member that is not serving. Its endpoints are only the last known ones.
 */
    public static final Availability LOST = new Availability(false, false, 0);

    private static final int STEP = 5;

    /**
 * Creates an availability without a start time, so that slow start does not apply.
 */
    public Availability(boolean ready, boolean drained, int load) {
        this(ready, drained, load, Optional.empty());
    }

    static Availability of(MemberCluster member) {
        return new Availability(
                member.isServing(), member.isDrained(), load(member), member.servingSince());
    }

    private static int load(MemberCluster member) {
        double cpu = 0;
        double freeCpu = 0;
        double memory = 0;
        double freeMemory = 0;
        for (NodeShape shape : member.status().nodeShapes()) {
            if (!member.status().poolOf(shape).taints().isEmpty()) {
                continue; // Skip dedicated nodes: ordinary pods cannot use their free capacity.
            }
            cpu += (double) shape.count() * shape.allocatable().cpu().value();
            freeCpu += (double) shape.count() * shape.free().cpu().value();
            memory += (double) shape.count() * shape.allocatable().memory().value();
            freeMemory += (double) shape.count() * shape.free().memory().value();
        }
        double taken = Math.max(taken(cpu, freeCpu), taken(memory, freeMemory));
        return (int) Math.round(taken * 100 / STEP) * STEP;
    }

    private static double taken(double all, double free) {
        return all <= 0 ? 0 : Math.clamp(1 - free / all, 0, 1);
    }
}
