package dev.portolan.scheduler.loop.commit;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.MemberDemand;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists the objects that follow a workload. Pure. */
final class PlanDependencies {
    private PlanDependencies() {}

    /** Returns the template's dependencies, then those that overrides add, with their members. */
    static List<Placement.Dependency> of(Plan plan) {
        Map<ResourceKey, List<ClusterName>> added = new TreeMap<>();
        for (ClusterReplicas share : plan.clusters()) {
            MemberDemand demand = plan.workload().overridden().get(share.cluster());
            if (demand != null) {
                demand.addedDependencies()
                        .forEach(key ->
                                added.computeIfAbsent(key, _ -> new ArrayList<>())
                                        .add(share.cluster()));
            }
        }
        List<Placement.Dependency> dependencies = new ArrayList<>();
        plan.workload().dependencies().forEach(key -> dependencies.add(dependency(key, List.of())));
        added.forEach((key, members) -> dependencies.add(dependency(key, members)));
        return dependencies;
    }

    /** Returns the dependencies of the last decision, and those that the plan's overrides add. */
    static List<Placement.Dependency> extend(Placement last, Plan plan) {
        Map<ResourceKey, Placement.Dependency> all = new LinkedHashMap<>();
        last.spec().dependencies().forEach(kept -> all.put(kept.key(last.namespace()), kept));
        for (Placement.Dependency added : of(plan)) {
            if (!added.clusters().isEmpty()) {
                all.merge(added.key(last.namespace()), added, PlanDependencies::union);
            }
        }
        return List.copyOf(all.values());
    }

    private static Placement.Dependency union(
            Placement.Dependency kept, Placement.Dependency added) {
        List<ClusterName> members = new ArrayList<>(kept.clusters());
        added.clusters().stream().filter(member -> !kept.goesTo(member)).forEach(members::add);
        return new Placement.Dependency(kept.group(), kept.plural(), kept.name(), members);
    }

    private static Placement.Dependency dependency(ResourceKey key, List<ClusterName> members) {
        return new Placement.Dependency(
                key.type().group(), key.type().plural(), key.name(), members);
    }
}
