package dev.portolan.control.placement;

import dev.portolan.control.placement.Selection.Selected;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds who gives way to a workload that lacks room: as few replicas as are needed, of those that
 * matter least, and no more than their {@link Budgets}. Their room is nominated: it counts as taken
 * until the workload is placed there, which is when the members have ended the pods. What has
 * protected volumes never gives way, and nobody gives way to one of a set, of which the others may
 * find no room. For one thread.
 */
final class Preemption {
    /** After that long the room that was promised is looked for anew. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int MOST_REPLICAS = 2_000;
    private static final int MOST_SPARED = 32;

    private final PlacementDecider decider;
    private final Mirror mirror;
    private final Workloads workloads;
    private final UnderWay underWay;
    private final Surroundings surroundings;

    /** Who gets a moment of grace: members report ended pods and the room of them one by one. */
    private final Waiting waiting;

    /** Replicas that leave a cluster. */
    record Leave(Placement placement, ClusterName cluster, int replicas) {}

    /**
     * @param nominated room for whom it is made
     */
    record Relief(List<ClusterReplicas> nominated, List<Leave> leaves) {
        static final Relief NONE = new Relief(List.of(), List.of());
    }

    Preemption(
            PlacementDecider decider,
            Mirror mirror,
            Workloads workloads,
            UnderWay underWay,
            Surroundings surroundings,
            Waiting waiting) {
        this.decider = decider;
        this.mirror = mirror;
        this.workloads = workloads;
        this.underWay = underWay;
        this.surroundings = surroundings;
        this.waiting = waiting;
    }

    /**
     * @param key of a placement that is not under way
     * @param plan what was decided on it without anybody giving way
     */
    Relief find(ResourceKey key, Selected one, Plan plan, Instant now) {
        if (plan.unplaced() == 0) {
            waiting.remove(key);
            return Relief.NONE;
        }
        Optional<Placement> promised =
                mirror.placement(key)
                        .filter(placement ->
                                !placement.status().nominated().isEmpty()
                                        && now.isBefore(placement.spec().madeAt().plus(PATIENCE)));
        boolean isComing = promised.isPresent() && isComing(key, one, plan, promised.get(), now);
        if (isComing) {
            waiting.remove(key);
        }
        if (isComing || (promised.isPresent() && waiting.waits(key, now))) {
            return new Relief(promised.get().status().nominated(), List.of());
        }
        int priority = one.workload().priority().value();
        if (!one.workload().priority().preempts()
                || one.workload().set().isPresent()
                || !workloads.hasBelow(priority)) {
            return Relief.NONE;
        }
        List<Leave> candidates = candidates(priority);
        int possible = unplaced(one, candidates, now);
        if (possible >= plan.unplaced()) {
            return Relief.NONE;
        }
        List<Leave> chosen = spare(one, fewest(one, candidates, possible, now), possible, now);
        return new Relief(nominated(decide(one, chosen, now), plan), chosen);
    }

    /**
     * Whether the room that was promised is there once all pods have ended that are to. It is not
     * where those who were to give way have not: their decision may have been refused or lost.
     */
    private boolean isComing(
            ResourceKey key, Selected one, Plan plan, Placement promised, Instant now) {
        int nominated =
                promised.status().nominated().stream().mapToInt(ClusterReplicas::replicas).sum();
        Plan then =
                surroundings.decide(
                        decider, one.workload(), one.policy(), surroundings.leavingBut(key), now);
        return then.unplaced() <= plan.unplaced() - nominated;
    }

    /** Returns the preemptible units: lowest priority first, then the largest pods. */
    private List<Leave> candidates(int below) {
        Budgets budgets = new Budgets(mirror, workloads);
        VolumePlaces volumes = mirror.volumes();
        record Candidate(int priority, Leave leave) {}
        List<Candidate> candidates = new ArrayList<>();
        mirror.placements()
                .forEach((key, placement) -> {
                    int priority =
                            workloads
                                    .known(key)
                                    .map(workload -> workload.priority().value())
                                    .orElse(Integer.MAX_VALUE);
                    if (priority < below
                            && placement.spec().request().pods() > 0
                            && !underWay.contains(key)
                            && volumes.protecting(placement.workload()).isEmpty()) {
                        for (ClusterReplicas unit : units(placement, budgets.of(placement))) {
                            candidates.add(
                                    new Candidate(
                                            priority,
                                            new Leave(placement, unit.cluster(), unit.replicas())));
                        }
                    }
                });
        return candidates.stream()
                .sorted(
                        Comparator.comparingInt(Candidate::priority)
                                .thenComparingLong(candidate ->
                                        -candidate
                                                .leave()
                                                .placement()
                                                .spec()
                                                .request()
                                                .cpu()
                                                .value()))
                .limit(MOST_REPLICAS)
                .map(Candidate::leave)
                .toList();
    }

    private List<ClusterReplicas> units(Placement placement, int budget) {
        return workloads
                .template(placement.key())
                .map(template ->
                        PreemptionUnits.of(template.content(), placement.spec().clusters(), budget))
                .orElse(List.of());
    }

    /** The shortest beginning of the candidates that does as well as all of them. */
    private List<Leave> fewest(Selected one, List<Leave> candidates, int possible, Instant now) {
        int tooFew = 0;
        int enough = candidates.size();
        while (enough - tooFew > 1) {
            int middle = (tooFew + enough) / 2;
            if (unplaced(one, candidates.subList(0, middle), now) <= possible) {
                enough = middle;
            } else {
                tooFew = middle;
            }
        }
        return candidates.subList(0, enough);
    }

    /** Lets those stay that are not needed after all, first of those that matter most. */
    private List<Leave> spare(Selected one, List<Leave> replicas, int possible, Instant now) {
        Map<Object, Leave> groups = new LinkedHashMap<>();
        for (Leave leave : replicas) {
            groups.merge(
                    List.of(leave.placement().key(), leave.cluster()),
                    leave,
                    (some, more) ->
                            new Leave(
                                    some.placement(),
                                    some.cluster(),
                                    some.replicas() + more.replicas()));
        }
        List<Leave> chosen = new ArrayList<>(groups.values());
        for (int i = chosen.size() - 1, tried = 0; i >= 0 && tried < MOST_SPARED; i--, tried++) {
            Leave spared = chosen.remove(i);
            if (unplaced(one, chosen, now) > possible) {
                chosen.add(i, spared);
            }
        }
        return chosen;
    }

    private int unplaced(Selected one, List<Leave> leaves, Instant now) {
        return decide(one, leaves, now).unplaced();
    }

    private Plan decide(Selected one, List<Leave> leaves, Instant now) {
        Map<ClusterName, ResourceVector> yielded = new TreeMap<>();
        for (Leave leave : leaves) {
            yielded.merge(
                    leave.cluster(),
                    leave.placement().spec().request().times(leave.replicas()),
                    ResourceVector::plus);
        }
        return surroundings.decide(decider, one.workload(), one.policy(), yielded, now);
    }

    private static List<ClusterReplicas> nominated(Plan relieved, Plan plan) {
        Map<ClusterName, Integer> more = new TreeMap<>();
        relieved.clusters().forEach(share -> more.put(share.cluster(), share.replicas()));
        plan.clusters()
                .forEach(share -> more.merge(share.cluster(), -share.replicas(), Integer::sum));
        return more.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(entry -> new ClusterReplicas(entry.getKey(), entry.getValue()))
                .toList();
    }
}
