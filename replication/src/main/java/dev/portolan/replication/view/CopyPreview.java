package dev.portolan.replication.view;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds out what overrides and admission would make of a workload in a member that does not have it
 * yet. Thread-safe.
 */
public record CopyPreview(ResourceStore store, MemberPort members, CopyAdmission admission) {
    /**
     * Returns the workload as it would run in the member after a failover. May block on webhooks.
     */
    public OverrideResult copyOf(
            Document workload, Optional<Placement> placement, MemberCluster member) {
        return admitted(workload, overridesOf(workload, placement), member);
    }

    /**
     * Returns the reason why the member would lack the workload or its configuration. A copy that
     * it already has will do, because propagation keeps and starts that. May block on webhooks and
     * on the member.
     */
    Optional<CopyDenial> denial(
            ResourceKey key,
            Document workload,
            Optional<Placement> placement,
            MemberCluster member) {
        if (copyOf(workload, placement, member) instanceof OverrideResult.Failed failed
                && !hasCopy(member, key)) {
            return Optional.of(new CopyDenial(failed.message(), true));
        }
        return placement.flatMap(placed ->
                placed.configuration(dependency -> dependency.goesTo(member.name())).stream()
                        .flatMap(dependency ->
                                configurationDenial(dependency, placed, member).stream())
                        .findFirst());
    }

    private Optional<CopyDenial> configurationDenial(
            ResourceKey key, Placement placement, MemberCluster member) {
        Document template = store.localContent(key).orElse(null);
        if (template == null) {
            return Optional.empty();
        }
        Overrides rules = overridesOf(template, Optional.of(placement), Overrides::forDependency);
        if (admitted(template, rules, member) instanceof OverrideResult.Failed failed
                && !hasOtherRules(key, template, placement)
                && !hasCopy(member, key)) {
            return Optional.of(
                    new CopyDenial(
                            template.kind() + " " + key.name() + ": " + failed.message(), false));
        }
        return Optional.empty();
    }

    /**
     * A member that does not respond counts as having none, so that its silence lifts no denial.
     */
    private boolean hasCopy(MemberCluster member, ResourceKey key) {
        try {
            return members.get(member.name(), key).isPresent();
        } catch (MemberException e) {
            return false;
        }
    }

    /**
     * Returns true if a dependency is placed by itself, or also follows the workload of another
     * policy. Further rules may then mend its copy.
     */
    private boolean hasOtherRules(ResourceKey key, Document template, Placement placement) {
        return ObjectFields.readable(
                        store.localContents(ResourceType.PLACEMENTS, key.namespace()),
                        Placement::read)
                .anyMatch(other ->
                        places(other, template)
                                || (other.configuration().contains(key)
                                        && !other.policyKey().equals(placement.policyKey())));
    }

    private static boolean places(Placement placement, Document template) {
        Placement.Target target = placement.spec().workload();
        return target.kind().equals(template.kind()) && target.name().equals(template.name());
    }

    /** Returns the rules that change a workload's copies, with their authors. */
    Overrides overridesOf(Document workload, Optional<Placement> placement) {
        return overridesOf(workload, placement, Overrides::forPlaced);
    }

    private Overrides overridesOf(
            Document object,
            Optional<Placement> placement,
            BiFunction<PlacementPolicy, Document, Overrides> selection) {
        Optional<Document> policy =
                placement.flatMap(Placement::policyKey).flatMap(store::localContent);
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
}
