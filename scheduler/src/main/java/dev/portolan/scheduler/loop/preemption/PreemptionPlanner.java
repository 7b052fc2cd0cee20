package dev.portolan.scheduler.loop.preemption;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.SuspendedWorkloads;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.queue.GracePeriodTimers;
import dev.portolan.scheduler.loop.view.SchedulingView;
import dev.portolan.scheduler.loop.volume.ProtectedVolumeLocator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Selects lower-priority replicas to evict for a workload that does not fit (the preemptor). The
 * search prefers few victims of the lowest priority, and exceeds {@link DisruptionBudgets} only if
 * nothing else helps. The freed capacity is nominated for the preemptor: no other workload gets it
 * while the victims' pods terminate.
 *
 * <p>Workloads that are suspended, have protected volumes or name an unknown PriorityClass are
 * never victims. Gang members never preempt, because the rest of the gang might still not fit. Not
 * thread-safe.
 */
public final class PreemptionPlanner {
    /** The age at which a nomination is dropped and victims are selected again. */
    static final Duration NOMINATION_TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_CANDIDATES = 2_000;
    private static final int MAX_REPRIEVE_ATTEMPTS = 32;

    /**
     * The evictions in one member that may fail to make room, because the victims' nodes are
     * unknown.
     */
    private static final int MAX_FAILED_ROUNDS = 3;

    /** The circumstances under which a nomination has come to nothing. */
    private record Round(
            Workload preemptor, int unplaced, ClusterName cluster, ResourceVector allocatable) {}

    /**
     * @param last the revision of the latest; workloads that came after it are still tried
     */
    private record Failures(int count, Revision last) {}

    private final Table<ResourceKey, Round, Failures> failedRounds = HashBasedTable.create();

    /** The victims that were last chosen for each preemptor. */
    private final Map<ResourceKey, List<Victim>> lastVictims = new HashMap<>();

    private final PlacementDecider decider;
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final InFlightPlacements inFlight;
    private final SchedulingView view;

    /**
     * Briefly keeps a nomination that looks invalid, because members report terminated pods and
     * free capacity separately.
     */
    private final GracePeriodTimers nominationGrace;

    /** Replicas of one placement to evict from one cluster. */
    public record Victim(Placement placement, ClusterName cluster, int replicas) {
        /** Returns the resources that the eviction frees. The replicas that hold none go first. */
        ResourceVector freed() {
            ClusterReplicas share =
                    placement.spec().clusters().stream()
                            .filter(found -> found.cluster().equals(cluster))
                            .findFirst()
                            .orElseThrow();
            return placement
                    .spec()
                    .requestOf(share)
                    .times(
                            Math.max(
                                    0,
                                    replicas
                                            - share.replicas()
                                            + placement.holdingReplicas(share)));
        }
    }

    /**
     * The outcome of a search for victims.
     *
     * @param nominated the preemptor's additional replicas that will fit after the evictions
     * @param victims the new evictions; empty if an earlier nomination is kept
     */
    public record PreemptionResult(List<ClusterReplicas> nominated, List<Victim> victims) {
        static final PreemptionResult NONE = new PreemptionResult(List.of(), List.of());
    }

    /**
     * @param terminating the capacity that becomes free without any further eviction
     */
    private record Search(
            SelectedWorkload preemptor,
            Map<ClusterName, ResourceVector> terminating,
            Instant now) {}

    public PreemptionPlanner(
            PlacementDecider decider,
            ClusterCache cache,
            WorkloadCache workloads,
            InFlightPlacements inFlight,
            SchedulingView view,
            GracePeriodTimers nominationGrace) {
        this.decider = decider;
        this.cache = cache;
        this.workloads = workloads;
        this.inFlight = inFlight;
        this.view = view;
        this.nominationGrace = nominationGrace;
    }

