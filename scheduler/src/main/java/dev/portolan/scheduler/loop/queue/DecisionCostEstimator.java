package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PolicyLimits;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.workload.OverrideEvaluator;
import dev.portolan.scheduler.loop.workload.PodTemplate;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Estimates the CPU cost of scheduling a workload, for the {@link FairWorkQueue}. A simple decision
 * costs 1. The estimate uses object sizes instead of a clock, so the loop stays deterministic. An
 * instance is valid for one step of the loop.
 */
final class DecisionCostEstimator {
    private static final int CEL_COST_PER_UNIT = 2_000;
    private static final int REPLICAS_PER_UNIT = 1_000;
    private static final int SCANNED_PLACEMENTS_PER_UNIT = 100;
    private static final int MAX_VICTIMS = 2_000;
    private static final int TEMPLATE_BYTES_PER_UNIT = 32 * 1024;
    private static final int OVERRIDDEN_BYTES_PER_UNIT = 128 * 1024;
    private static final int SCANNED_BYTES_PER_UNIT = 256 * 1024;

    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final Map<Namespace, Long> costByNamespace = new HashMap<>();

    private final Set<ResourceKey> changedDependencies;

    /**
     * @param changedDependencies the keys whose turn includes a scan of the namespace for
     *     dependents
     */
    DecisionCostEstimator(
            ClusterCache cache, WorkloadCache workloads, Set<ResourceKey> changedDependencies) {
        this.changedDependencies = changedDependencies;
        this.cache = cache;
        this.workloads = workloads;
    }

    long estimate(ResourceKey placement) {
        return 1
                + costByNamespace.computeIfAbsent(placement.namespace(), this::namespaceCost)
                + workloads
                        .template(placement)
                        .map(template ->
                                templateCost(template.content()) + overrideCost(template.content()))
                        .orElse(0L)
                + workloads.get(placement).map(workloads::gangSize).orElse(0)
                + (possibleVictims(placement) + possibleDependents(placement))
                        / SCANNED_PLACEMENTS_PER_UNIT;
    }

    /**
     * Any decision may end in a search for victims, even the first, before the template is parsed.
     */
    private int possibleVictims(ResourceKey placement) {
        Stream<Priority> declared =
                workloads
                        .template(placement)
                        .map(template -> PodTemplate.of(template.content()))
                        .filter(pods -> !pods.spec().isMissingNode())
                        .map(pods -> cache.workloadReader().priority(pods.priorityClass()))
                        .stream();
        Stream<Priority> parsed =
                workloads
                        .get(placement)
                        .filter(workload -> workload.request().pods() > 0)
                        .map(Workload::priority)
                        .stream();
        return Stream.concat(declared, parsed)
                .filter(Priority::preempts)
                .mapToInt(priority -> Math.min(MAX_VICTIMS, workloads.countBelow(priority.value())))
                .max()
                .orElse(0);
    }

    private int possibleDependents(ResourceKey placement) {
        return changedDependencies.contains(placement)
                ? workloads.placementKeysIn(placement.namespace()).size()
                : 0;
    }

    private static long templateCost(Document template) {
        return template.weight() / TEMPLATE_BYTES_PER_UNIT
                + Math.max(0, template.at("spec", "replicas").asInt()) / REPLICAS_PER_UNIT;
    }

    /** Copying a template for its overrides is cheaper than a decision, which also writes it. */
    private long overrideCost(Document template) {
        Overrides overrides = cache.overridesOf(template);
        int members = cache.members().size();
        return overrides.hasRules()
                ? OverrideEvaluator.estimateBytes(template, overrides, members)
                                / OVERRIDDEN_BYTES_PER_UNIT
                        + PolicyLimits.selectorCost(overrides.rules()) * members / CEL_COST_PER_UNIT
                : 0;
    }

    /**
     * A decision scans the namespace's policies and Services, and runs one policy's CEL on every
     * cluster.
     */
    private long namespaceCost(Namespace namespace) {
        long scannedBytes =
                Stream.of(
                                ResourceType.PLACEMENT_POLICIES,
                                ResourceType.OVERRIDE_POLICIES,
                                ResourceType.SERVICES)
                        .flatMap(type -> cache.list(type, namespace).stream())
                        .mapToLong(Document::weight)
                        .sum();
        return scannedBytes / SCANNED_BYTES_PER_UNIT
                + cache.matcher().highestExpressionCost(namespace)
                        * cache.members().size()
                        / CEL_COST_PER_UNIT;
    }
}
