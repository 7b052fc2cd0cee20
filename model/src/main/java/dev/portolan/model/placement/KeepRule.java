package dev.portolan.model.placement;

import dev.portolan.model.cluster.OnDelete;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.PropagationRule;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether {@code onDelete: Keep} applies to a copy. A template, its policy and its
 * Placement can be deleted in any order, so the {@link Removal} of each name carries the wish.
 * Pure.
 *
 * @param objects looks up the stored objects
 */
public record KeepRule(Function<ResourceKey, Optional<StoredObject>> objects) {
    /** Returns the setting of a template or policy. An unreadable policy may ask for Keep. */
    public static Optional<OnDelete> settingOf(StoredObject object) {
        if (!PlacementPolicy.isTypeOrFormer(object.key().type())) {
            return PropagationAnnotations.onDelete(object.content());
        }
        return ObjectFields.tryRead(object.content(), PropagationRule::read)
                .map(PropagationRule::onDelete)
                .or(() -> Optional.of(OnDelete.Keep))
                .filter(OnDelete.Keep::equals);
    }

    /** Returns the object for whose sake a Placement's copies of {@code key} are to be kept. */
    public Optional<ResourceKey> keeperOf(
            ResourceKey key, ResourceKey workload, Placement placement) {
        Optional<OnDelete> own = lastSetting(key);
        return own.or(() -> lastSetting(workload))
                .or(() -> placement.policyKey().flatMap(this::lastSetting))
                .filter(OnDelete.Keep::equals)
                .map(_ -> own.isPresent() ? key : workload);
    }

    private Optional<OnDelete> lastSetting(ResourceKey key) {
        return objects.apply(key)
                .map(KeepRule::settingOf)
                .orElseGet(() ->
                        Removal.find(TemplateRef.named(key), objects).flatMap(Removal::onDelete));
    }
}
