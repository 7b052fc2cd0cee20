package dev.portolan.replication.view;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds out what overrides and admission would make of a workload in a member that does not have it
 * yet. Thread-safe.
 */
public record CopyPreview(ResourceStore store, CopyAdmission admission) {
    /**
     * Returns the workload as it would run in the member after a failover. May block on webhooks.
     */
    public OverrideResult copyOf(
            Document workload, Optional<Placement> placement, MemberCluster member) {
        return admitted(workload, overridesOf(workload, placement), member);
    }

    /**
     * Returns the reason why the member would not get the workload or its configuration. May block
     * on webhooks.
     */
    Optional<CopyDenial> denial(
            Document workload, Optional<Placement> placement, MemberCluster member) {
        if (copyOf(workload, placement, member) instanceof OverrideResult.Failed failed) {
            return Optional.of(new CopyDenial(failed.message(), true));
        }
        for (Document dependency : configurationOf(placement, member.name())) {
            if (admitted(
                            dependency,
                            overridesOf(dependency, placement, Overrides::forDependency),
                            member)
                    instanceof OverrideResult.Failed failed) {
                return Optional.of(
                        new CopyDenial(
                                dependency.kind()
                                        + " "
                                        + dependency.name()
                                        + ": "
                                        + failed.message(),
                                false));
            }
        }
        return Optional.empty();
    }

    /** Returns the rules that change a workload's copies, with their authors. */
    Overrides overridesOf(Document workload, Optional<Placement> placement) {
        return overridesOf(workload, placement, Overrides::forPlaced);
    }

    private Overrides overridesOf(
            Document object,
            Optional<Placement> placement,
            BiFunction<PlacementPolicy, Document, Overrides> selection) {
        Optional<Document> policy = placement.flatMap(Placement::policyKey).flatMap(this::get);
        // The scheduler reports an unreadable policy.
        Overrides ofPlacement =
                policy.flatMap(stored -> ObjectFields.tryRead(stored, Overrides::readPolicy))
                        .flatMap(Function.identity())
                        .map(found -> selection.apply(found, object))
                        .orElse(Overrides.NONE)
                        .writtenBy(policy.flatMap(PolicyAuthor::of));
        return OverridePolicies.in(object.namespace(), store).after(ofPlacement, object);
    }

    /** As in propagation, the rules of administrators alone are not admitted again. */
    private OverrideResult admitted(Document template, Overrides all, MemberCluster member) {
        OverrideResult result = all.apply(template, member);
        Overrides.Variant variant = all.variantFor(member);
        Overrides rules = all.only(variant.rules());
        if (result instanceof OverrideResult.Failed || rules.authors().isEmpty()) {
            return result;
        }
        return admission
                .denial(template, rules, member)
                .<OverrideResult>map(denial ->
                        new OverrideResult.Failed(
                                variant.lastPatchingRule(), member.name(), denial))
                .orElse(result);
    }

    private List<Document> configurationOf(Optional<Placement> placement, ClusterName member) {
        return placement.stream()
                .flatMap(placed ->
                        placed.configuration(dependency -> dependency.goesTo(member)).stream())
                .flatMap(key -> get(key).stream())
                .toList();
    }

    private Optional<Document> get(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL).map(StoredObject::content);
    }
}
