package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;

/** A reference to a Kubernetes Service by namespace and name. */
public record ServiceRef(Namespace namespace, String name) implements Comparable<ServiceRef> {
    /** Returns the services that an object names in {@value Workload#CALLS_ANNOTATION}. */
    public static List<ServiceRef> calledBy(Document object) {
        List<ServiceRef> calls = new ArrayList<>();
        for (String entry :
                object.annotations().getOrDefault(Workload.CALLS_ANNOTATION, "").split(",", -1)) {
            String name = entry.strip();
            int slash = name.indexOf('/');
            if (!name.isEmpty()) {
                calls.add(
                        slash < 0
                                ? new ServiceRef(object.namespace(), name)
                                : new ServiceRef(
                                        Namespace.of(name.substring(0, slash)),
                                        name.substring(slash + 1)));
            }
        }
        return calls;
    }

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
