package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.kube.table.ResponseFormat;
import dev.portolan.members.connect.DocumentSerialization;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A fabric8 informer, and the calls that configure it, fed from the history of a member's store.
 */
final class VirtualInformer implements InvocationHandler {
    private final VirtualMember member;
    private final ResourceType type;
    private final long rank;
    private final ChangeCursor changes;
    private final Deque<StoredObject> unlisted;
    private final int halfOfList;
    private final Instant endOfList;
    private final CompletableFuture<Void> synced = new CompletableFuture<>();

    /** The value that a selected object has at each path. */
    private final Map<List<String>, String> selector = new HashMap<>();

    private ItemStore<GenericKubernetesResource> cache;
    private String version = "";
    private boolean stopped;

    /**
     * @param rank a random number that orders the informers, and chooses the slow ones
     */
    VirtualInformer(VirtualMember member, ResourceType type, long rank) {
        this.member = member;
        this.type = type;
        this.rank = rank;
        changes = new ChangeCursor(member.store::state);
        unlisted = new ArrayDeque<>(member.list(type));
        halfOfList = unlisted.size() / 2;
        endOfList =
                type.equals(ResourceType.PODS)
                        ? member.clock.instant().plus(member.podListTime)
                        : Instant.MIN;
    }

    @Override
    @SuppressWarnings("unchecked") // The signatures of fabric8 fix the types.
    public Object invoke(Object self, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "runnableInformer" -> VirtualClients.proxy(SharedIndexInformer.class, this);
            case "start" -> synced;
            case "hasSynced" -> synced.isDone();
            case "lastSyncResourceVersion" -> version;
            default -> {
                switch (method.getName()) {
                    case "inNamespace" ->
                            selector.put(List.of("metadata", "namespace"), (String) arguments[0]);
                    case "withLabels" ->
                            ((Map<String, String>) arguments[0])
                                    .forEach((label, value) ->
                                            selector.put(
                                                    List.of("metadata", "labels", label), value));
                    case "withFields" ->
                            ((Map<String, String>) arguments[0])
                                    .forEach((field, value) ->
                                            selector.put(List.of(field.split("\\.", -1)), value));
                    case "itemStore" -> cache = (ItemStore<GenericKubernetesResource>) arguments[0];
                    case "stop" -> stopped = true;
                    case "inAnyNamespace",
                            "withLimit",
                            "removeNamespaceIndex",
                            "exceptionHandler" -> {}
                    default -> throw VirtualClients.unsupported(method);
                }
                yield self;
            }
        };
    }

    long rank() {
        return rank;
    }

    boolean isStopped() {
        return stopped;
    }

    void step() {
        if (stopped || (synced.isDone() && !changes.hasNext()) || !member.reachesControl()) {
            return;
        }
        boolean isSlow =
                (rank % 2 == 0 && member.has(VirtualMember.Fault.SLOW_LISTS))
                        || (selector.isEmpty() && member.clock.instant().isBefore(endOfList));
        while (unlisted.size() > (isSlow ? halfOfList : 0)) {
            deliver(unlisted.remove(), true);
        }
        if (isSlow) {
            return;
        }
        synced.complete(null);
        for (WatchEvent event : changes.next()) {
            if (event.object().key().type().equals(type)) {
                version = event.revision().toString();
                deliver(event.object(), event.type() != WatchEvent.Type.DELETED);
            }
        }
    }

    private void deliver(StoredObject object, boolean exists) {
        String key = object.key().namespace().name() + "/" + object.key().name();
        if (exists
                && selector.entrySet().stream()
                        .allMatch(term ->
                                object.content()
                                        .text(term.getKey().toArray(String[]::new))
                                        .equals(term.getValue()))) {
            cache.put(key, DocumentSerialization.resourceOf(served(object)));
        } else {
            cache.remove(key);
        }
    }

    private ObjectNode served(StoredObject object) {
        return new ObjectRenderer(
                        member.kinds.byType(type).orElseThrow(),
                        ResponseFormat.OBJECT,
                        ObjectRenderer.IncludeObject.NONE,
                        Instant.EPOCH)
                .render(object)
                .deepCopy();
    }
}
