package dev.portolan.model.resource;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The name of a Kubernetes namespace, or {@link #NONE} for cluster-scoped objects. */
public record Namespace(@JsonValue String name) implements Comparable<Namespace> {
    /** The namespace of cluster-scoped objects. */
    public static final Namespace NONE = new Namespace("");

    /** Portolan's own namespace, which is never propagated to member clusters. */
    public static final Namespace SYSTEM = new Namespace("portolan-system");

    /** The namespace of KubeFedClusters and their Secrets. */
    public static final Namespace KUBEFED = new Namespace("kube-federation-system");

    /** The namespaces whose Secrets are the members' credentials. */
    public static final List<Namespace> WITH_CREDENTIALS = List.of(SYSTEM, KUBEFED);

    @JsonCreator
    public static Namespace of(String name) {
        return name.isEmpty() ? NONE : new Namespace(name);
    }

    /** Returns true for the cluster scope. */
    public boolean isNone() {
        return name.isEmpty();
    }

    /**
     * Returns true for the namespaces that Kubernetes and Portolan keep for themselves in a member.
     */
    public boolean isSystem() {
        return switch (name) {
            case "kube-system", "kube-public", "kube-node-lease" -> true;
            default -> equals(SYSTEM);
        };
    }

    /**
     * Compares by name. Handwritten because the DNS server calls it from the first query on, and
     * the JIT compiles it sooner than a record's generated method.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Namespace namespace && namespace.name.equals(name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public int compareTo(Namespace other) {
        return this == other ? 0 : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
