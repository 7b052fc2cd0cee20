package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.override.MemberVariables;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Renders manifests. That takes two or three deep copies and a SHA-256, and one edit needs each
 * member's manifest for the apply, the check for drift and the status. So a template keeps its
 * latest manifests until the next garbage collection. Thread-safe.
 */
public final class ManifestCache {
    private static final int MAX_VARIANTS = 8;

    private final FederationUid federation;

    private record Variants(Map<Inputs, Rendered> manifests) {}

    /** All that a manifest depends on, beside the object. */
    private record Inputs(
            FederationUid federation,
            Map<String, String> storageClasses,
            String gateImage,
            int replicas,
            Optional<Long> firstOrdinal,
            List<Integer> overrideRules,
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

    /**
     * Returns true if a member's copy was made from an object, at whatever replica count.
     *
     * @throws OverrideFailure if a rule fails
     */
    public boolean isSourceOf(Document copy, DesiredObject desired, MemberCluster member) {
        Document wanted = render(desired, member, ManagedMetadata.share(copy).orElse(0));
        return ManagedMetadata.contentDigest(copy).equals(ManagedMetadata.contentDigest(wanted));
    }

    Rendered renderAndMeasure(DesiredObject desired, MemberCluster member, int replicas) {
        Overrides.Variant variant = desired.overrides().variantFor(member);
        var inputs =
                new Inputs(
                        federation,
                        member.spec().storageClasses(),
                        desired.isProtected() ? member.spec().volumeGateImage() : "",
                        replicas,
                        Optional.ofNullable(desired.ordinals().get(member.name())),
                        desired.overrides().positionsOf(variant),
                        variant.member());
        Map<Inputs, Rendered> manifests =
                desired.template()
                        .content()
                        .decodeCached(Variants.class, _ -> new Variants(new ConcurrentHashMap<>()))
                        .manifests();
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
            if (manifests.size() >= MAX_VARIANTS) {
                manifests.clear();
            }
            manifests.put(inputs, cached);
        }
        return cached;
    }
}
