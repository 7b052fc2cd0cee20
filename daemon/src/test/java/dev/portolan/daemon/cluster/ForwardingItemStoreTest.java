package dev.portolan.daemon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.client.informers.impl.cache.CacheImpl;
import io.fabric8.kubernetes.client.informers.impl.cache.ProcessorStore;
import io.fabric8.kubernetes.client.informers.impl.cache.SharedProcessor;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Tests that each change reaches the DNS plugin's listener once and bypasses fabric8's event queue,
 * which has no bound. A change that went through the queue would be recorded as {@code queued}.
 */
class ForwardingItemStoreTest implements KubernetesSource.Listener {
    private final List<String> events = new ArrayList<>();

    @Test
    void deliversChangesWithoutTheInformersQueue() {
        var cache = new CacheImpl<GenericKubernetesResource>();
        cache.setItemStore(
                new ForwardingItemStore(
                        ResourceType.SERVICES, this, new KubernetesSerialization()));
        var informer =
                new ProcessorStore<>(
                        cache, new SharedProcessor<>(_ -> events.add("queued"), "test"));
        informer.syncList(Set.of());
        events.clear();

        informer.update(service("web", "1"));
        informer.update(service("web", "1"));
        informer.update(service("web", "2"));
        informer.update(service("db", "3"));
        informer.delete(service("web", "4"));

        assertThat(events).containsExactly("put web", "put web", "put db", "delete web");

        informer.syncList(Set.of());
        assertThat(events).as("after a relist without the object").contains("delete db");
    }

    @Test
    void twoWatchesOfOneTypeDeliverTheNewestVersionUntilBothDropIt() {
        var first =
                new ForwardingItemStore(ResourceType.SERVICES, this, new KubernetesSerialization());
        ForwardingItemStore lagging = first.sibling();

        first.put("shop/web", service("web", "10"));
        lagging.put("shop/web", service("web", "9"));
        lagging.remove("shop/web");
        assertThat(events).containsExactly("put web");

        first.remove("shop/web");
        assertThat(events).containsExactly("put web", "delete web");
    }

    private static GenericKubernetesResource service(String name, String version) {
        return new GenericKubernetesResourceBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .withResourceVersion(version)
                .endMetadata()
                .build();
    }

    @Override
    public void onUpsert(ResourceType type, Document object) {
        events.add("put " + object.name());
    }

    @Override
    public void onDelete(ResourceKey key) {
        events.add("delete " + key.name());
    }

    @Override
    public void onSynced() {
        events.add("synced");
    }
}
