package dev.portolan.replication.view;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;

import java.util.Optional;

/**
 * Finds out what overrides and admission would make of a workload in a member that does not have it
 * yet. Thread-safe.
 */
public record CopyPreview(ResourceStore store, MemberPort members, CopyAdmission admission) {
    /**
     * Returns an object as the member would get it in a failover. May block on webhooks. As in
     * propagation, the rules of administrators alone are not admitted again.
     */
    public OverrideResult copyOf(Document template, MemberCluster member) {
        Overrides all = overridesOf(template);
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
        if (copyOf(workload, member) instanceof OverrideResult.Failed failed
                && !hasCopy(member, key)) {
            return Optional.of(new CopyDenial(failed.message(), true));
        }
        return placement.flatMap(placed ->
                placed.configuration(dependency -> dependency.goesTo(member.name())).stream()
                        .flatMap(dependency -> configurationDenial(dependency, member).stream())
                        .findFirst());
    }

    private Optional<CopyDenial> configurationDenial(ResourceKey key, MemberCluster member) {
        Document template = store.localContent(key).orElse(null);
        if (template == null) {
            return Optional.empty();
        }

        if (copyOf(template, member) instanceof OverrideResult.Failed failed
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

    /** Returns the rules that change an object's copies, with their authors. */
    Overrides overridesOf(Document template) {
        return OverridePolicies.in(template.namespace(), store).rulesFor(template);
    }
}
