package dev.portolan.scheduler.loop.workload;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.Workload;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Applies overrides to one template, and reads each member's {@link MemberDemand} from the result.
 * Members that get equal copies share one evaluation, and no copy is kept. Not thread-safe.
 */
public final class OverrideEvaluator {
    /** The work allowed for one workload, as the bytes of template that are copied and read. */
    static final long MAX_BYTES = 64L << 20;

    /** The charge for the rules of one evaluation, which have a cost limit of their own. */
    private static final long BYTES_PER_EVALUATION = 32 << 10;

    /** The objects that only one member's copy may refer to. The Placement lists each. */
    private static final int MAX_ADDED_DEPENDENCIES = 16;

    private final WorkloadReader reader;
    private final Document template;
    private final Workload workload;
    private final PlacementPolicy policy;
    private final Overrides overrides;
    private final boolean mayChangeDemand;
    private final boolean isDivided;
    private final Map<Overrides.Variant, Function<ClusterName, MemberDemand>> byVariant =
            new HashMap<>();
    private long spentBytes;

    /**
     * @param workload the template as the reader parses it
     */
    public OverrideEvaluator(
            WorkloadReader reader,
            Document template,
            Workload workload,
            PlacementPolicy policy,
            Overrides overrides) {
        this.reader = reader;
        this.template = template;
        this.workload = workload;
        this.policy = policy;
        this.overrides = overrides;
        this.mayChangeDemand = overrides.mayChangeScheduling(template);
        this.isDivided = policy.spec().replicas().mode() == ReplicaRule.Mode.Divide;
        byVariant.put(Overrides.Variant.UNCHANGED, _ -> MemberDemand.of(workload));
    }

    /** Returns an upper bound on the work for a template, in the unit of {@link #MAX_BYTES}. */
    public static long estimateBytes(Document template, Overrides overrides, int members) {
        return Math.min(MAX_BYTES, overrides.maxVariants(members) * costOf(template, overrides));
    }

    private static long costOf(Document template, Overrides overrides) {
        return BYTES_PER_EVALUATION + overrides.bytesPerCopy(template);
    }

    /** Returns false if the overrides matter to the scheduler only where they fail. */
    public boolean mayChangeDemand() {
        return mayChangeDemand;
    }

    /** Returns the work done so far, in the unit of {@link #MAX_BYTES}. */
    long spentBytes() {
        return spentBytes;
    }

    /** Returns the workload with the demands of those members that differ from the template. */
    public Workload applyTo(Collection<MemberCluster> members) {
        MemberDemand unchanged = MemberDemand.of(workload);
        Map<ClusterName, MemberDemand> overridden = new HashMap<>();
        for (MemberCluster member : members) {
            MemberDemand demand = demandOn(member);
            if (!demand.equals(unchanged)) {
                overridden.put(member.name(), demand);
            }
        }
        return workload.withOverridden(overridden);
    }

    public MemberDemand demandOn(MemberCluster member) {
        return byVariant
                .computeIfAbsent(overrides.variantFor(member), variant -> evaluate(variant, member))
                .apply(member.name());
    }

    /** Returns a function of the member's name, because the message of a failure includes it. */
    private Function<ClusterName, MemberDemand> evaluate(
            Overrides.Variant variant, MemberCluster member) {
        String lastRule = variant.rules().getLast().name();
        spentBytes += costOf(template, overrides);
        if (spentBytes > MAX_BYTES) {
            return mayChangeDemand
                    ? failure(
                            lastRule,
                            "the scheduler cannot count so many different copies of so large a"
                                + " template; select members by label instead of reading them in"
                                + " expressions")
                    : _ -> MemberDemand.of(workload);
        }
        return switch (overrides.apply(template, member)) {
            case OverrideResult.Failed failed -> failure(failed.rule(), failed.problem());
            case OverrideResult.Applied(Document copy) ->
                    mayChangeDemand ? read(copy, variant) : _ -> MemberDemand.of(workload);
        };
    }

    private Function<ClusterName, MemberDemand> read(Document copy, Overrides.Variant variant) {
        String rule = variant.lastPatchingRule();
        Workload overridden;
        try {
            boolean isRelabelled =
                    !reader.pods(copy).labels().equals(reader.pods(template).labels())
                            || !copy.at("spec", "serviceName")
                                    .equals(template.at("spec", "serviceName"));
            if (isRelabelled) {
                spentBytes +=
                        reader.services().apply(template.namespace()).stream()
                                .mapToLong(Document::weight)
                                .sum();
            }
            overridden = (isRelabelled ? reader : reader.withoutServices()).read(copy);
        } catch (DocumentException | IllegalArgumentException | ArithmeticException e) {
            return failure(rule, "the result is invalid: " + e.getMessage());
        }
        if (overridden.isPinnedToVolumes(policy) && !workload.hasPersistentData()) {
            return failure(rule, Overrides.UNPINNED_CLAIM);
        }
        MemberDemand demand =
                MemberDemand.ofCopy(overridden, workload)
                        .withSetsOrdinals(overrides.only(variant.rules()).setsOrdinals());
        if (demand.addedDependencies().size() > MAX_ADDED_DEPENDENCIES) {
            return failure(
                    rule, "it refers to more than " + MAX_ADDED_DEPENDENCIES + " further objects");
        }
        // A Job's copy keeps its own parallelism, which would then differ from its reservation.
        return isDivided && workload.ref().isBatch() && demand.replicas() != workload.replicas()
                ? failure(rule, "it cannot change the number of parallel pods under mode Divide")
                : _ -> demand;
    }

    private Function<ClusterName, MemberDemand> failure(String rule, String problem) {
        return member ->
                MemberDemand.failed(
                        workload.replicas(),
                        workload.request(),
                        new OverrideResult.Failed(rule, member, problem).message());
    }
}
