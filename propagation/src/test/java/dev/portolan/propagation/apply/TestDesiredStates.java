package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Builds a {@link DesiredState} without the index of a store. */
final class TestDesiredStates {
    private TestDesiredStates() {}

    static DesiredState of(
            Collection<DesiredObject> objects,
            Function<ResourceKey, Optional<StoredObject>> templates,
            NamespaceHolds holds) {
        DesiredState state = DesiredState.EMPTY.over(templates, holds);
        for (DesiredObject desired : objects) {
            state = state.updated(desired.key(), Optional.of(desired));
        }
        return state;
    }

    static DesiredState of(Collection<DesiredObject> objects) {
        return of(objects, _ -> Optional.empty(), NamespaceHolds.NONE);
    }

    static Map<ResourceKey, DesiredObject> build(
            DesiredObjectFactory builder, List<Placement> placements, Document... definitions) {
        return builder.buildAll(
                placements.stream()
                        .map(placement -> PlacedWorkload.of(placement, List.of(definitions)))
                        .toList());
    }

    /** Returns the context with a record that the template of a copy was deleted. */
    static ApplyContext afterDeletion(ResourceKey key, Document copy, ApplyContext context) {
        var removal =
                Removal.of(ManagedMetadata.templateOf(key, copy))
                        .withDeletion(Optional.of(new Removal.Deletion(Revision.ZERO, false)));
        var stored =
                StoredObject.derived(
                        Removal.key(removal.template()), Revision.ZERO, removal.toDocument());
        DesiredState state = context.desiredState();
        return context.withDesiredState(
                state.over(
                        found ->
                                found.equals(stored.key())
                                        ? Optional.of(stored)
                                        : state.templates().apply(found),
                        state.holds()));
    }
}
