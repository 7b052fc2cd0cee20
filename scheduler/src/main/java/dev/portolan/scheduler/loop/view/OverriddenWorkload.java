package dev.portolan.scheduler.loop.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.workload.OverrideEvaluator;
import dev.portolan.scheduler.loop.workload.WorkloadReader;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A workload that overrides select, for as many decisions as its inputs stay the same. Overrides
 * that cannot change its demand are evaluated only for members that gain replicas, to see whether
 * they fail there. Not thread-safe.
 */
final class OverriddenWorkload {
    private final Document template;
    private final Workload workload;
    private final PlacementPolicy policy;
    private final Overrides overrides;
    private final List<MemberCluster> members;
    private final OverrideEvaluator evaluator;
    private @Nullable Workload evaluated;

    OverriddenWorkload(
            WorkloadReader reader,
            Document template,
            Workload workload,
            PlacementPolicy policy,
            Overrides overrides,
            List<MemberCluster> members) {
        this.template = template;
        this.workload = workload;
        this.policy = policy;
        this.overrides = overrides;
        this.members = members;
        this.evaluator = new OverrideEvaluator(reader, template, workload, policy, overrides);
    }

    /** Compares by identity, which is enough for the repeated decisions of a search for victims. */
    @SuppressWarnings("ReferenceEquality")
    boolean isFor(
            Document otherTemplate,
            Workload otherWorkload,
            PlacementPolicy otherPolicy,
            Overrides otherOverrides,
            List<MemberCluster> otherMembers) {
        return template == otherTemplate
                && workload == otherWorkload
                && policy == otherPolicy
                && members == otherMembers
                && overrides.equals(otherOverrides);
    }

    /** Returns the workload with its demand on every member. */
    Workload evaluate() {
        if (evaluated == null) {
            evaluated = evaluator.applyTo(members);
        }
        return evaluated;
    }

    Plan decide(Optional<Placement> current, Function<Workload, Plan> decider) {
        if (!evaluator.mayChangeDemand()) {
            Plan plan = decider.apply(workload);
            if (!failsWhereItGrows(plan, current)) {
                return plan;
            }
        }
        return decider.apply(evaluate());
    }

    private boolean failsWhereItGrows(Plan plan, Optional<Placement> current) {
        Map<ClusterName, Integer> gains = new HashMap<>();
        plan.clusters().forEach(share -> gains.put(share.cluster(), share.replicas()));
        for (ClusterReplicas share :
                current.map(found -> found.spec().clusters()).orElse(List.of())) {
            gains.merge(share.cluster(), -share.replicas(), Integer::sum);
        }
        return members.stream()
                .filter(member -> gains.getOrDefault(member.name(), 0) > 0)
                .anyMatch(member -> evaluator.demandOn(member).failure().isPresent());
    }
}
