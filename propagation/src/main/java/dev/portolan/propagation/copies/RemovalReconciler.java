package dev.portolan.propagation.copies;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.KeepMark;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ImportNames;
import dev.portolan.propagation.imports.ImportPlanner;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberObserver;
import dev.portolan.propagation.observe.MemberView;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Maintains the {@link Removal} of one template. It drops a cause once its member has no copy, gets
 * the object again, or has left. It also records a cause in advance for each copy that no Placement
 * asks for, since no change of a Placement will end it: the configuration of a drill, or of an
 * older version in a staged rollout.
 */
public final class RemovalReconciler implements Reconciler<TemplateRef> {
    /** The assumed bound on the differences between the clocks of control nodes. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private final LeaderContext leader;
    private final BiFunction<ClusterName, ResourceKey, Optional<Document>> members;

    private final Map<TemplateRef, Sighting> sightings = new ConcurrentHashMap<>();

    /** The members whose watch had not shown a copy when it was withdrawn. It may have stalled. */
    private final SetMultimap<TemplateRef, ClusterName> unseen =
            Multimaps.synchronizedSetMultimap(HashMultimap.create());

    /** The time at which this leader first saw a version of a record. */
    private record Sighting(Revision revision, Instant at) {}

    /**
     * @param members reads an object in a member, or throws a {@link MemberException}
     */
    public RemovalReconciler(
            LeaderContext leader,
            BiFunction<ClusterName, ResourceKey, Optional<Document>> members) {
        this.leader = leader;
        this.members = members;
    }

    @Override
    public List<Subscription> subscribe(Consumer<TemplateRef> enqueue) {
        return List.of(leader.feed().subscribe(change -> onChanged(change, enqueue)));
    }

    private void onChanged(FederationChange change, Consumer<TemplateRef> enqueue) {
        for (ResourceKey key : change.desired()) {
            change.before()
                    .desired(key)
                    .ifPresent(old -> noteUnseenCopies(old, change.after(), enqueue));
        }
        for (ResourceKey key : change.objects()) {
            change.after().removal(key).map(Removal::template).ifPresent(enqueue);
        }
        change.desired().stream()
                .flatMap(key -> change.after().desired(key).stream())
                .filter(desired -> !desired.isWorkload())
                .forEach(desired -> enqueue.accept(TemplateRef.of(desired.key(), desired.uid())));
    }

    private void noteUnseenCopies(
            DesiredObject before, FederationSnapshot after, Consumer<TemplateRef> enqueue) {
        TemplateRef template = TemplateRef.of(before.key(), before.uid());
        for (ClusterName member :
                Sets.difference(before.shares().keySet(), targetsOf(template, after))) {
            Document copy = leader.views().view(member).managedObjects().get(before.key());
            if (!isCopyOf(Removal.of(template), Optional.ofNullable(copy))) {
                unseen.put(template, member);
                enqueue.accept(template);
            }
        }
    }

    private static Set<ClusterName> targetsOf(TemplateRef template, FederationSnapshot snapshot) {
        return snapshot.desired(template.key())
                .filter(desired -> desired.uid().equals(template.uid()))
                .map(desired -> desired.shares().keySet())
                .orElse(Set.of());
    }

    @Override
    public ReconcileResult reconcile(TemplateRef template) {
        return leader.withSnapshot(snapshot -> reconcile(template, snapshot));
    }

    private ReconcileResult reconcile(TemplateRef template, FederationSnapshot snapshot) {
        ResourceKey key = Removal.key(template);
        Optional<StoredObject> stored = snapshot.objects().find(key);
        Removal before = snapshot.removal(key).orElseGet(() -> Removal.of(template));
        Set<ClusterName> targets = targetsOf(template, snapshot);
        Set<ClusterName> temporary = withoutPlacement(template.key(), targets, snapshot);

        Removal pending =
                hasSettled(template, stored)
                        ? pendingPart(before, targets, temporary, snapshot)
                        : before;
        Removal after =
                pending.with(
                        Sets.difference(temporary, pending.members().keySet()),
                        RemovalCause.Reason.Temporary.of(template));
        if (after.saysNothing()) {
            sightings.remove(template);
            unseen.removeAll(template);
            return ReconcileResult.write(
                    stored.map(object -> Write.delete(key, object.revision())).stream().toList());
        }
        return ReconcileResult.write(
                        after.equals(before)
                                ? List.of()
                                : List.of(Write.createOrUpdate(key, after.toDocument(), stored)))
                .againAfter(leader.options().resyncInterval());
    }

    /** Returns the targets to which no Placement sends the object. */
    private static Set<ClusterName> withoutPlacement(
            ResourceKey key, Set<ClusterName> targets, FederationSnapshot snapshot) {
        List<PlacedWorkload> users = snapshot.usersOf(key);
        return Set.copyOf(
                Sets.filter(
                        targets,
                        member ->
                                KeepMark.appliesTo(key)
                                        && users.stream()
                                                .noneMatch(user -> user.sends(key, member))));
    }

    /** Returns false while a write that was sent before the record may still make a copy appear. */
    private boolean hasSettled(TemplateRef template, Optional<StoredObject> stored) {
        if (stored.isEmpty()) {
            return false;
        }
        Instant now = leader.clock().instant();
        Sighting first =
                sightings.merge(
                        template,
                        new Sighting(stored.get().revision(), now),
                        (known, seen) -> known.revision().equals(seen.revision()) ? known : seen);
        return !now.isBefore(first.at().plus(leader.options().resyncInterval()));
    }

