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

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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

    /** The resource versions of one type are rising decimal numbers (KEP-5504). */
    private static final Comparator<String> OLDEST_FIRST =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private final KubernetesSource.Listener listener;
    private final KubernetesSerialization serialization;
    private final Map<String, String> versions = new ConcurrentHashMap<>();

    /**
     * The versions of all stores that feed this type to the listener. Also the lock for changes.
     */
    private final List<Map<String, String>> allVersions;

    ForwardingItemStore(
            ResourceType type,
            KubernetesSource.Listener listener,
            KubernetesSerialization serialization) {
        this(type, listener, serialization, new CopyOnWriteArrayList<>());
    }

    private ForwardingItemStore(
            ResourceType type,
            KubernetesSource.Listener listener,
            KubernetesSerialization serialization,
            List<Map<String, String>> allVersions) {
        super(type);
        this.allVersions = allVersions;
        allVersions.add(versions);
        this.listener = listener;
        this.serialization = serialization;
    }

    /**
     * Returns a store for a second watch of the same type. The listener has the newest version of
     * each object that either watch selects.
     */
    ForwardingItemStore sibling() {
        return new ForwardingItemStore(type, listener, serialization, allVersions);
    }

    /** Returns the object as its own predecessor, so that the informer queues no event. */
    @Override
    public GenericKubernetesResource put(String key, GenericKubernetesResource object) {
        String version = String.valueOf(object.getMetadata().getResourceVersion());
        synchronized (allVersions) {
            if (!version.equals(versions.put(key, version))
                    && heldVersions(key)
                            .noneMatch(held -> OLDEST_FIRST.compare(held, version) > 0)) {
                object.getMetadata().setManagedFields(null); // large, and unused by DNS
                try {
                    listener.onUpsert(type, Document.parse(serialization.asJson(object)));
                } catch (RuntimeException e) {
                    // One unreadable object must not fail the list for all namespaces.
                    log.warn("event=dns-kubernetes-object-ignored type={} key={}", type, key, e);
                }
            }
        }
        return object;
    }

    /** Returns null, so that the informer queues no event. */
    @Override
    public @Nullable GenericKubernetesResource remove(String key) {
        synchronized (allVersions) {
            if (versions.remove(key) != null && heldVersions(key).findAny().isEmpty()) {
                listener.onDelete(parseKey(key));
            }
        }
        return null;
    }

    private Stream<String> heldVersions(String key) {
        return allVersions.stream().flatMap(held -> Stream.ofNullable(held.get(key)));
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
