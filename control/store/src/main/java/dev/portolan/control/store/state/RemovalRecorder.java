package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.RemovalCause.Reason;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.KeepRule;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Records a {@link Removal} for each change that ends copies in members: the deletion of a
 * template, the end of a drill, and a Placement that drops a member or a dependency. It is part of
 * the state machine, so no writer can forget the record, and no crash can separate it from its
 * change. The record gets the earlier revision, so a watch never shows the change without it. An
 * instance serves one write.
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
        ResourceType type = before.key().type();
        if (type.equals(ResourceType.PLACEMENTS)) {
            read(before.content())
                    .ifPresent(placement -> recorder.onPlacement(before, placement, after));
        } else if (type.equals(ResourceType.RECOVERY_OPERATIONS)) {
            recorder.onOperation(before, after);
        } else if (after.isEmpty()) {
            recorder.onDeleted(before);
        } else if (isReservation(after.get()) && !isReservation(before.content())) {
            recorder.placementOf(before)
                    .ifPresent(placement ->
                            recorder.record(
                                    Optional.of(before),
                                    placement.members(),
                                    Reason.Withdrawn.of(before)));
        }
        if (PlacementPolicy.isType(type)
                && after.filter(next -> hasSameSelectors(before.content(), next)).isEmpty()) {
            recorder.copyPolicy(before);
        }
        return recorder.state;
    }

    private static boolean hasSameSelectors(Document before, Document after) {
        return before.at("spec", "resourceSelectors").equals(after.at("spec", "resourceSelectors"));
    }

    /** Stores a {@link FormerPolicy}, unless that would delay the deletion of its namespace. */
    private void copyPolicy(StoredObject policy) {
        Namespace namespace = policy.key().namespace();
        if (state.get(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                .filter(found -> ObjectFields.isTerminating(found.content()))
                .isEmpty()) {
            Document copy = FormerPolicy.of(policy.content());
            put(new ResourceKey(FormerPolicy.TYPE, namespace, copy.name()), copy);
        }
    }

    /** An unreadable Placement decides nothing, and must not fail the state machine. */
    private static Optional<Placement> read(Document placement) {
        return ObjectFields.tryRead(placement, document -> Placement.read(document).policyKey())
                .map(_ -> Placement.read(placement));
    }

    private void onOperation(StoredObject before, Optional<Document> after) {
        Optional<RecoveryOperation> drill = runningDrill(before.content());
        if (drill.isPresent() && after.flatMap(RemovalRecorder::runningDrill).isEmpty()) {
            put(
                    Removal.of(TemplateRef.named(VolumeDrill.keyOf(drill.get())))
                            .with(
                                    drill.get().drillMember().stream().toList(),
                                    Reason.DrillEnded.of(before)));
        }
    }

    private static Optional<RecoveryOperation> runningDrill(Document operation) {
        return ObjectFields.tryRead(operation, RecoveryOperation::read)
                .filter(found ->
                        found.drillMember().isPresent() && found.status().startTime().isPresent());
    }

    private void onDeleted(StoredObject object) {
        ResourceKey key = object.key();
        if (key.type().equals(ResourceType.SERVICE_EXPORTS)
                || key.type().equals(ResourceType.SERVICE_IMPORTS)) {
            var imported =
                    new ResourceKey(ResourceType.SERVICE_IMPORTS, key.namespace(), key.name());
            recordDeletion(TemplateRef.named(imported), object);
            return;
        }
        updateByName(key, known -> known.withOnDelete(KeepRule.settingOf(object)));
        if (PlaceableObjects.canBePlaced(key)) {
            Optional<Placement> placement = placementOf(object);
            placement.ifPresent(found -> recordKeeping(found, key, found.objects(key)));
            if (placement.filter(found -> hasNoCopies(object, found)).isEmpty()) {
                recordDeletion(TemplateRef.of(object), object);
                placement.ifPresent(found -> recordPods(object, found));
            }
        }
    }

    /**
     * The Placement's memory of its members ends with it, but their pods may take longer to stop.
     */
    private void recordPods(StoredObject workload, Placement placement) {
        if (placement.spec().request().pods() == 0 || hasNoCopies(workload, placement)) {
            return;
        }
        updateByName(
                workload.key(),
                known -> {
                    Set<ClusterName> members = new HashSet<>(known.podsIn());
                    members.addAll(placement.members());
                    placement.status().decidedClusters().forEach(members::add);
                    return known.withPodsIn(members);
                });
    }

    private Optional<Placement> placementOf(StoredObject template) {
        return state.get(Placement.key(WorkloadRef.of(template)))
                .flatMap(placement -> read(placement.content()));
    }

    private static boolean isReservation(Document template) {
        return ReservationAnnotation.expiry(template).isPresent();
    }

    /**
     * The end of a reservation is no cause: a state that a restore has lost may have started it.
     */
    private boolean hasNoCopies(StoredObject template, Placement placement) {
        return isReservation(template.content())
                && placement.spec().request().pods() > 0
                && state.get(Removal.key(TemplateRef.of(template))).isEmpty();
    }

    private void recordDeletion(TemplateRef template, StoredObject object) {
        boolean withClaims =
                object.key().type().equals(ResourceType.STATEFUL_SETS)
                        && object.content()
                                .text("spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted")
                                .equals("Delete");
        var deletion = new Removal.Deletion(state.revision().next(), withClaims);
        put(recordOf(template, object).withDeletion(Optional.of(deletion)));
    }

    private void onPlacement(StoredObject stored, Placement before, Optional<Document> content) {
        Optional<Placement> after = content.flatMap(RemovalRecorder::read);
        // A policy that is unchanged, as after an edit of the template, has no copy yet.
        after.filter(next -> !next.spec().policy().equals(before.spec().policy()))
                .flatMap(Placement::policyKey)
                .filter(copy -> state.get(copy).isEmpty())
                .map(FormerPolicy::originOf)
                .flatMap(state::get)
                .ifPresent(this::copyPolicy);
        if (content.isPresent() && after.filter(next -> sendsDifferently(before, next)).isEmpty()) {
            return;
        }
        Optional<StoredObject> template = templateOf(before);
        StoredObject source = template.orElse(stored);
        if (template.isPresent()) {
            Stream<ResourceKey> ending =
                    before.objects(source.key())
                            .filter(key -> after.isEmpty() || state.get(key).isEmpty());
            recordKeeping(before, source.key(), ending);
        }
        if (after.isPresent()) {
            onPlacementChanged(before, after.get(), template, source);
        } else {
            Reason reason =
                    template.map(found -> reasonForEnd(before, stored.created(), found))
                            .orElse(Reason.Deleted);
            recordDeparture(before, template, before.members(), reason.of(source));
            template.filter(found -> ObjectFields.isTerminating(found.content()))
                    .ifPresent(found -> recordPods(found, before));
        }
    }

    private static boolean sendsDifferently(Placement before, Placement after) {
        return !before.members().equals(after.members())
                || !before.spec().dependencies().equals(after.spec().dependencies());
    }

    /**
     * A decision that only follows the deletion of a MemberCluster is no cause if that is applied
     * again.
     *
     * @param decision the revision that the scheduler saw; zero for a preemption or a rebalance
     */
    private boolean wasMemberAt(ClusterName member, Revision decision) {
        return state.get(MemberCluster.key(member))
                .filter(stored ->
                        decision.equals(Revision.ZERO) || !stored.created().isAfter(decision))
                .isPresent();
    }

    private void onPlacementChanged(
            Placement before,
            Placement after,
            Optional<StoredObject> template,
            StoredObject source) {
        Set<ClusterName> staying = Set.copyOf(after.members());
        List<ClusterName> left =
                before.members().stream()
                        .filter(member -> !staying.contains(member))
                        .filter(member -> wasMemberAt(member, after.spec().basedOn()))
                        .toList();
        Reason reason =
                after.status().preempted() > before.status().preempted()
                        ? Reason.Preempted
                        : after.spec().replicas() < before.spec().replicas()
                                ? Reason.Scaled
                                : Reason.Moved;
        recordDeparture(before, template, left, reason.of(source));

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
                    Reason.Unused.of(source));
        }
    }

    /**
     * The deletion of a Placement is no cause in itself: its template must end, or be placed anew.
     */
    private static Reason reasonForEnd(
            Placement placement, Revision created, StoredObject template) {
        if (ObjectFields.isTerminating(template.content())) {
            return Reason.Deleted;
        }
        if (JobOutcome.isFinished(template)) {
            return Reason.Finished;
        }
        if (!PlaceableObjects.isTemplate(template)) {
            return Reason.Withdrawn;
        }
        // A Placement for an earlier template may have sent this one in its place.
        return template.created().isAfter(created)
                        && template.created().isAfter(placement.spec().basedOn())
                ? Reason.Deleted
                : Reason.Rescheduled;
    }

    /** Records which copies are to stay, since they may not have their marks yet. */
    private void recordKeeping(
            Placement placement, ResourceKey workload, Stream<ResourceKey> objects) {
        for (ResourceKey key : objects.toList()) {
            Optional<TemplateRef> keeper =
                    new KeepRule(state::get)
                            .keeperOf(key, workload, placement)
                            .map(TemplateRef::named);
            updateByName(
                    key,
                    known -> {
                        Map<ClusterName, TemplateRef> kept = new HashMap<>(known.keptFor());
                        for (ClusterName member : placement.members()) {
                            kept.remove(member, TemplateRef.named(workload));
                            keeper.ifPresent(found -> kept.put(member, found));
                        }
                        return known.withKeptFor(kept);
                    });
        }
    }

    /** The wishes of an earlier object of the same name do not count. */
    private void updateByName(ResourceKey key, UnaryOperator<Removal> change) {
        TemplateRef name = TemplateRef.named(key);
        Removal known = Removal.find(name, state::get).orElseGet(() -> Removal.of(name));
        Revision created = state.get(key).map(StoredObject::created).orElse(Revision.ZERO);
        boolean isEarlier =
                state.get(Removal.key(name))
                        .filter(stored -> created.isAfter(stored.revision()))
                        .isPresent();
        Removal next = change.apply(isEarlier ? known.withKeptFor(Map.of()) : known);
        if (!known.saysNothing() || !next.saysNothing()) {
            put(next);
        }
    }

    /** The dependencies inherit the cause of the object that they served. */
    private void recordDeparture(
            Placement placement,
            Optional<StoredObject> template,
            List<ClusterName> members,
            RemovalCause cause) {
        record(template.filter(found -> !hasNoCopies(found, placement)), members, cause);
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
        Optional<Instant> created =
                ObjectFields.tryRead(object.content(), Document::createdAt).flatMap(time -> time);
        return Removal.find(template, state::get)
                .orElseGet(() -> Removal.of(template).withTemplateCreated(created));
    }

    /** An unchanged record gets a new revision too, so that its pending collection conflicts. */
    private void put(Removal removal) {
        put(Removal.key(removal.template()), removal.toDocument().pack());
    }

    private void put(ResourceKey key, Document content) {
        FederationState.Change change = state.put(key, state.get(key), content);
        state = change.next();
        events.add(change.event());
    }
}
