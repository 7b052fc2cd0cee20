package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.RemovalCause.Reason;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.JobOutcome;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records a {@link Removal} for each change that ends copies in members: the deletion of a
 * template, and a Placement that drops a member or a dependency. It is part of the state machine,
 * so no writer can forget the record, and no crash can separate it from its change. The record gets
 * the earlier revision, so a watch never shows the change without it. An instance serves one write.
 */
final class RemovalRecorder {
    private final List<WatchEvent> events;
    private FederationState state;

    private RemovalRecorder(FederationState state, List<WatchEvent> events) {
        this.state = state;
        this.events = events;
    }

    /**
     * Returns the state in which to make a write.
     *
     * @param after the new content; empty for a deletion
     * @param events receives the changes of records
     */
    static FederationState beforeWrite(
            FederationState state,
            StoredObject before,
            Optional<Document> after,
            List<WatchEvent> events) {
        if (!state.ledger().hasClusters()) {
            return state;
        }
        var recorder = new RemovalRecorder(state, events);
        if (before.key().type().equals(ResourceType.PLACEMENTS)) {
            read(before.content())
                    .ifPresent(placement -> {
                        if (after.isEmpty()) {
                            recorder.onPlacementDeleted(placement, before.created());
                        } else {
                            read(after.get())
                                    .ifPresent(
                                            next -> recorder.onPlacementChanged(placement, next));
                        }
                    });
        } else if (after.isEmpty()) {
            recorder.onDeleted(before);
        }
        return recorder.state;
    }

    /** An unreadable Placement decides nothing, and must not fail the state machine. */
    private static Optional<Placement> read(Document placement) {
        return ObjectFields.tryRead(placement, Placement::read)
                .filter(found ->
                        found.spec().workload() != null && !found.members().contains(null));
    }

    private void onDeleted(StoredObject object) {
        ResourceKey key = object.key();
        boolean endsImport =
                key.type().equals(ResourceType.SERVICE_EXPORTS)
                        || key.type().equals(ResourceType.SERVICE_IMPORTS);
        if (!endsImport && !PlaceableObjects.canBePlaced(key)) {
            return;
        }
        TemplateRef template =
                endsImport
                        ? TemplateRef.of(
                                new ResourceKey(
                                        ResourceType.SERVICE_IMPORTS, key.namespace(), key.name()),
                                "")
                        : TemplateRef.of(object);
        boolean withClaims =
                key.type().equals(ResourceType.STATEFUL_SETS)
                        && object.content()
                                .text("spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted")
                                .equals("Delete");
        Removal known = recordOf(template, object);
        put(
                new Removal(
                        template,
                        known.templateCreated(),
                        Optional.of(new Removal.Deletion(state.revision().next(), withClaims)),
                        known.members()));
    }

    private void onPlacementChanged(Placement before, Placement after) {
        if (before.members().equals(after.members())
                && before.spec().dependencies().equals(after.spec().dependencies())) {
            return;
        }
        Set<ClusterName> staying = Set.copyOf(after.members());
        List<ClusterName> left =
                before.members().stream().filter(member -> !staying.contains(member)).toList();
        Reason reason =
                after.status().preempted() > before.status().preempted()
                        ? Reason.Preempted
                        : after.spec().replicas() < before.spec().replicas()
                                ? Reason.Scaled
                                : Reason.Moved;
        recordDeparture(before, templateOf(before), left, reason);

        Map<ResourceKey, Placement.Dependency> needed = new HashMap<>();
        after.spec()
                .dependencies()
                .forEach(dependency -> needed.put(dependency.key(after.namespace()), dependency));
        for (Placement.Dependency dependency : before.spec().dependencies()) {
            ResourceKey key = dependency.key(before.namespace());
            Placement.Dependency next = needed.get(key);
            record(
                    state.get(key),
                    before.members().stream()
                            .filter(staying::contains)
                            .filter(member ->
                                    dependency.goesTo(member)
                                            && (next == null || !next.goesTo(member)))
                            .toList(),
                    Reason.Unused.of(before.workload()));
        }
    }

    /**
     * The deletion of a Placement is no cause in itself: its template must end, or be placed anew.
     */
    private void onPlacementDeleted(Placement placement, Revision created) {
        Optional<StoredObject> template = templateOf(placement);
        if (template.isEmpty() || ObjectFields.isTerminating(template.get().content())) {
            recordDeparture(placement, template, placement.members(), Reason.Deleted);
        } else if (JobOutcome.isFinished(template.get())) {
            recordDeparture(placement, template, placement.members(), Reason.Finished);
        } else if (!PlaceableObjects.isTemplate(template.get())) {
            recordDeparture(placement, template, placement.members(), Reason.Withdrawn);
        } else if (template.get().created().isAfter(created)
                && template.get().created().isAfter(placement.spec().basedOn())) {
            // The Placement was for an earlier template, and may have sent this one in its place.
            recordDeparture(placement, template, placement.members(), Reason.Deleted);
        } else {
            recordDeparture(placement, template, placement.members(), Reason.Rescheduled);
        }
    }

    /** The dependencies inherit the cause of the object that they served. */
    private void recordDeparture(
            Placement placement,
            Optional<StoredObject> template,
            List<ClusterName> members,
            Reason reason) {
        RemovalCause cause = reason.of(placement.workload());
        record(template, members, cause);
        for (Placement.Dependency dependency : placement.spec().dependencies()) {
            record(
                    state.get(dependency.key(placement.namespace())),
                    members.stream().filter(dependency::goesTo).toList(),
                    cause);
        }
    }

    /** A Placement names a kind, whose plural only the stored objects tell. */
    private Optional<StoredObject> templateOf(Placement placement) {
        Placement.Target target = placement.spec().workload();

        return state.types().stream()
                .filter(type -> type.group().equals(ResourceType.groupOf(target.apiVersion())))
                .flatMap(type ->
                        state
                                .get(new ResourceKey(type, placement.namespace(), target.name()))
                                .stream())
                .filter(object -> object.content().kind().equals(target.kind()))
                .findFirst();
    }

    /** A template that is gone has its own record, which covers all members. */
    private void record(
            Optional<StoredObject> template, List<ClusterName> members, RemovalCause cause) {
        if (template.isPresent() && !members.isEmpty()) {
            put(recordOf(TemplateRef.of(template.get()), template.get()).with(members, cause));
        }
    }

    private Removal recordOf(TemplateRef template, StoredObject object) {
        return Removal.find(template, state::get)
                .orElseGet(() ->
                        new Removal(
                                template,
                                ObjectFields.tryRead(object.content(), Document::createdAt)
                                        .flatMap(time -> time),
                                Optional.empty(),
                                Map.of()));
    }

    /** An unchanged record gets a new revision too, so that its pending collection conflicts. */
    private void put(Removal removal) {
        ResourceKey key = Removal.key(removal.template());
        FederationState.Change change = state.put(key, state.get(key), removal.toDocument().pack());
        state = change.next();
        events.add(change.event());
    }
}
