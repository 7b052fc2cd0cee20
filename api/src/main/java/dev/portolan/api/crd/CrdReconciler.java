package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.StoredCrd;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The writer of the status of CustomResourceDefinitions, and the finalizer of deleted ones.
 *
 * <p>Every write has a revision precondition, so all control nodes may reconcile at once, and any
 * of them finishes what another began. Thread-safe. Calls block.
 */
public final class CrdReconciler implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(CrdReconciler.class);

    /** The only key, because a definition's names depend on those of all others. */
    private static final ResourceKey ALL =
            ResourceKey.of(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, "");

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final KindCatalog catalog;
    private final ResourceStore store;
    private final InstanceDeleter instances;
    private final InstantSource clock;

    /** The deletion of the objects of a definition. */
    @FunctionalInterface
    public interface InstanceDeleter {
        /**
         * Deletes all objects of a type, or marks those that have finalizers.
         *
         * @param stillWanted asked after the objects are listed; false cancels the deletion
         * @return true if no object was left
         */
        boolean deleteAll(ResourceType type, BooleanSupplier stillWanted);
    }

    public CrdReconciler(
            KindCatalog catalog,
            ResourceStore store,
            InstanceDeleter instances,
            InstantSource clock) {
        this.catalog = catalog;
        this.store = store;
        this.instances = instances;
        this.clock = clock;
    }

    /** Returns the controller that every API server runs, as kube-apiserver does. */
    public Controller<ResourceKey> controller() {
        return Controller.of("definitions", Controller.Concurrency.PER_KEY, _ -> this);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ALL.type());
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(ALL);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey all) {
        boolean updated = updateStatuses();
        return finishDeletions() && updated
                ? ReconcileResult.DONE
                : ReconcileResult.after(RETRY_DELAY);
    }

    private List<StoredCrd> definitions() {
        return catalog.definitions(ReadConsistency.LOCAL);
    }

    /**
     * Accepts names and establishes definitions. The server also calls it after a client's write,
     * so that the kinds are served when the client gets its response.
     *
     * @return true if every status is up to date; false if a write must be retried
     */
    public boolean updateStatuses() {
        List<StoredCrd> definitions = definitions();
        CrdNames names = new CrdNames(catalog.fixed(), definitions);
        return forEach(definitions, definition -> updateStatus(definition, names));
    }

    /**
     * Deletes the objects of terminating definitions, and releases those that have none left.
     *
     * @return true if no definition is waiting for its objects
     */
    public boolean finishDeletions() {
        return forEach(
                definitions().stream().filter(CrdReconciler::awaitsCleanup).toList(),
                this::finishDeletion);
    }

    private static boolean forEach(List<StoredCrd> definitions, Predicate<StoredCrd> step) {
        boolean done = true;
        for (StoredCrd definition : definitions) {
            try {
                done &= step.test(definition);
            } catch (RuntimeException e) {
                LOG.warn(
                        "event=crd-reconcile-failed crd={} cause=\"{}\"",
                        definition.type(),
                        e.toString());
                if (e instanceof StoreException failure
                        && failure.reason() == StoreException.Reason.UNAVAILABLE) {
                    return false;
                }
                done = false;
            }
        }
        return done;
    }

    private boolean updateStatus(StoredCrd definition, CrdNames names) {
        ObjectNode status =
                CrdStatus.decide(
                        definition,
                        names.accept(definition),
                        definition.problem(),
                        catalog.fixed().owns(definition.type()),
                        clock.instant());
        return status.equals(definition.outline().at("status"))
                || write(definition, stored -> Write.status(stored, status));
    }

    private static boolean awaitsCleanup(StoredCrd definition) {
        return definition.isTerminating()
                && definition.outline().items("metadata", "finalizers").stream()
                        .anyMatch(CrdReconciler::isCleanupFinalizer);
    }

    private static boolean isCleanupFinalizer(JsonNode finalizer) {
        return finalizer.asText().equals(StoredCrd.CLEANUP_FINALIZER);
    }

    /**
     * Never deletes objects of the server's own types. The check after the listing keeps a node
     * with a stale copy from deleting the objects of a definition that has been created again.
     */
    private boolean finishDeletion(StoredCrd definition) {
        boolean isEmpty =
                catalog.fixed().owns(definition.type())
                        || instances.deleteAll(
                                definition.type(), () -> unchanged(definition).isPresent());
        if (!isEmpty || !write(definition, CrdReconciler::release)) {
            return false;
        }
        LOG.info("event=crd-finalized crd={}", definition.type());
        return true;
    }

    private static Write release(StoredObject stored) {
        Document released =
                stored.content()
                        .edit(root ->
                                root.withArray("/metadata/finalizers")
                                        .removeIf(CrdReconciler::isCleanupFinalizer));
        return released.items("metadata", "finalizers").isEmpty()
                ? Write.delete(stored.key(), stored.revision())
                : Write.replace(stored, released);
    }

    private boolean write(StoredCrd definition, Function<StoredObject, Write> change) {
        return unchanged(definition)
                .map(stored -> store.write(change.apply(stored)) instanceof WriteOutcome.Written)
                .orElse(false);
    }

    private Optional<StoredObject> unchanged(StoredCrd definition) {
        return store.getLocal(definition.key())
                .filter(stored -> stored.revision().equals(definition.revision()));
    }
}
