package dev.portolan.daemon.cluster;

import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.members.informer.NameOnlyItemStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * An informer's store that passes every change to a listener and keeps only resource versions.
 * Thread-safe.
 *
 * <p>The store hides changes from the informer, whose queue for event handlers has no bound. The
 * client reads on only after the listener returns, so a flood of changes meets backpressure.
 */
final class ForwardingItemStore extends NameOnlyItemStore {
    private static final Logger log = LoggerFactory.getLogger(ForwardingItemStore.class);

    private final KubernetesSource.Listener listener;
    private final KubernetesSerialization serialization;
    private final Map<String, String> versions = new ConcurrentHashMap<>();

    ForwardingItemStore(
            ResourceType type,
            KubernetesSource.Listener listener,
            KubernetesSerialization serialization) {
        super(type);
        this.listener = listener;
        this.serialization = serialization;
    }

    /** Returns the object as its own predecessor, so that the informer queues no event. */
    @Override
    public GenericKubernetesResource put(String key, GenericKubernetesResource object) {
        String version = String.valueOf(object.getMetadata().getResourceVersion());
        if (!version.equals(versions.put(key, version))) {
            object.getMetadata().setManagedFields(null); // large, and unused by DNS
            try {
                listener.onUpsert(type, Document.parse(serialization.asJson(object)));
            } catch (RuntimeException e) {
                // One unreadable object must not fail the list for all namespaces.
                log.warn("event=dns-kubernetes-object-ignored type={} key={}", type, key, e);
            }
        }
        return object;
    }

    /** Returns null, so that the informer queues no event. */
    @Override
    public @Nullable GenericKubernetesResource remove(String key) {
        if (versions.remove(key) != null) {
            listener.onDelete(parseKey(key));
        }
        return null;
    }

    @Override
    public @Nullable GenericKubernetesResource get(String key) {
        return versions.containsKey(key) ? nameOnlyObject(parseKey(key)) : null;
    }

    @Override
    public Stream<String> keySet() {
        return versions.keySet().stream();
    }

    @Override
    public Stream<GenericKubernetesResource> values() {
        return keySet().map(key -> nameOnlyObject(parseKey(key)));
    }

    @Override
    public int size() {
        return versions.size();
    }
}