    private Removal pendingPart(
            Removal removal,
            Set<ClusterName> targets,
            Set<ClusterName> temporary,
            FederationSnapshot snapshot) {
        TemplateRef template = removal.template();
        Predicate<ClusterName> mayHaveCopy =
                name ->
                        snapshot.members()
                                .find(name)
                                .filter(member -> mayHaveCopy(removal, member.cluster()))
                                .isPresent();
        // Only a template that goes by its name can come back.
        boolean isBack =
                snapshot.objects()
                        .find(template.key())
                        .map(TemplateRef::of)
                        .equals(Optional.of(template));
        ResourceKey key = template.key();
        boolean exists = snapshot.objects().containsKey(key);
        Predicate<Map.Entry<ClusterName, TemplateRef>> awaitsRelease =
                kept ->
                        KeepMark.appliesTo(key)
                                && (!exists
                                        || snapshot.controls()
                                                .isAbandoned()
                                                .test(kept.getValue().key()))
                                && mayHaveCopy.test(kept.getKey());
        Predicate<ClusterName> awaitsDeletion =
                member ->
                        targets.contains(member)
                                ? temporary.contains(member)
                                : mayHaveCopy.test(member);
        Set<ClusterName> all = snapshot.members().keySet();
        return removal.withDeletion(
                        removal.deletion()
                                .filter(_ -> !isBack && all.stream().anyMatch(mayHaveCopy)))
                .withMembers(Maps.filterKeys(removal.members(), awaitsDeletion::test))
                .withOnDelete(
                        removal.onDelete().filter(_ -> !exists && isInPlacement(key, snapshot)))
                .withKeptFor(Maps.filterEntries(removal.keptFor(), awaitsRelease::test))
                .withPodsIn(
                        Sets.filter(
                                removal.podsIn(),
                                member ->
                                        all.contains(member)
                                                && !snapshot.intents()
                                                        .membersOf(key)
                                                        .contains(member)
                                                && mayHavePods(member, key)));
    }

    private boolean mayHavePods(ClusterName member, ResourceKey workload) {
        MemberView view = leader.views().view(member);
        return !view.observed()
                || !view.isReady()
                || view.workloads().containsKey(workload)
                || view.truncatedNamespaces().contains(workload.namespace());
    }

    private static boolean isInPlacement(ResourceKey key, FederationSnapshot snapshot) {
        return PlacementPolicy.isTypeOrFormer(key.type())
                ? snapshot.placements().values().stream()
                        .anyMatch(user -> user.placement().policyKey().equals(Optional.of(key)))
                : !snapshot.usersOf(key).isEmpty();
    }

    private boolean mayHaveCopy(Removal removal, MemberCluster member) {
        ResourceKey key = removal.template().key();
        ResourceType type = key.type();
        MemberView view = leader.views().view(member.name());
        if (!view.observed() || !view.health().acceptsWrites()) {
            // A copy that goes by its name may be older than its template.
            return member.wasEverReady()
                    && (removal.template().uid().isEmpty()
                            || !isDownSince(member, removal.templateCreated()));
        }
        if (!KeepMark.appliesTo(key)) {
            return view.localObjects().containsKey(key);
        }
        if (type.equals(ResourceType.SERVICE_IMPORTS)) {
            return hasImport(view, new ServiceRef(key.namespace(), key.name()));
        }
        if (type.equals(ResourceType.VOLUME_DRILLS)
                || unseen.containsEntry(removal.template(), member.name())) {
            return readsCopy(removal, member.name());
        }
        if (view.facts().syncedTypes().contains(type)
                && !view.truncatedNamespaces().contains(key.namespace())) {
            return isCopyOf(removal, Optional.ofNullable(view.managedObjects().get(key)));
        }
        return (MemberObserver.alwaysWatches(type)
                        || member.status().appliedTypes().contains(type.toString()))
                && readsCopy(removal, member.name());
    }

    /** Keeps the records from piling up while a member is down, and templates come and go. */
    private static boolean isDownSince(MemberCluster member, Optional<Instant> time) {
        return time.isPresent()
                && member.condition(MemberCluster.READY)
                        .filter(ready ->
                                !ready.isTrue()
                                        && ready.lastTransitionTime()
                                                .plus(CLOCK_SKEW)
                                                .isBefore(time.get()))
                        .isPresent();
    }

    private static boolean hasImport(MemberView view, ServiceRef service) {
        Map<ResourceKey, Document> objects = view.managedObjects();
        return Stream.of(service.namespace(), Namespace.SYSTEM)
                .flatMap(namespace ->
                        ImportPlanner.TYPES.stream()
                                .flatMap(type ->
                                        ResourceRanges.ofType(objects.keySet(), type, namespace)
                                                .stream()))
                .map(objects::get)
                .map(ImportNames::importedBy)
                .anyMatch(Optional.of(service)::equals);
    }

    /**
     * Asks a member whose cache is incomplete. One that refuses to show a type gets no copy of it.
     */
    private boolean readsCopy(Removal removal, ClusterName member) {
        try {
            return isCopyOf(removal, members.apply(member, removal.template().key()));
        } catch (MemberException e) {
            return e.reason() != MemberException.Reason.REFUSED;
        }
    }

    private boolean isCopyOf(Removal removal, Optional<Document> object) {
        TemplateRef template = removal.template();
        return object.filter(copy ->
                        removal.keptFor().isEmpty()
                                ? ManagedMetadata.templateOf(template.key(), copy).equals(template)
                                : ManagedMetadata.isManagedBy(copy, leader.federation()))
                .isPresent();
    }
}
