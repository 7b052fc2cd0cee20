package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.UpdateLimits;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.util.Map;
import java.util.Optional;

/**
 * Plans the writes that an {@link OverrideFailure} must not block: a scale-down, and the start,
 * stop and gate of a protected workload. They are rendered from the member's copy, so the pods keep
 * the last overrides that worked. A revoked member is fenced and left in the same way. Pure.
 */
final class LastCopyRule {
    private LastCopyRule() {}

    static Optional<CopyPlan.Apply> plan(
            DesiredObject desired,
            int replicas,
            Document live,
            ApplyContext context,
            FederationUid federation) {
        boolean scalesDown =
                replicas < ManagedMetadata.share(live).orElse(0)
                        && !context.facts().autoscalers().containsKey(desired.key());
        if (!scalesDown && !desired.isProtected()) {
            return Optional.empty();
        }
        Document source =
                ManagedMetadata.withoutLostRevision(live, context.desiredState().control());
        var copy = new DesiredObject(asTemplate(source, desired), 0, Map.of()).withUid("");
        String gateImage = desired.isProtected() ? context.cluster().spec().volumeGateImage() : "";
        Document body =
                desired.custom()
                        .map(copy::withCustom)
                        .orElse(copy)
                        .render(new StorageClassMap(Map.of()), gateImage, replicas, federation);
        String limits = UpdateLimits.recordedOn(live);
        if (!limits.isEmpty()) {
            body =
                    body.edit(root ->
                            root.withObject("/metadata/annotations")
                                    .put(UpdateLimits.ANNOTATION, limits));
        }
        var apply =
                new CopyPlan.Apply(
                        desired.key(),
                        body,
                        "scaled or gated while its update waits",
                        Optional.of(live),
                        false);
        return Optional.of(apply)
                .filter(_ -> scalesDown || SuspensionRule.isFencing(apply, context));
    }

    /** The copy keeps its revision, so that it does not count as up to date. */
    private static StoredObject asTemplate(Document live, DesiredObject desired) {
        StoredObject template = desired.template();
        return new StoredObject(
                template.key(),
                template.created(),
                ManagedMetadata.revision(live).orElse(template.created()),
                live.edit(root -> {
                    root.put("apiVersion", template.content().apiVersion())
                            .put("kind", template.content().kind());
                    root.withObject("/metadata/annotations").remove(ManagedMetadata.TERM);
                }));
    }
}
