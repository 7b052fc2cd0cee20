package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.override.MemberVariables;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Renders the manifests of one reconciliation. That takes two or three deep copies and a SHA-256,
 * so members that get the same manifest share it. Not thread-safe.
 */
public final class ManifestCache {
    private final FederationUid federation;
    private final Map<Inputs, Rendered> manifests = new HashMap<>();

    /** All that a manifest depends on, beside the object. */
    private record Inputs(
            ResourceKey key,
            Map<String, String> storageClasses,
            String gateImage,
            int replicas,
            List<String> overrideNames,
            Optional<MemberVariables> overrideVariables) {}

    /**
     * @param growthBytes the memory that overrides add, beyond doubling the template
     */
    record Rendered(DesiredObject source, Document body, long growthBytes) {}

    public ManifestCache(FederationUid federation) {
        this.federation = federation;
    }

    /**
     * Returns a member's manifest.
     *
     * @throws OverrideFailure if a rule fails
     */
    public Document render(DesiredObject desired, MemberCluster member, int replicas) {
        return renderAndMeasure(desired, member, replicas).body();
    }

    Rendered renderAndMeasure(DesiredObject desired, MemberCluster member, int replicas) {
        Overrides.Variant variant = desired.overrides().variantFor(member);
        var inputs =
                new Inputs(
                        desired.key(),
                        member.spec().storageClasses(),
                        desired.isProtected() ? member.spec().volumeGateImage() : "",
                        replicas,
                        variant.rules().stream().map(OverrideRule::name).toList(),
                        variant.member());
        Rendered cached = manifests.get(inputs);
        if (cached == null || !cached.source().equals(desired)) {
            DesiredObject overridden =
                    desired.withOverrides(new Overrides(variant.rules())).overriddenFor(member);
            Document body =
                    overridden.render(
                            new StorageClassMap(inputs.storageClasses()),
                            inputs.gateImage(),
                            replicas,
                            federation);
            long growth =
                    variant.rules().isEmpty()
                            ? 0
                            : overridden.template().content().treeBytes()
                                    - 2 * desired.template().content().treeBytes();
            cached = new Rendered(desired, body, growth);
            manifests.put(inputs, cached);
        }
        return cached;
    }
}
