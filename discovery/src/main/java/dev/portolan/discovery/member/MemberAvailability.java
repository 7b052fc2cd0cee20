package dev.portolan.discovery.member;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;

import java.time.Instant;
import java.util.Optional;

/**
 * The ability of a member cluster to take traffic.
 *
 * @param ready whether its pods serve, even if its API server is unreachable
 * @param drained whether the whole cluster is being drained, or an alert diverts its traffic
 * @param loadPercent the higher of its CPU and memory utilization, rounded to 5% so that jitter
 *     does not change DNS answers
 * @param servingSince the time it started serving; empty if it is not serving or started long ago
 */
public record MemberAvailability(
        boolean ready, boolean drained, int loadPercent, Optional<Instant> servingSince) {
    public static final MemberAvailability READY = new MemberAvailability(true, false, 0);

    /** A member that is not serving. Its endpoints are only the last known ones. */
    public static final MemberAvailability LOST = new MemberAvailability(false, false, 0);

    private static final int LOAD_STEP_PERCENT = 5;

    /** Creates an availability without a start time, so that slow start does not apply. */
    public MemberAvailability(boolean ready, boolean drained, int loadPercent) {
        this(ready, drained, loadPercent, Optional.empty());
    }

    public static MemberAvailability of(MemberCluster member) {
        return new MemberAvailability(
                member.isServing(),
                member.divertsTraffic(),
                loadPercent(member),
                member.servingSince());
    }

    private static int loadPercent(MemberCluster member) {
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
        double utilization = Math.max(utilization(cpu, freeCpu), utilization(memory, freeMemory));
        return (int) Math.round(utilization * 100 / LOAD_STEP_PERCENT) * LOAD_STEP_PERCENT;
    }

    private static double utilization(double allocatable, double free) {
        return allocatable <= 0 ? 0 : Math.clamp(1 - free / allocatable, 0, 1);
    }
}
