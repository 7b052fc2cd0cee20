package dev.portolan.model.access;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/**
 * An action for RBAC to authorize. It corresponds to the resource and non-resource attributes of a
 * Kubernetes SubjectAccessReview.
 */
public sealed interface AccessRequest {
    /** Returns the verb, such as {@code get}, {@code list} or {@code create}. */
    String verb();

    /** Returns the request's namespace, or {@link Namespace#NONE} at the cluster scope. */
    Namespace namespace();

    /**
     * A request for an API resource.
     *
     * @param resource the plural name, with the subresource if there is one: {@code pods/log}
     * @param name the object's name; empty for a whole collection
     */
    record Resource(String verb, String group, String resource, Namespace namespace, String name)
            implements AccessRequest {
        /** Every verb on every resource: only a cluster administrator is allowed this. */
        public static final Resource EVERYTHING = new Resource("*", "*", "*", Namespace.NONE, "");

        /** Returns a request for all objects of a type. */
        public static Resource of(String verb, ResourceType type, Namespace namespace) {
            return new Resource(verb, type.group(), type.plural(), namespace, "");
        }

        /** Returns a copy that targets a single object. */
        public Resource withName(String objectName) {
            return new Resource(verb, group, resource, namespace, objectName);
        }

        /** Returns the request to use a verb on one object. */
        public static Resource of(String verb, ResourceKey key) {
            return of(verb, key.type(), key.namespace()).withName(key.name());
        }

        @Override
        public String toString() {
            return verb
                    + " resource \""
                    + resource
                    + "\" in API group \""
                    + group
                    + "\" "
                    + (namespace.isNone()
                            ? "at the cluster scope"
                            : "in the namespace \"" + namespace + "\"");
        }
    }

    /** A request for a non-resource URL, such as {@code /version}. */
    record NonResource(String verb, String path) implements AccessRequest {
        @Override
        public Namespace namespace() {
            return Namespace.NONE;
        }

        @Override
        public String toString() {
            return verb + " path \"" + path + "\"";
        }
    }
}
