package dev.portolan.discovery.service;

import dev.portolan.model.resource.Namespace;

import org.jspecify.annotations.Nullable;

/**
 * The name of a multi-cluster service. The same namespace and name identify the same service in
 * every member cluster (KEP-1645).
 */
public record ServiceName(Namespace namespace, String name) implements Comparable<ServiceName> {
    public static ServiceName of(String namespace, String name) {
        return new ServiceName(Namespace.of(namespace), name);
    }

    /**
     * Hand-written because every query calls it, and the JIT compiles it sooner than a record's
     * generated method.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceName service
                && service.name.equals(name)
                && service.namespace.equals(namespace);
    }

    @Override
    public int hashCode() {
        return namespace.hashCode() * 31 + name.hashCode();
    }

    @Override
    public int compareTo(ServiceName other) {
        int byNamespace = namespace.compareTo(other.namespace);
        return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
