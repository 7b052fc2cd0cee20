package dev.portolan.members.informer;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;

/** A store for a fabric8 informer whose lookups return only an object's namespace and name. */
public abstract class NameOnlyItemStore implements ItemStore<GenericKubernetesResource> {

    protected final ResourceType type;

    protected NameOnlyItemStore(ResourceType type) {
        this.type = type;
    }

    @Override
    public String getKey(GenericKubernetesResource object) {
        String namespace = object.getMetadata().getNamespace();
        return (namespace == null ? "" : namespace) + "/" + object.getMetadata().getName();
    }

    @Override
    public boolean isFullState() {
        return false;
    }

    protected ResourceKey parseKey(String key) {
        int slash = key.indexOf('/');
        return new ResourceKey(
                        type, Namespace.of(key.substring(0, slash)), key.substring(slash + 1))
                .interned();
    }

    protected static GenericKubernetesResource nameOnlyObject(ResourceKey key) {
        return new GenericKubernetesResourceBuilder()
                .withNewMetadata()
                .withNamespace(key.namespace().name())
                .withName(key.name())
                .endMetadata()
                .build();
    }
}
