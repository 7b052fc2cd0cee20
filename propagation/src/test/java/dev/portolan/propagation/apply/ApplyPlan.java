package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The plans of all objects in one member.
 *
 * @param applies in {@link ApplyTier} order
 * @param deletes in reverse tier order
 */
public record ApplyPlan(
        List<CopyPlan.Apply> applies,
        List<ResourceKey> deletes,
        Map<ResourceKey, String> waiting,
        Map<ResourceKey, Set<String>> newDriftBaselines) {
    static final ApplyPlan EMPTY = new ApplyPlan(List.of(), List.of(), Map.of(), Map.of());

    /** Returns the plan of the oracle, which looks at all objects at once. */
    public static ApplyPlan ofOracle(ApplyContext context) {
        return FullControlledPlanner.revise(
                        new FullPlanner(FEDERATION).plan(context, Map.of()), context, Map.of())
                .plan();
    }

    static ApplyPlan underControls(ApplyContext context) {
        return of(context, Map.of());
    }

    /** Plans each object by itself. */
    static ApplyPlan of(ApplyContext context, Map<ResourceKey, Set<String>> baselines) {
        Set<ResourceKey> keys =
                new TreeSet<>(
                        Comparator.comparing((ResourceKey key) -> ApplyTier.of(key.type()))
                                .thenComparing(Comparator.naturalOrder()));
        context.desiredState()
                .byKey()
                .keySet()
                .forEach(key -> keys.addAll(DesiredState.prerequisitesOf(key)));
        Stream.of(context.desiredState().byKey(), context.liveObjects(), context.derivedObjects())
                .forEach(objects -> keys.addAll(objects.keySet()));
        var budget = new OverrideBudget();
        SetMultimap<Namespace, DependencyHold> holds = HashMultimap.create();
        Function<ResourceKey, CopyPlan> planner =
                key -> {
                    var input =
                            new ApplyPlanner.Input(
                                    key,
                                    context,
                                    Optional.ofNullable(baselines.get(key)),
                                    holds.get(key.namespace()));
                    return new ApplyPlanner(FEDERATION, budget, CopyAdmission.NONE, input).plan();
                };
        keys.forEach(key -> holds.putAll(key.namespace(), planner.apply(key).holds()));
        var all =
                new ApplyPlan(
                        new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new HashMap<>());
        for (ResourceKey key : keys) {
            CopyPlan plan = planner.apply(key);
            plan.apply().ifPresent(all.applies::add);
            if (plan.deletes()) {
                all.deletes.addFirst(key);
            }
            plan.waiting().ifPresent(wait -> all.waiting.put(key, wait.reason()));
            plan.newDriftBaseline().ifPresent(paths -> all.newDriftBaselines.put(key, paths));
        }
        return all;
    }
}
