package dev.portolan.api.kube.verb;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The admission of kinds whose objects stand for native objects, such as KubeFed's. Thread-safe;
 * calls may block.
 */
public interface TranslationAdmission {
    /** Admits everything as it is. */
    Factory NONE = (_, _, _) -> new TranslationAdmission() {};

    /** The source of the admission for each {@link VerbDispatcher}. */
    @FunctionalInterface
    interface Factory {
        /**
         * @param verbs handles the requests for the native objects, in the same store
         */
        TranslationAdmission create(
                ResourceStore store,
                KindLookup kinds,
                Function<ResourceRequest, ApiResponse> verbs);
    }

    /** Prepares an authorized request that may create an object in a namespace. */
    default void beforeCreate(UserIdentity caller, Namespace namespace) {}

    /**
     * Checks a create or an update of any object, and returns the object to store.
     *
     * @throws dev.portolan.api.protocol.ApiException if the object or one that it stands for is
     *     refused
     */
    default Document admit(ObjectWrite write, Consumer<String> warnings) {
        return write.object();
    }

    /**
     * Checks the deletion of any object.
     *
     * @throws dev.portolan.api.protocol.ApiException if the caller may not delete or change the
     *     native objects
     */
    default void admitDelete(UserIdentity caller, ResourceType type, Document object) {}
}