    /**
     * Returns the victims and the nomination for a workload. Both are empty if preemption is
     * unnecessary, forbidden or of no use.
     *
     * @param key the preemptor's placement, which must not be in flight
     * @param plan the scheduler's plan without preemption
     */
    public PreemptionResult selectVictims(
            ResourceKey key, SelectedWorkload preemptor, Plan plan, Instant now) {
        if (plan.unplaced() == 0) {
            forget(key);
            nominationGrace.remove(key);
            return PreemptionResult.NONE;
        }
        Optional<Placement> nominee =
                cache.placement(key)
                        .filter(placement -> !placement.status().nominated().isEmpty())
                        .filter(placement ->
                                now.isBefore(placement.spec().madeAt().plus(NOMINATION_TIMEOUT)));
        boolean nominationValid =
                nominee.isPresent() && isNominationValid(key, preemptor, plan, nominee.get(), now);
        if (nominationValid) {
            nominationGrace.remove(key);
        }
        if (nominationValid || (nominee.isPresent() && nominationGrace.shouldWait(key, now))) {
            return new PreemptionResult(nominee.get().status().nominated(), List.of());
        }
        Map<Round, Failures> failures = failedRounds.row(key);
        failures.keySet()
                .removeIf(round -> !round.equals(roundIn(round.cluster(), preemptor, plan)));
        for (ClusterReplicas share :
                nominee.map(failed -> failed.status().nominated()).orElse(List.of())) {
            if (hasUncommittedVictim(key, share.cluster())) {
                continue;
            }
            failures.compute(
                    roundIn(share.cluster(), preemptor, plan),
                    (_, past) ->
                            new Failures(past == null ? 1 : past.count() + 1, cache.revision()));
        }
        int priority = preemptor.workload().priority().value();
        if (!preemptor.workload().priority().preempts()
                || preemptor.workload().gang().isPresent()
                || preemptor.isIdle()
                || workloads.countBelow(priority) == 0) {
            return PreemptionResult.NONE;
        }
        PreemptionResult result = searchVictims(key, preemptor, plan, nominee.isPresent(), now);
        lastVictims.put(key, result.victims());
        return result;
    }

    /** An eviction whose commit was refused or lost has not shown that it makes no room. */
    private boolean hasUncommittedVictim(ResourceKey preemptor, ClusterName cluster) {
        return lastVictims.getOrDefault(preemptor, List.of()).stream()
                .filter(victim -> victim.cluster().equals(cluster))
                .map(Victim::placement)
                .anyMatch(chosen ->
                        cache.placement(chosen.key())
                                .filter(stored -> stored.spec().equals(chosen.spec()))
                                .isPresent());
    }

    public void forget(ResourceKey key) {
        failedRounds.row(key).clear();
        lastVictims.remove(key);
    }

    private Round roundIn(ClusterName cluster, SelectedWorkload preemptor, Plan plan) {
        return new Round(
                preemptor.workload(),
                plan.unplaced(),
                cluster,
                Optional.ofNullable(cache.members().get(cluster))
                        .map(member -> member.status().allocatable())
                        .orElse(ResourceVector.ZERO));
    }

    private PreemptionResult searchVictims(
            ResourceKey key,
            SelectedWorkload preemptor,
            Plan plan,
            boolean hasRecentNomination,
            Instant now) {
        Optional<Placement> own = cache.placement(key);
        if (own.filter(
                        placement ->
                                placement.status().preempted() > 0 && isShrinking(placement, now))
                .isPresent()) {
            // Its pods hold capacity that is nominated for another workload, so the need is not
            // known yet.
            nominationGrace.wakeAt(key, now.plus(NOMINATION_TIMEOUT));
            return PreemptionResult.NONE;
        }
        // Pods that have outlasted a nomination may never end.
        boolean hasWaited =
                !hasRecentNomination
                        && own.filter(placement -> !placement.status().nominated().isEmpty())
                                .isPresent();
        var search =
                new Search(
                        preemptor,
                        hasWaited
                                ? Map.of()
                                : view.terminating(placement ->
                                        !placement.key().equals(key)
                                                && (inFlight.contains(placement.key())
                                                        || isShrinking(placement, now))),
                        now);
        List<Victim> candidates = candidates(plan, failedRounds.row(key));
        int minUnplaced = unplacedWithout(search, candidates);
        if (minUnplaced >= plan.unplaced()) {
            return PreemptionResult.NONE;
        }
        List<Victim> sufficient = shortestSufficientPrefix(search, candidates, minUnplaced);
        List<Victim> chosen = reprieve(search, sufficient, minUnplaced);
        if (chosen.isEmpty()) {
            nominationGrace.wakeAt(key, now.plus(NOMINATION_TIMEOUT));
        }
        return new PreemptionResult(nominated(planWithout(search, chosen), plan), chosen);
    }

