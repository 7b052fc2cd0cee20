package dev.portolan.model.access;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

/**
 * An action for RBAC to authorize. It corresponds to the resource and non-resource attributes of a Kubernetes SubjectAccessReview.
 */
public sealed interface Attempt {
    /**
 * Returns the verb, such as {@code get}, {@code list} or {@code create}.
 */
    String verb();

    /**
 * Returns the request's namespace, or {@link Namespace#NONE} at the cluster scope.
 */
    Namespace namespace();

    /**
 * A request for an API resource.
 * @param resource the plural name, with the subresource if there is one: {@code pods/log}
 * @param name the object's name; empty for a whole collection
 */
    record OnResource(String verb, String group, String resource, Namespace namespace, String name)
            implements Attempt {
        /** Every verb on every resource: only a cluster administrator is allowed this. */
        public static final OnResource EVERYTHING =
                new OnResource("*", "*", "*", Namespace.NONE, "");

        /**
 * Returns a request for all objects of a type.
 */
        public static OnResource of(String verb, ResourceType type, Namespace namespace) {
            return new OnResource(verb, type.group(), type.plural(), namespace, "");
        }

        /**
 * Returns a copy that targets a single object.
 */
        public OnResource named(String object) {
            return new OnResource(verb, group, resource, namespace, object);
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

    /**
 * A request for a non-resource URL, such as {@code /version}.
 */
    record OnPath(String verb, String path) implements Attempt {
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
