package dev.portolan.members.report;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Maintains {@code MemberCluster.status.adoptable}, from which adopted workloads get their first
 * placement. Pure.
 */
final class AdoptionStatus {
    private AdoptionStatus() {}

    /**
     * Returns the MemberCluster to write, or empty if nothing changes. The field travels in the
     * same write as the inventory, so that no decision sees one without the other.
     *
     * @param changed the object with the rest of its new status, if that has changed
     */
    static Optional<Document> next(Document stored, Optional<Document> changed, MemberView view) {
        Adoption before = Adoption.of(stored);
        Optional<Map<String, Integer>> workloads =
                view.observed()
                        ? Optional.of(view.facts().adoptable())
                                .filter(found -> before.allowed() || !found.isEmpty())
                        : before.workloads();
        if (changed.isEmpty() && workloads.equals(before.workloads())) {
            return Optional.empty();
        }
        return Optional.of(
                changed.orElse(stored)
                        .edit(root -> {
                            ObjectNode status = root.withObject("/status");
                            status.remove(Adoption.STATUS_FIELD);
                            workloads.ifPresent(found ->
                                    status.set(
                                            Adoption.STATUS_FIELD,
                                            Json.tree(new TreeMap<>(found))));
                        }));
    }
}
