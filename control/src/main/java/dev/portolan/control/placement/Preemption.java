package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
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
 * Selects lower-priority replicas to evict for a workload that does not fit (the preemptor). The search prefers few victims of the lowest priority, and respects {@link Budgets}. The freed capacity is nominated for the preemptor: no other workload gets it while the victims' pods terminate.
 * 
 * <p>Workloads with protected volumes are never victims. Gang members never preempt, because the rest of the gang might still not fit. Not thread-safe.
 */
final class Preemption {
    /**
 * The age at which a nomination is dropped and victims are selected again.
 */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int MOST_REPLICAS = 2_000;
    private static final int MOST_SPARED = 32;

    private final PlacementDecider decider;
    private final Mirror mirror;
    private final Workloads workloads;
    private final UnderWay underWay;
    private final Surroundings surroundings;

    /**
 * Briefly keeps a nomination that looks invalid, because members report terminated pods and free capacity separately.
 */
    private final Waiting waiting;

    /**
 * Replicas of one placement to evict from one cluster.
 */
    record Leave(Placement placement, ClusterName cluster, int replicas) {}

    /**
 * The outcome of a search for victims.
 * @param nominated the preemptor's additional replicas that will fit after the evictions
 * @param leaves the new evictions; empty if an earlier nomination is kept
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
 * Returns the victims and the nomination for a workload. Both are empty if preemption is unnecessary, forbidden or of no use.
 * @param key the preemptor's placement, which must not be in flight
 * @param plan the scheduler's plan without preemption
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
 * Returns true if the nominated replicas will fit once all terminating pods are gone. They may not if a victim's commit was refused or lost.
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

    /**
 * Finds, by binary search, the shortest prefix of the candidates that helps as much as evicting all of them.
 */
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

    /**
 * Drops victims that turn out to be unnecessary, starting with the highest priority.
 */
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
