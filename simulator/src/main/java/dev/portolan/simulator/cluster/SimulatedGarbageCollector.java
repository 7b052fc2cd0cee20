package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.api.garbage.GarbageAction;
import dev.portolan.api.garbage.GarbageRules;
import dev.portolan.api.garbage.OwnerGraph;
import dev.portolan.api.garbage.OwnerReference;
import dev.portolan.api.garbage.OwnerState;
import dev.portolan.model.resource.StoredObject;

import java.util.function.Predicate;

/** The garbage collector of a simulated member, which carries out {@link GarbageRules}. */
final class SimulatedGarbageCollector implements SimulatedController {

    @Override
    public void reconcileAll(ControllerPass pass) {
        var graph = new SnapshotGraph(pass.snapshot());
        for (StoredObject object : pass.snapshot().all()) {
            apply(GarbageRules.decide(object, graph), object, pass);
        }
    }

    private static void apply(GarbageAction action, StoredObject object, ControllerPass pass) {
        switch (action) {
            case GarbageAction.Keep _, GarbageAction.AwaitOwner _ -> {}
            case GarbageAction.SetOwners(ArrayNode owners) ->
                    pass.update(
                            object,
                            root -> root.withObject("/metadata").set("ownerReferences", owners));
            case GarbageAction.RemoveFinalizer(String finalizer) ->
                    ObjectFinalizers.remove(object, finalizer, pass);
            case GarbageAction.Delete delete -> {
                String finalizer = OwnerState.FOREGROUND_FINALIZER;
                if (delete.foreground() && !ObjectFinalizers.has(object, finalizer)) {
                    pass.update(object, root -> ObjectFinalizers.add(root, finalizer));
                } else {
                    pass.delete(object);
                }
            }
        }
    }

    private record SnapshotGraph(ControllerSnapshot snapshot) implements OwnerGraph {
        @Override
        public OwnerState stateOf(StoredObject dependent, OwnerReference reference) {
            StoredObject owner = snapshot.byUid().get(reference.uid());
            return owner == null ? OwnerState.ABSENT : OwnerState.of(owner.content());
        }

        @Override
        public boolean hasDependent(StoredObject owner, Predicate<Dependent> condition) {
            return snapshot.ownedBy(owner).stream()
                    .flatMap(object ->
                            OwnerReference.allOf(object.content()).stream()
                                    .filter(reference ->
                                            reference.uid().equals(owner.content().uid()))
                                    .map(reference ->
                                            new Dependent(
                                                    object.key(),
                                                    reference,
                                                    OwnerState.of(object.content()))))
                    .anyMatch(condition);
        }
    }
}
