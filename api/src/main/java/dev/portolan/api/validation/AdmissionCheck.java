package dev.portolan.api.validation;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/**
 * A validating admission check on an object that is about to be stored. Implementations are pure:
 * they read nothing but their {@link Input}.
 */
@FunctionalInterface
public interface AdmissionCheck {
    /** Checks an object. Must not throw for an object that passed schema validation. */
    Review review(Input input);

    /**
     * The input of an admission check.
     *
     * @param object the object to be stored
     * @param oldObject the currently stored object; empty for a create
     * @param objectLister read access to other stored objects
     */
    record Input(
            ServedKind kind,
            Document object,
            Optional<Document> oldObject,
            ObjectLister objectLister) {
        public boolean hasType(ResourceType type) {
            return kind.type().equals(type);
        }
    }

    /** Read access to the objects in this node's local copy of the store. */
    @FunctionalInterface
    interface ObjectLister {
        /**
         * Returns the objects of a type in one namespace, or in all namespaces for {@link
         * Namespace#NONE}.
         */
        List<Document> list(ResourceType type, Namespace namespace);
    }

    /**
     * The result of an admission check.
     *
     * @param causes the reasons for denying the write; empty if it is allowed
     * @param warnings warnings to return to the client
     */
    record Review(List<StatusCause> causes, List<String> warnings) {
        public static final Review ALLOWED = new Review(List.of(), List.of());

        public Review {
            causes = List.copyOf(causes);
            warnings = List.copyOf(warnings);
        }

        public static Review denied(StatusCause cause) {
            return new Review(List.of(cause), List.of());
        }

        public static Review allowedWithWarnings(List<String> warnings) {
            return new Review(List.of(), warnings);
        }
    }
}
