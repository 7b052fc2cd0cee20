package dev.portolan.model.workload;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/** A reference to a Kubernetes Service by namespace and name. */
public record ServiceRef(Namespace namespace, String name) implements Comparable<ServiceRef> {
    /** Returns the key of the service's object of a type, such as its ServiceExport. */
    public ResourceKey key(ResourceType type) {
        return new ResourceKey(type, namespace, name);
    }

    @Override
    public int compareTo(ServiceRef other) {
        int byNamespace = namespace.compareTo(other.namespace);
        return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
