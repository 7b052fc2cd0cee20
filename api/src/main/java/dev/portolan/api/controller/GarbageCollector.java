package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.garbage.GarbageAction;
import dev.portolan.api.garbage.GarbageRules;
import dev.portolan.api.garbage.OwnerGraph;
import dev.portolan.api.garbage.OwnerReference;
import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The garbage collector of the control cluster, which carries out {@link GarbageRules}. It writes
 * through the API with a resourceVersion precondition, so validation and the deletion of a
 * namespace's contents apply as for any client, and a stale decision changes nothing.
 *
 * <p>Placements are left to the scheduling loop, which deletes them and releases their capacity.
 */
final class GarbageCollector implements Reconciler<ResourceKey>, OwnerGraph {
    private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);

    private static final int MAX_REMEMBERED_OWNERS = 10_000;

    /** Types whose objects may live in a member, so that their absence here proves nothing. */
    private static final Set<ResourceType> MEMBER_TYPES =
            Set.of(ResourceType.PODS, ResourceType.NODES, ResourceType.ENDPOINT_SLICES);

    /**
     * Types whose objects are called {@code NAME.MEMBER} if they live in a member, even one that
     * has left.
     */
    private static final Set<ResourceType> SHARED_TYPES =
            Set.of(ResourceType.JOBS, ResourceType.REPLICA_SETS);

    private final ResourceStore store;
    private final ApiHttpHandler.Router api;
    private final Supplier<KindRegistry> kinds;
    private final EventSink events;
    private final OwnerIndex index = new OwnerIndex();

    /** The keys of owners whose deletion was observed, by UID. Their kind may be gone as well. */
    private final Map<String, ResourceKey> deletedOwners =
            CacheBuilder.newBuilder()
                    .maximumSize(MAX_REMEMBERED_OWNERS)
                    .<String, ResourceKey>build()
                    .asMap();

    private volatile Revision indexedRevision = Revision.ZERO;

    GarbageCollector(
            ResourceStore store,
            ApiHttpHandler.Router api,
            Supplier<KindRegistry> kinds,
            EventSink events) {
        this.store = store;
        this.api = api;
        this.kinds = kinds;
        this.events = events;
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (key.type().equals(ResourceType.PLACEMENTS) && event.type() != WatchEvent.Type.DELETED) {
            return;
        }
        Document object = event.object().content();
        boolean deleted = event.type() == WatchEvent.Type.DELETED;
        OwnerState state = deleted ? OwnerState.ABSENT : OwnerState.of(object);
        List<OwnerReference> owners = deleted ? List.of() : OwnerReference.allOf(object);
        List<OwnerReference> formerOwners = index.put(key, owners, state);
        indexedRevision = event.revision();
        if (state != OwnerState.PRESENT) {
            List<ResourceKey> dependents = index.dependentsOf(object.uid());
            if (deleted && !dependents.isEmpty()) {
                deletedOwners.put(object.uid(), key);
            }
            dependents.forEach(enqueue);
        }
        if (!deleted && (state != OwnerState.PRESENT || !owners.isEmpty())) {
            enqueue.accept(key);
        }
        if (!formerOwners.equals(owners)) {
            formerOwners.forEach(
                    owner -> owner.resolve(kinds.get(), key.namespace()).ifPresent(enqueue));
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        boolean done =
                store.getLocal(key)
                        .filter(object ->
                                !object.isDerived() && !key.type().equals(ResourceType.PLACEMENTS))
                        .filter(this::isIndexed)
                        .map(object -> perform(object, GarbageRules.decide(object, this)))
                        .orElse(true);
        return done ? ReconcileResult.DONE : ReconcileResult.RETRY;
    }

    @Override
    public OwnerState stateOf(StoredObject dependent, OwnerReference reference) {
        Namespace namespace = dependent.key().namespace();
        ResourceKey deleted = deletedOwners.get(reference.uid());
        if (deleted != null
                && (deleted.namespace().isNone() || deleted.namespace().equals(namespace))) {
            return OwnerState.ABSENT;
        }
        return reference
                .resolve(kinds.get(), namespace)
                .map(key ->
                        find(key, reference, ReadConsistency.LOCAL)
                                .or(() -> find(key, reference, ReadConsistency.LINEARIZABLE))
                                .orElse(
                                        mayLiveInMember(key)
                                                ? OwnerState.UNKNOWN
                                                : OwnerState.ABSENT))
                .orElse(OwnerState.UNKNOWN);
    }

    private static boolean mayLiveInMember(ResourceKey key) {
        return MEMBER_TYPES.contains(key.type())
                || (SHARED_TYPES.contains(key.type()) && key.name().contains("."));
    }

    /** Ignores references that do not resolve to the owner, such as those from other namespaces. */
    @Override
    public boolean hasDependent(StoredObject owner, Predicate<Dependent> condition) {
        KindRegistry served = kinds.get();
        return index.hasDependent(
                owner.content().uid(),
                condition.and(dependent ->
                        dependent
                                .reference()
                                .resolve(served, dependent.key().namespace())
                                .equals(Optional.of(owner.key()))));
    }

    private Optional<OwnerState> find(
            ResourceKey key, OwnerReference reference, ReadConsistency level) {
        return store.get(key, level)
                .filter(owner -> owner.content().uid().equals(reference.uid()))
                .map(owner ->
                        isIndexed(owner) ? OwnerState.of(owner.content()) : OwnerState.PRESENT);
    }

    /**
     * The index may lack the descendants of a newer object. That object's event queues it and its
     * dependents again.
     */
    private boolean isIndexed(StoredObject object) {
        return !object.revision().isAfter(indexedRevision);
    }

    private boolean perform(StoredObject object, GarbageAction action) {
        return switch (action) {
            case GarbageAction.Keep _ -> true;
            case GarbageAction.AwaitOwner(OwnerReference owner) -> {
                warn(
                        object,
                        "OwnerNotResolved",
                        "not garbage collected: the control cluster does not store the kind of the"
                                + " owner "
                                + owner
                                + ", it may live in a member, or a cluster-scoped object names a"
                                + " namespaced owner");
                yield false;
            }
            case GarbageAction.SetOwners(ArrayNode references) ->
                    patchMetadata(object, "ownerReferences", references);
            case GarbageAction.RemoveFinalizer(String finalizer) -> {
                ArrayNode finalizers = object.content().at("metadata", "finalizers").deepCopy();
                yield patchMetadata(
                        object,
                        "finalizers",
                        finalizers.removeIf(entry -> entry.asText().equals(finalizer)));
            }
            case GarbageAction.Delete delete -> delete(object, delete);
        };
    }

    private boolean patchMetadata(StoredObject object, String field, ArrayNode value) {
        ObjectNode patch = ResponseJson.newObject();
        patch.putObject("metadata")
                .put("resourceVersion", object.revision().toString())
                .set(field, value.isEmpty() ? patch.nullNode() : value);
        return send("PATCH", object, patch) != Result.FAILED;
    }

    private boolean delete(StoredObject object, GarbageAction.Delete delete) {
        ObjectNode options = ResponseJson.newObject();
        options.putObject("preconditions").put("resourceVersion", object.revision().toString());
        if (delete.foreground()) {
            options.put("propagationPolicy", "Foreground");
        } else if (!OwnerState.hasPolicyFinalizer(object.content())) {
            options.put("propagationPolicy", "Background");
        }
        boolean ownerNeverSeen =
                !deletedOwners.containsKey(delete.owner().uid())
                        && stateOf(object, delete.owner()) == OwnerState.ABSENT;
        Result result = send("DELETE", object, options);
        if (result == Result.DONE) {
            LOG.info(
                    "event=garbage-collected object=\"{}\" owner=\"{}\"",
                    object.key(),
                    delete.owner());
            if (ownerNeverSeen) {
                warn(
                        object,
                        "OwnerNotFound",
                        "deleted because its owner "
                                + delete.owner()
                                + " does not exist in this namespace; if you exported the manifest"
                                + " from another cluster, remove metadata.ownerReferences");
            }
        }
        return result != Result.FAILED;
    }

    private enum Result {
        DONE,
        /** The object has changed or is gone. A change queues it again. */
        OUTDATED,
        FAILED
    }

    private Result send(String method, StoredObject object, ObjectNode body) {
        // The stored version needs no conversion webhook, whose operator may be gone.
        KindRegistry served = kinds.get();
        Optional<ServedKind> kind =
                served.byType(object.key().type())
                        .map(preferred ->
                                served.byKind(object.content().apiVersion(), preferred.kind())
                                        .orElse(preferred));
        if (kind.isEmpty()) {
            warn(object, "GarbageCollectionFailed", "no version of its kind is served");
            return Result.FAILED;
        }
        String path = kind.get().pathOf(object.key());
        var request =
                ApiRequest.json(
                        method, path, body, "garbage-collector", UserIdentity.GARBAGE_COLLECTOR);
        var response = (ApiResponse.Buffered) api.handle(request, Optional.empty());
        if (response.code() < 300) {
            return Result.DONE;
        }
        if (store.getLocal(object.key())
                .filter(now -> now.revision().equals(object.revision()))
                .isEmpty()) {
            return Result.OUTDATED;
        }
        warn(object, "GarbageCollectionFailed", Document.parse(response.body()).text("message"));
        return Result.FAILED;
    }

    private void warn(StoredObject object, String reason, String message) {
        events.record(object, EventSink.Severity.Warning, reason, message);
    }
}
