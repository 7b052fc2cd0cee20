package dev.portolan.propagation.apply;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.model.cluster.OnDelete;
import dev.portolan.model.placement.KeepRule;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.PropagationRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * The propagation controls that one template or policy sets.
 *
 * @param selectors the selectors of a suspended policy; otherwise empty
 */
public record ControlSettings(
        boolean suspend,
        Optional<OnDelete> onDelete,
        DriftRule drift,
        boolean startsAfter,
        List<ResourceSelector> selectors) {
    private static final Logger LOG = LoggerFactory.getLogger(ControlSettings.class);

    static final ControlSettings NONE =
            new ControlSettings(false, Optional.empty(), DriftRule.CORRECT, false, List.of());

    /** The settings of each policy, by the identity of its stored version. */
    private static final LoadingCache<StoredObject, ControlSettings> POLICIES =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(ControlSettings::ofPolicy));

    public static ControlSettings of(StoredObject object) {
        if (PlacementPolicy.isTypeOrFormer(object.key().type())) {
            return POLICIES.getUnchecked(object);
        }
        Document content = object.content();
        return new ControlSettings(
                PropagationAnnotations.isSuspended(content),
                PropagationAnnotations.onDelete(content),
                DriftRule.CORRECT,
                content.has("metadata", "annotations", PropagationAnnotations.START_AFTER),
                List.of());
    }

    private static ControlSettings ofPolicy(StoredObject policy) {
        try {
            PropagationRule rule = PropagationRule.read(policy.content());
            return new ControlSettings(
                    rule.suspend(),
                    KeepRule.settingOf(policy),
                    rule.drift(),
                    false,
                    rule.suspend() ? ResourceSelector.readAll(policy.content()) : List.of());
        } catch (DocumentException e) {
            // The policy may ask for anything, so the choice that changes nothing applies.
            LOG.warn(
                    "event=object-unreadable object=\"{}\" reason=\"{}\"",
                    policy.key(),
                    e.getMessage());
            return new ControlSettings(
                    true, Optional.of(OnDelete.Keep), DriftRule.CORRECT, false, List.of());
        }
    }
}
