package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The garbage collector of a simulated member: deletes objects whose owners no longer exist.
 * Foreground deletion waits for the dependents; orphan deletion removes their owner references.
 */
final class SimulatedGarbageCollector implements SimulatedController {
    @Override
    public ControllerResult reconcileAll(ControllerSnapshot snapshot, Instant now) {
        var result = new ControllerResult.Builder();
        Set<String> uids = snapshot.uids();
        for (ResourceType type : snapshot.types()) {
            for (StoredObject object : snapshot.list(type)) {
                List<JsonNode> owners = OwnerLookup.of(object);
                boolean ownersGone =
                        !owners.isEmpty()
                                && owners.stream()
                                        .noneMatch(
                                                owner -> uids.contains(owner.path("uid").asText()));
                if (ownersGone) {
                    result.write(ControllerWrites.delete(object, now));
                } else if (ControllerWrites.isTerminating(object)) {
                    finalizeOwner(object, snapshot, now, result);
                }
            }
        }
        return result.build();
    }

    private static void finalizeOwner(
            StoredObject owner,
            ControllerSnapshot snapshot,
            Instant now,
            ControllerResult.Builder result) {
        List<StoredObject> dependents = snapshot.ownedBy(owner);
        if (ObjectFinalizers.has(owner, ObjectFinalizers.ORPHAN)) {
            dependents.forEach(dependent ->
                    result.write(
                            ControllerWrites.update(
                                    dependent,
                                    root ->
                                            removeOwnerReference(
                                                    root.withObject("/metadata")
                                                            .withArray("ownerReferences"),
                                                    owner))));
            if (dependents.isEmpty()) {
                result.write(ObjectFinalizers.remove(owner, ObjectFinalizers.ORPHAN));
            }
        } else if (ObjectFinalizers.has(owner, ObjectFinalizers.FOREGROUND)) {
            dependents.forEach(dependent -> result.write(ControllerWrites.delete(dependent, now)));
            if (dependents.isEmpty()) {
                result.write(ObjectFinalizers.remove(owner, ObjectFinalizers.FOREGROUND));
            }
        }
    }

    private static void removeOwnerReference(ArrayNode references, StoredObject owner) {
        for (int i = references.size() - 1; i >= 0; i--) {
            if (references.get(i).path("uid").asText().equals(owner.content().uid())) {
                references.remove(i);
            }
        }
    }
}
