package dev.portolan.control.placement;

import dev.portolan.control.state.FederationState;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.MoveProposer;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.RebalanceAdvice;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the input of the rebalancing algorithm from a snapshot of the store, and returns the proposed moves. Only movable workloads are offered. This excludes gangs, workloads with affinity relations, pinned volumes or a pending nomination, and those whose policy sets {@code avoidDisruption}.
 */
public final class ProposedMoves implements RebalanceAdvice {
    private final MoveProposer proposer;
    private final Supplier<FederationState> states;
    private final InstantSource clock;

    public ProposedMoves(
            MoveProposer proposer, Supplier<FederationState> states, InstantSource clock) {
        this.proposer = proposer;
        this.states = states;
        this.clock = clock;
    }

    @Override
    public Proposal propose(Budget budget) {
        FederationState state = states.get();
        Changes changes = new Changes();
        Mirror mirror = new Mirror(changes);
        mirror.clear(state.revision());
        Workloads workloads = new Workloads(mirror, changes);
        state.types()
                .forEach(type ->
                        state.list(type, Namespace.NONE)
                                .forEach(object -> {
                                    mirror.put(object);
                                    workloads.note(object);
                                }));
        mirror.placements().keySet().forEach(workloads::readIfPossible);
        Surroundings surroundings =
                new Surroundings(mirror, workloads, new UnderWay(changes), changes);
        PolicyMatcher matcher = mirror.matcher();
        List<PlacementRequest> requests = new ArrayList<>();
        for (ResourceKey key : mirror.placements().keySet()) {
            Optional<Workload> workload = workloads.known(key);
            Optional<PlacementPolicy> policy =
                    workloads.template(key).flatMap(template -> matcher.match(template.content()));
            if (workload.isPresent()
                    && policy.isPresent()
                    && !mirror.isSetAside(key)
                    && mirror.faultOf(key).isEmpty()
                    && isFree(mirror, workload.get(), policy.get())
                    && surroundings.isAlone(workload.get(), policy.get())) {
                requests.add(surroundings.requestFor(workload.get(), policy.get()));
            }
        }
        return proposer.propose(surroundings.view(), requests, budget, clock.instant());
    }

    private static boolean isFree(Mirror mirror, Workload workload, PlacementPolicy policy) {
        return workload.set().isEmpty()
                && !workload.isPinnedToVolumes(policy)
                && !policy.spec().replicas().avoidDisruption()
                && mirror.placement(Placement.key(workload.ref()))
                        .filter(placement -> placement.status().nominated().isEmpty())
                        .isPresent();
    }
}
