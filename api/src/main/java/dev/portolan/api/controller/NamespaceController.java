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
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Goes on with the deletion of a namespace, and keeps its conditions current. The request that
 * began it cannot: a controller may write to the namespace after the last sweep, or remove the last
 * finalizer without the API.
 */
final class NamespaceController implements Reconciler<ResourceKey> {
    /** The time in which changes join one attempt. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final ResourceStore store;
    private final ApiHttpHandler.Router api;

    /** Used only by {@link #observe}. */
    private final Set<Namespace> terminating = new HashSet<>();

    NamespaceController(ResourceStore store, ApiHttpHandler.Router api) {
        this.store = store;
        this.api = api;
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        Namespace namespace = key.namespace();
        if (key.type().equals(ResourceType.NAMESPACES)) {
            namespace = Namespace.of(key.name());
            if (event.type() != WatchEvent.Type.DELETED && isTerminating(event.object())) {
                terminating.add(namespace);
            } else {
                terminating.remove(namespace);
            }
        }
        if (terminating.contains(namespace)) {
            enqueue.accept(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()));
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Optional<StoredObject> namespace =
                store.getLocal(key).filter(NamespaceController::isTerminating);
        return namespace.isEmpty() || delete(namespace.get())
                ? ReconcileResult.DONE
                : ReconcileResult.RETRY;
    }

    /** Repeats the request, which sweeps the namespace again. Returns false if it was refused. */
    private boolean delete(StoredObject namespace) {
        ObjectNode options = ResponseJson.newObject();
        options.putObject("preconditions").put("uid", namespace.content().uid());
        var request =
                ApiRequest.json(
                        "DELETE",
                        "/api/v1/namespaces/" + namespace.key().name(),
                        options,
                        "namespace-controller",
                        UserIdentity.GARBAGE_COLLECTOR);
        return ((ApiResponse.Buffered) api.handle(request, Optional.empty())).code() < 300;
    }

    private static boolean isTerminating(StoredObject namespace) {
        return namespace.content().has("metadata", "deletionTimestamp");
    }
}
