package dev.portolan.api.garbage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.OrphanFinalizer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides what the garbage collector does with an object. Each step changes that object alone, so
 * an owner with many dependents is many small steps. Pure.
 *
 * @see <a href="https://kubernetes.io/docs/concepts/architecture/garbage-collection/">Garbage
 *     Collection</a>
 */
public final class GarbageRules {
    private GarbageRules() {}

    public static GarbageAction decide(StoredObject object, OwnerGraph graph) {
        Map<OwnerReference, OwnerState> owners = new LinkedHashMap<>();
        for (OwnerReference reference : OwnerReference.allOf(object.content())) {
            owners.put(reference, graph.stateOf(object, reference));
        }
        if (owners.containsValue(OwnerState.ORPHANING)) {
            return retainOwners(object, owner -> owners.get(owner) != OwnerState.ORPHANING);
        }
        if (object.content().has("metadata", "deletionTimestamp")) {
            return finishDeletion(object, graph);
        }
        boolean losesOwner =
                owners.containsValue(OwnerState.ABSENT)
                        || owners.containsValue(OwnerState.DELETING_DEPENDENTS);
        if (losesOwner) {
            Predicate<OwnerReference> remains =
                    owner ->
                            owners.get(owner) == OwnerState.PRESENT
                                    || owners.get(owner) == OwnerState.UNKNOWN;
            return owners.keySet().stream().anyMatch(remains)
                    ? retainOwners(object, remains)
                    : collect(object, owners, graph);
        }
        return owners.keySet().stream()
                .filter(owner -> owners.get(owner) == OwnerState.UNKNOWN)
                .findFirst()
                .<GarbageAction>map(GarbageAction.AwaitOwner::new)
                .orElseGet(GarbageAction.Keep::new);
    }

    private static GarbageAction finishDeletion(StoredObject owner, OwnerGraph graph) {
        OwnerState state = OwnerState.of(owner.content());
        if (state == OwnerState.ORPHANING
                && !OrphanFinalizer.isPending(owner)
                && !graph.hasDependent(owner, _ -> true)) {
            return new GarbageAction.RemoveFinalizer(OwnerState.ORPHAN_FINALIZER);
        }
        if (state == OwnerState.DELETING_DEPENDENTS
                && !graph.hasDependent(
                        owner,
                        dependent ->
                                dependent.reference().blockOwnerDeletion()
                                        && !dependent.key().equals(owner.key()))) {
            return new GarbageAction.RemoveFinalizer(OwnerState.FOREGROUND_FINALIZER);
        }
        return new GarbageAction.Keep();
    }

    private static GarbageAction collect(
            StoredObject object, Map<OwnerReference, OwnerState> owners, OwnerGraph graph) {
        boolean foreground =
                owners.containsValue(OwnerState.DELETING_DEPENDENTS)
                        && graph.hasDependent(object, _ -> true);
        if (foreground
                && owners.keySet().stream().anyMatch(OwnerReference::blockOwnerDeletion)
                && graph.hasDependent(
                        object, dependent -> dependent.state() == OwnerState.DELETING_DEPENDENTS)) {
            // This may be a cycle, in which every object would wait for the next one.
            ArrayNode references = object.content().at("metadata", "ownerReferences").deepCopy();
            references.forEach(
                    reference -> ((ObjectNode) reference).put("blockOwnerDeletion", false));
            return new GarbageAction.SetOwners(references);
        }
        return new GarbageAction.Delete(owners.keySet().iterator().next(), foreground);
    }

    private static GarbageAction retainOwners(
            StoredObject object, Predicate<OwnerReference> retained) {
        ArrayNode references = object.content().at("metadata", "ownerReferences").deepCopy();
        references.removeIf(entry -> !retained.test(OwnerReference.read(entry)));
        return new GarbageAction.SetOwners(references);
    }
}
