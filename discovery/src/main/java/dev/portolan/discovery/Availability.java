package dev.portolan.discovery;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;

import java.time.Instant;
import java.util.Optional;

/**
 * Whether a member can take traffic.
 *
 * @param ready whether its pods serve, even if its API server does not answer
 * @param drained whether all work is to leave it
 * @param load how much of its cpu or memory is taken, whichever is more, in steps of 5 %: small
 *     changes are not to change answers
 * @param since since when it answers; empty where that is long ago, or it does not
 */
public record Availability(boolean ready, boolean drained, int load, Optional<Instant> since) {
    public static final Availability READY = new Availability(true, false, 0);

    /** It does not answer: the rest is what was last known. */
    public static final Availability LOST = new Availability(false, false, 0);

    private static final int STEP = 5;

    /** As it has long been. */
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
                continue; // An idle dedicated node does not relieve the others.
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
