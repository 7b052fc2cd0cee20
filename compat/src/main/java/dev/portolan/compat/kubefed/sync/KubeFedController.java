package dev.portolan.compat.kubefed.sync;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Queues KubeFed's objects for the {@link KubeFedReconciler}: when they change, and when an object
 * changes that their last reconciliation has read.
 */
public final class KubeFedController implements Reconciler<ResourceKey> {
    /** The time after a write in which a Placement may still describe the earlier state. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    private static final Set<ResourceType> TYPES_WITH_READ_STATUS =
            Set.of(
                    ResourceType.PLACEMENTS,
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS);

    private final KubeFedReconciler reconciler;
    private final InstantSource clock;
    private final Map<ResourceKey, Instant> settledAt = new ConcurrentHashMap<>();

    // Both maps are guarded by this.
    private final SetMultimap<ResourceKey, ResourceKey> readersByInput = HashMultimap.create();
    private final SetMultimap<ResourceKey, ResourceKey> inputsByReader = HashMultimap.create();

    private KubeFedController(KubeFedReconciler reconciler, InstantSource clock) {
        this.reconciler = reconciler;
        this.clock = clock;
    }

    /**
     * Returns the leader's controller.
     *
     * @param api the API over the same store
     * @param kinds supplies the kinds that the API serves at the moment
     */
    public static Controller<ResourceKey> of(
            ResourceStore store,
            ApiHttpHandler.Router api,
            Supplier<KindRegistry> kinds,
            EventSink events,
            InstantSource clock) {
        ObjectClient.Transport transport = (_, _, request) -> api.handle(request, Optional.empty());
        return Controller.of(
                "kubefed",
                Controller.Concurrency.PER_NAMESPACE,
                _ ->
                        new KubeFedController(
                                new KubeFedReconciler(store, kinds, transport, events, clock),
                                clock));
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (KubeFedReconciler.handles(key.type())) {
            enqueue.accept(key);
        }
        List<ResourceKey> readers = readersOf(key);
        if (!readers.isEmpty()
                && (TYPES_WITH_READ_STATUS.contains(key.type())
                        || event.changes(object -> object.at("metadata")))) {
            readers.forEach(enqueue);
        }
        // A member's status changes with its free capacity, which concerns no federated object.
        if (!key.type().equals(ResourceType.MEMBER_CLUSTERS)
                || event.changes(
                        member -> List.of(member.labels(), MemberCluster.read(member).isReady()))) {
            readersOf(ResourceKey.of(key.type(), "")).forEach(enqueue);
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        forgetInputs(key);
        settledAt.computeIfPresent(key, (_, time) -> time.isAfter(clock.instant()) ? time : null);
        KubeFedReconciler.Outcome outcome =
                reconciler.reconcile(
                        key, !settledAt.containsKey(key), input -> addInput(key, input));
        if (outcome == KubeFedReconciler.Outcome.WRITTEN) {
            settledAt.put(key, clock.instant().plus(SETTLE_TIME));
        }
        ReconcileResult result =
                outcome == KubeFedReconciler.Outcome.FAILED
                        ? ReconcileResult.RETRY
                        : ReconcileResult.DONE;
        return Optional.ofNullable(settledAt.get(key))
                .map(time -> result.againAfter(Duration.between(clock.instant(), time)))
                .orElse(result);
    }

    private synchronized List<ResourceKey> readersOf(ResourceKey input) {
        return List.copyOf(readersByInput.get(input));
    }

    private synchronized void addInput(ResourceKey reader, ResourceKey input) {
        readersByInput.put(input, reader);
        inputsByReader.put(reader, input);
    }

    private synchronized void forgetInputs(ResourceKey reader) {
        inputsByReader.removeAll(reader).forEach(input -> readersByInput.remove(input, reader));
    }
}