    /** Returns true if a placement has more pods than a recent decision has left it. */
    private boolean isShrinking(Placement placement, Instant now) {
        boolean hasSurplus =
                placement.status().clusters().stream()
                        .anyMatch(report ->
                                report.observed().pods()
                                        > placement.spec().reservedOn(report.cluster()).pods());
        // The cached model has no history.
        return hasSurplus
                && cache.get(placement.key()).stream()
                        .flatMap(stored ->
                                Placement.read(stored.content()).status().history().stream())
                        .anyMatch(decision -> now.isBefore(decision.at().plus(NOMINATION_TIMEOUT)));
    }

    /**
     * Returns true if the nominated replicas will fit once all terminating pods are gone. They may
     * not if a victim's commit was refused or lost.
     */
    private boolean isNominationValid(
            ResourceKey key,
            SelectedWorkload preemptor,
            Plan plan,
            Placement nominee,
            Instant now) {
        int nominated = ClusterReplicas.total(nominee.status().nominated());
        Plan afterTermination =
                view.decide(
                        decider,
                        preemptor.workload(),
                        preemptor.policy(),
                        view.terminatingExcept(key),
                        now);
        return afterTermination.unplaced() <= plan.unplaced() - nominated;
    }

    /**
     * Returns the preemptible units: those within their budgets first, then by lowest priority and
     * largest pods.
     */
    private List<Victim> candidates(Plan plan, Map<Round, Failures> failures) {
        int preemptorPriority = plan.workload().priority().value();
        Set<ClusterName> excluded =
                plan.verdicts().stream()
                        .filter(verdict -> !verdict.refusedBy().isEmpty() && !verdict.lacksRoom())
                        .map(PlacementVerdict::cluster)
                        .collect(Collectors.toSet());
        DisruptionBudgets budgets = new DisruptionBudgets(cache);
        ProtectedVolumeLocator volumes = cache.protectedVolumes();

        List<Victim> candidates = new ArrayList<>();
        List<Victim> overBudget = new ArrayList<>();
        for (ResourceKey key : view.placementsBelow(preemptorPriority, excluded)) {
            Placement placement = cache.placement(key).orElse(null);
            if (placement == null || inFlight.contains(key)) {
                continue;
            }
            int remaining = MAX_CANDIDATES - candidates.size();
            if (remaining == 0) {
                break;
            }
            Optional<Document> template =
                    workloads.template(placement.key()).map(StoredObject::content);
            if (template.isPresent()
                    && !workloads.lacksPriorityClass(template.get())
                    && !SuspendedWorkloads.isSuspendedEverywhere(cache, placement, template.get())
                    && volumes.applicationFor(placement.workload()).isEmpty()) {
                int budget = budgets.disruptionsAllowed(placement, template.get());
                List<ClusterReplicas> shares =
                        placement.spec().clusters().stream()
                                .filter(share -> !excluded.contains(share.cluster()))
                                .filter(share -> placement.holdingReplicas(share) > 0)
                                .filter(share -> !wasOfNoUse(key, share.cluster(), failures))
                                .filter(share ->
                                        mayShareNodes(plan.workload(), key, share.cluster()))
                                .toList();
                for (ClusterReplicas unit : PreemptionUnits.of(template.get(), shares, remaining)) {
                    var victim = new Victim(placement, unit.cluster(), unit.replicas());
                    if (unit.replicas() <= budget) {
                        budget -= unit.replicas();
                        candidates.add(victim);
                    } else if (overBudget.size() < MAX_CANDIDATES) {
                        overBudget.add(victim);
                    }
                }
            }
        }
        candidates.addAll(overBudget);
        return candidates;
    }

