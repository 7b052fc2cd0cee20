package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.api.garbage.GarbageAction;
import dev.portolan.api.garbage.GarbageRules;
import dev.portolan.api.garbage.OwnerGraph;
import dev.portolan.api.garbage.OwnerReference;
import dev.portolan.api.garbage.OwnerState;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** The garbage collector of a simulated member, which carries out {@link GarbageRules}. */
final class SimulatedGarbageCollector implements SimulatedController {

    @Override
    public void reconcileAll(ControllerPass pass) {
        var graph = new SnapshotGraph(pass.snapshot());
        for (ResourceType type : pass.snapshot().types()) {
            for (StoredObject object : pass.snapshot().list(type)) {
                writeOf(object, GarbageRules.decide(object, graph), pass.now())
                        .ifPresent(pass::write);
            }
        }
    }

    private static Optional<Write> writeOf(StoredObject object, GarbageAction action, Instant now) {
        return switch (action) {
            case GarbageAction.Keep _, GarbageAction.AwaitOwner _ -> Optional.empty();
            case GarbageAction.SetOwners(ArrayNode references) ->
                    ControllerWrites.update(
                            object,
                            root ->
                                    root.withObject("/metadata")
                                            .set("ownerReferences", references));
            case GarbageAction.RemoveFinalizer(String finalizer) ->
                    ObjectFinalizers.remove(object, finalizer);
            case GarbageAction.Delete delete ->
                    delete.foreground()
                                    && !ObjectFinalizers.has(
                                            object, OwnerState.FOREGROUND_FINALIZER)
                            ? ControllerWrites.update(
                                    object,
                                    root ->
                                            ObjectFinalizers.add(
                                                    root, OwnerState.FOREGROUND_FINALIZER))
                            : ControllerWrites.delete(object, now);
        };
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
