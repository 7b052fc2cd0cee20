package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.WholeBudget;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.DisruptionBudget;

import java.util.List;
import java.util.Optional;

/**
 * The fields of a PodDisruptionBudget's copy that hold its member's part of the budget. While the
 * copy has the annotation {@link WholeBudget#ANNOTATION}, they are neither drift nor overwritten by
 * an apply. Pure.
 */
public final class BudgetShare {
    private static final String MIN_AVAILABLE = "minAvailable";
    private static final String MAX_UNAVAILABLE = "maxUnavailable";
    private static final String UNHEALTHY_POLICY = "unhealthyPodEvictionPolicy";
    private static final List<String> FIELDS =
            List.of(MIN_AVAILABLE, MAX_UNAVAILABLE, UNHEALTHY_POLICY);

    private BudgetShare() {}

    public static boolean isSetOn(Document copy) {
        return !WholeBudget.recordedOn(copy).isEmpty();
    }

    /**
     * Returns the manifest with which a copy is created. A relative budget that goes to several
     * members starts with an empty share, or each would allow the whole amount.
     */
    static Document atCreation(ResourceKey key, Document manifest, DesiredState desired) {
        if (!key.type().equals(ResourceType.DISRUPTION_BUDGETS)
                || desired.membersOf(key).size() < 2
                || Autoscaler.isPerMember(manifest)
                || !DisruptionBudget.read(manifest).isRelative()) {
            return manifest;
        }
        return manifest.edit(root -> {
            root.withObject("/metadata/annotations")
                    .put(WholeBudget.ANNOTATION, WholeBudget.describe(manifest));
            root.withObject("/spec").put(MAX_UNAVAILABLE, 0).remove(MIN_AVAILABLE);
        });
    }

    /**
     * Returns the merge patch that gives a copy a share; empty if it has that share.
     *
     * @param amount the copy's {@code maxUnavailable} if {@code isRelative}, or else its {@code
     *     minAvailable}
     * @param evictsUnhealthy true to let pods that are not ready go, whatever the template says
     */
    public static Optional<Document> assign(
            Document copy,
            Document template,
            boolean isRelative,
            int amount,
            boolean evictsUnhealthy) {
        Document patch =
                restore(template)
                        .edit(root -> {
                            root.withObject("/metadata/annotations")
                                    .put(WholeBudget.ANNOTATION, WholeBudget.describe(template));
                            ObjectNode spec =
                                    root.withObject("/spec")
                                            .putNull(MIN_AVAILABLE)
                                            .putNull(MAX_UNAVAILABLE);
                            spec.put(isRelative ? MAX_UNAVAILABLE : MIN_AVAILABLE, amount);
                            if (evictsUnhealthy) {
                                spec.put(UNHEALTHY_POLICY, "AlwaysAllow");
                            }
                        });
        boolean isCurrent =
                WholeBudget.recordedOn(copy).equals(WholeBudget.describe(template))
                        && FIELDS.stream()
                                .allMatch(field ->
                                        copy.at("spec", field)
                                                .asText("")
                                                .equals(patch.at("spec", field).asText("")));
        return isCurrent ? Optional.empty() : Optional.of(patch);
    }

    /** Returns the merge patch that gives a copy the whole budget of its manifest. */
    public static Document restore(Document manifest) {
        return Document.empty()
                .edit(root -> {
                    root.withObject("/metadata/annotations").putNull(WholeBudget.ANNOTATION);
                    FIELDS.forEach(field ->
                            root.withObject("/spec").set(field, manifest.at("spec").get(field)));
                });
    }

    /** Returns a manifest with the share of its live copy, if that has one. */
    static Document retain(Document manifest, Document live) {
        if (!isSetOn(live)) {
            return manifest;
        }
        return manifest.edit(root -> {
            // An apply that omitted the annotation would remove the one from the creation.
            root.withObject("/metadata/annotations")
                    .put(WholeBudget.ANNOTATION, WholeBudget.recordedOn(live));
            ObjectNode spec = root.withObject("/spec").remove(FIELDS);
            FIELDS.stream()
                    .filter(field -> live.has("spec", field))
                    .forEach(field -> spec.set(field, live.at("spec", field)));
        });
    }
}
