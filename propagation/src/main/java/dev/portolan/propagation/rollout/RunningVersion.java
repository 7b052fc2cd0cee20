package dev.portolan.propagation.rollout;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.ContentPins;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredObjectFactory;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.pause.CopyTemplate;
import dev.portolan.propagation.staging.StagedWorkload;
import dev.portolan.propagation.staging.VersionContent;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the version that the members run when a workload first comes under a rollout rule. The
 * newest template may be an edit that followed the rule by a moment, so the search goes back
 * through the store's history until a member's copies match.
 */
final class RunningVersion {
    private static final int MAX_STEPS_BACK = 16;

    /** A version, and the dependencies that its Placement had. */
    record Found(VersionContent content, List<Placement.Dependency> dependencies) {}

    private final StagedWorkload workload;
    private final FederationSnapshot snapshot;
    private final ResourceStore store;
    private final CopyInspector inspector;
    private final List<MemberView> hosts;

    /** The highest revision among the objects that the last candidate was read from. */
    private Revision lastChange = Revision.ZERO;

    RunningVersion(
            StagedWorkload workload,
            FederationSnapshot snapshot,
            Map<ClusterName, MemberView> views,
            ResourceStore store,
            CopyInspector inspector) {
        this.workload = workload;
        this.snapshot = snapshot;
        this.store = store;
        this.inspector = inspector;
        ResourceKey key = workload.template().key();
        hosts =
                views.values().stream()
                        .filter(view -> view.managedObjects().containsKey(key))
                        .filter(view -> !view.showsUnaccountedCopy(key))
                        .filter(view -> snapshot.intents().mayHaveRunIn(key, view.member()))
                        .toList();
    }

    /** Returns true once this leader has read each of the workload's members, or failed to. */
    static boolean isKnowable(StagedWorkload workload, Map<ClusterName, MemberView> views) {
        return workload.placement().spec().clusters().stream()
                .map(share -> views.get(share.cluster()))
                .allMatch(view ->
                        view != null && (view.observed() || !view.health().ready().orElse(true)));
    }

    /** Returns the newest version that a member runs; the written one if no member has a copy. */
    Optional<Found> find() {
        if (hosts.isEmpty() || isRunning(workload.written())) {
            return Optional.of(
                    new Found(workload.written(), workload.placement().spec().dependencies()));
        }
        try {
            Revision revision = store.revision();
            for (int step = 0; step < MAX_STEPS_BACK; step++) {
                Optional<Found> candidate = asOf(revision);
                if (candidate.isEmpty() || isRunning(candidate.get().content())) {
                    return candidate;
                }
                revision = new Revision(lastChange.value() - 1);
            }
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.EXPIRED) {
                throw e;
            }
        }
        return Optional.empty();
    }

    private Optional<Found> asOf(Revision revision) {
        lastChange = Revision.ZERO;
        Function<ResourceKey, Optional<StoredObject>> objects = key -> read(key, revision);
        Optional<StoredObject> stored = objects.apply(workload.placement().key());
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        var placed = PlacedWorkload.of(Placement.read(stored.get().content()), List.of());
        List<Placement.Dependency> needed = placed.placement().spec().dependencies();
        var factory =
                new DesiredObjectFactory(
                        objects,
                        (type, namespace) -> overridePolicies(type, namespace, revision),
                        _ -> Optional.empty(),
                        _ -> Set.of());
        var built = PersistentMap.copyOf(factory.buildAll(List.of(placed)));
        return built.find(workload.template().key())
                .map(desired -> VersionContent.of(desired, needed, List.of(), built::find, objects))
                .map(content -> new Found(content, needed));
    }

    private Optional<StoredObject> read(ResourceKey key, Revision revision) {
        Optional<StoredObject> found =
                store.getLocal(key)
                        .filter(current -> !current.revision().isAfter(revision))
                        .or(() ->
                                store.listAt(key.type(), key.namespace(), revision).items().stream()
                                        .filter(object -> object.key().equals(key))
                                        .findFirst());
        found.ifPresent(this::noteChange);
        return found;
    }

    /** Lists no other type, because a quota is no part of a version. */
    private List<Document> overridePolicies(
            ResourceType type, Namespace namespace, Revision revision) {
        List<StoredObject> found =
                OverridePolicy.isType(type)
                        ? store.listAt(type, namespace, revision).items()
                        : List.of();
        found.forEach(this::noteChange);
        return found.stream().map(StoredObject::content).toList();
    }

    private void noteChange(StoredObject object) {
        if (object.revision().isAfter(lastChange)) {
            lastChange = object.revision();
        }
    }

    /** Returns true if there are copies, and all of them are as the workload is written. */
    boolean isWrittenEverywhere() {
        return !hosts.isEmpty() && hosts.stream().allMatch(view -> runs(workload.written(), view));
    }

    private boolean isRunning(VersionContent content) {
        return hosts.stream().anyMatch(view -> runs(content, view));
    }

    private boolean runs(VersionContent content, MemberView view) {
        return matches(workload.template().key(), content.workload(), view)
                && content.configuration().entrySet().stream()
                        .filter(entry -> view.managedObjects().containsKey(entry.getKey()))
                        .allMatch(entry -> matches(entry.getKey(), entry.getValue(), view));
    }

    private boolean matches(ResourceKey key, VersionContent.Part part, MemberView view) {
        FederationSnapshot.Member member = snapshot.members().get(view.member());
        DesiredObject desired =
                snapshot.desired(key)
                        .orElseGet(() ->
                                new DesiredObject(
                                        StoredObject.derived(key, part.revision(), part.content()),
                                        0,
                                        Map.of()));
        var pin = new ContentPins.Pin.Snapshot(part.revision(), part.content(), part.overrides());
        DesiredObject pinned = desired.withPins(ContentPins.everywhere(pin)).in(view.member());
        Document copy = Objects.requireNonNull(view.managedObjects().get(key));
        try {
            return member != null
                    && (CopyTemplate.isTakenOver(key, snapshot.intents())
                            ? inspector.isContained(pinned, member.cluster(), copy)
                            : inspector.isApplied(pinned, member.cluster(), view));
        } catch (OverrideFailure e) {
            return false; // No copy can have been made from this version.
        }
    }
}
