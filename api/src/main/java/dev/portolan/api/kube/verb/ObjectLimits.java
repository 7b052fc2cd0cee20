package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.interpreters.patch.JsonTreeLimits;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;

/**
 * Size limits on a whole object, which patches and managed fields can grow beyond the limits of a
 * request body.
 */
final class ObjectLimits {
    /** Every write compares the object with the fields of each manager. */
    private static final int MAX_FIELD_MANAGERS = 128;

    /** Keeps the writers of a status from using up the entries that the object's owner needs. */
    private static final int MAX_STATUS_MANAGERS = 32;

    private static final int MAX_MANAGER_LENGTH = 128;

    /** Defaults cannot take a smaller object to the limits. */
    private static final int LARGE_OBJECT_BYTES = 64 * 1024;

    private ObjectLimits() {}

    /** Checks an object with its defaults, because every later patch applies to that form. */
    static void checkServed(ServedKind kind, Document stored, Document previous) {
        // An object that is already above the limit must stay writable for its owner.
        if (statusManagers(stored) > statusManagers(previous)) {
            checkCount(statusManagers(stored), MAX_STATUS_MANAGERS, "entries for the status");
        }
        check(
                (stored.weight() > LARGE_OBJECT_BYTES ? KindDefaults.served(kind, stored) : stored)
                        .node());
    }

    /**
     * Checks an object.
     *
     * @throws ApiException 413 if it exceeds a limit
     */
    static void check(JsonNode object) {
        Optional<String> problem = new JsonTreeLimits().check(object);
        if (problem.isPresent()) {
            throw ApiErrors.tooLarge(
                    "the object, with its defaults and managedFields, " + problem.get());
        }
        checkCount(
                object.path("metadata").path("managedFields").size(),
                MAX_FIELD_MANAGERS,
                "entries");
    }

    private static long statusManagers(Document object) {
        return object.items("metadata", "managedFields").stream()
                .filter(manager -> manager.path("subresource").asText().equals("status"))
                .count();
    }

    /**
     * @throws ApiException 422 if the name is longer than Kubernetes allows
     */
    static void checkFieldManager(ApiRequest request) {
        if (request.parameter("fieldManager").orElse("").length() > MAX_MANAGER_LENGTH) {
            String options =
                    switch (request.method()) {
                        case "POST" -> "CreateOptions";
                        case "PUT" -> "UpdateOptions";
                        default -> "PatchOptions";
                    };
            throw ApiErrors.invalid(
                    "meta.k8s.io",
                    options,
                    "",
                    List.of(
                            StatusCause.invalid(
                                    "fieldManager",
                                    "may not be more than " + MAX_MANAGER_LENGTH + " bytes")));
        }
    }

    private static void checkCount(long count, int limit, String what) {
        if (count > limit) {
            throw ApiErrors.tooLarge(
                    "metadata.managedFields has more than %d %s; reuse a field manager's name"
                            .formatted(limit, what));
        }
    }
}