    private boolean wasOfNoUse(
            ResourceKey victim, ClusterName cluster, Map<Round, Failures> failures) {
        return Maps.filterKeys(failures, round -> round.cluster().equals(cluster)).values().stream()
                .anyMatch(past ->
                        past.count() >= MAX_FAILED_ROUNDS
                                && !cache.get(victim).orElseThrow().created().isAfter(past.last()));
    }

    private boolean mayShareNodes(Workload preemptor, ResourceKey victim, ClusterName cluster) {
        NodeConstraints wanted = preemptor.demandOn(cluster).nodeConstraints();
        NodeConstraints taken =
                workloads
                        .get(victim)
                        .filter(_ -> !workloads.mayBePatched(victim))
                        .map(Workload::nodeConstraints)
                        .orElse(NodeConstraints.NONE);
        MemberCluster member = cache.members().get(cluster);
        return member == null
                || member.status().nodePools().isEmpty()
                || member.status().nodePools().stream()
                        .anyMatch(pool -> wanted.allows(pool) && taken.selects(pool));
    }

    /**
     * Finds, by binary search, the shortest prefix of the candidates that helps as much as evicting
     * all of them.
     */
    private List<Victim> shortestSufficientPrefix(
            Search search, List<Victim> candidates, int minUnplaced) {
        int tooFew = -1;
        int enough = candidates.size();
        while (enough - tooFew > 1) {
            int middle = (tooFew + enough) / 2;
            if (unplacedWithout(search, candidates.subList(0, middle)) <= minUnplaced) {
                enough = middle;
            } else {
                tooFew = middle;
            }
        }
        return candidates.subList(0, enough);
    }

    /** Drops victims that turn out to be unnecessary, starting with the highest priority. */
    private List<Victim> reprieve(Search search, List<Victim> victims, int minUnplaced) {

        List<Victim> chosen = new ArrayList<>(merged(victims));
        for (int i = chosen.size() - 1, tried = 0;
                i >= 0 && tried < MAX_REPRIEVE_ATTEMPTS;
                i--, tried++) {
            Victim reprieved = chosen.remove(i);
            if (unplacedWithout(search, chosen) > minUnplaced) {
                chosen.add(i, reprieved);
            }
        }
        return chosen;
    }

    /** Returns one victim for each placement and cluster. */
    private static Collection<Victim> merged(List<Victim> victims) {
        Map<Object, Victim> groups = new LinkedHashMap<>();
        for (Victim victim : victims) {
            groups.merge(
                    List.of(victim.placement().key(), victim.cluster()),
                    victim,
                    (first, second) ->
                            new Victim(
                                    first.placement(),
                                    first.cluster(),
                                    first.replicas() + second.replicas()));
        }
        return groups.values();
    }

    private int unplacedWithout(Search search, List<Victim> victims) {
        return planWithout(search, victims).unplaced();
    }

    private Plan planWithout(Search search, List<Victim> victims) {
        Map<ClusterName, ResourceVector> freedCapacity = new TreeMap<>(search.terminating());
        for (Victim victim : merged(victims)) {
            freedCapacity.merge(victim.cluster(), victim.freed(), ResourceVector::plus);
        }
        return view.decide(
                decider,
                search.preemptor().workload(),
                search.preemptor().policy(),
                freedCapacity,
                search.now());
    }

    private static List<ClusterReplicas> nominated(Plan afterPreemption, Plan plan) {
        Map<ClusterName, Integer> placed = new TreeMap<>();
        plan.clusters().forEach(share -> placed.put(share.cluster(), share.replicas()));
        return afterPreemption.clusters().stream()
                .map(share ->
                        share.withReplicas(
                                Math.max(
                                        0,
                                        share.replicas()
                                                - placed.getOrDefault(share.cluster(), 0))))
                .filter(share -> share.replicas() > 0)
                .toList();
    }
}
