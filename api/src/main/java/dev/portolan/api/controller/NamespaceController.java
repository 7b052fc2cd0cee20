package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finishes the deletion of a namespace once no finalizer holds it. The request that began it
 * cannot: a controller may write to the namespace after the last sweep, or remove the last
 * finalizer without the API.
 */
record NamespaceController(ResourceStore store, ApiHttpHandler.Router api)
        implements Reconciler<ResourceKey> {
    /** The time between two attempts, and before the first. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.NAMESPACES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (isTerminating(event.object())) {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Optional<StoredObject> namespace =
                store.get(key, ReadConsistency.LOCAL).filter(NamespaceController::isTerminating);
        if (namespace.isEmpty()) {
            return ReconcileResult.DONE;
        }
        return isHeld(namespace.get()) || delete(namespace.get())
                ? ReconcileResult.after(INTERVAL)
                : ReconcileResult.RETRY;
    }

    private boolean isHeld(StoredObject namespace) {
        Namespace name = Namespace.of(namespace.key().name());
        Stream<StoredObject> contents =
                store.types().stream()
                        .flatMap(type ->
                                store.list(type, name, ReadConsistency.LOCAL).items().stream())
                        .filter(object -> object.key().namespace().equals(name));
        return Stream.concat(Stream.of(namespace), contents)
                .anyMatch(object -> !object.content().at("metadata", "finalizers").isEmpty());
    }

    /** Repeats the request, which sweeps the namespace again. Returns false if it was refused. */
    private boolean delete(StoredObject namespace) {
        ObjectNode options = ResponseJson.newObject();
        options.putObject("preconditions").put("uid", namespace.content().uid());
        var request =
                new ApiRequest(
                        "DELETE",
                        "/api/v1/namespaces/" + namespace.key().name(),
                        Map.of(),
                        "",
                        "application/json",
                        "namespace-controller",
                        ResponseJson.toBytes(options),
                        UserIdentity.GARBAGE_COLLECTOR);
        return ((ApiResponse.Buffered) api.handle(request, Optional.empty())).code() < 300;
    }

    private static boolean isTerminating(StoredObject namespace) {
        return namespace.content().has("metadata", "deletionTimestamp");
    }
}
