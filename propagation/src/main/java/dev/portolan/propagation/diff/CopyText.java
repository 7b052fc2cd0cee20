package dev.portolan.propagation.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.RolloutHistory;

import java.util.List;
import java.util.Optional;

/** Prepares rendered copies for display. Pure. */
final class CopyText {
    private CopyText() {}

    /** Removes the bookkeeping that differs with every write. */
    static Document withoutStamps(Document copy) {
        return copy.edit(root -> {
            ObjectNode metadata = root.withObjectProperty("metadata");
            metadata.withObjectProperty("labels").remove(ManagedMetadata.FEDERATION);
            metadata.withObjectProperty("annotations")
                    .remove(
                            List.of(
                                    ManagedMetadata.REVISION,
                                    RolloutHistory.REVISION,
                                    ManagedMetadata.TEMPLATE_UID,
                                    ManagedMetadata.CONTENT_DIGEST,
                                    ManagedMetadata.SHARE));
            if (root.at("/spec/template/metadata") instanceof ObjectNode pod
                    && pod.get("annotations") instanceof ObjectNode annotations
                    && annotations.remove(ManagedMetadata.CONFIGURATION_VERSION) != null
                    && annotations.isEmpty()) {
                pod.remove("annotations");
            }
            metadata.removeIf(value -> value.isObject() && value.isEmpty());
        });
    }

    /** Masks the values of a Secret as kubectl does, so that only the changed keys show. */
    static FleetDiff.CopyChange masked(FleetDiff.CopyChange change) {
        return new FleetDiff.CopyChange(
                change.object(),
                change.members(),
                change.before().map(copy -> masked(copy, change.after(), "*** (before)")),
                change.after().map(copy -> masked(copy, change.before(), "*** (after)")));
    }

    private static Document masked(Document copy, Optional<Document> other, String changed) {
        if (!copy.kind().equals("Secret") || !copy.apiVersion().equals("v1")) {
            return copy;
        }
        return copy.edit(root ->
                copy.at("data")
                        .forEachEntry((key, value) -> {
                            JsonNode counterpart = other.orElse(copy).at("data", key);
                            boolean differs =
                                    !counterpart.isMissingNode() && !counterpart.equals(value);
                            root.withObjectProperty("data").put(key, differs ? changed : "***");
                        }));
    }
}
