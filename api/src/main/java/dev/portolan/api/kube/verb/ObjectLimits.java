package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.model.patch.JsonTreeLimits;

import java.util.Optional;

/**
 * Size limits on a whole object, which patches and managed fields can grow beyond the limits of a
 * request body.
 */
final class ObjectLimits {
    /** Every write compares the object with the fields of each manager. */
    private static final int MAX_FIELD_MANAGERS = 128;

    private ObjectLimits() {}

    /**
     * Checks an object.
     *
     * @throws ApiException 413 if it exceeds a limit
     */
    static void check(JsonNode object) {
        Optional<String> problem = new JsonTreeLimits().check(object);
        if (problem.isPresent()) {
            throw ApiErrors.tooLarge("the object, with its managedFields, " + problem.get());
        }
        if (object.path("metadata").path("managedFields").size() > MAX_FIELD_MANAGERS) {
            throw ApiErrors.tooLarge(
                    "metadata.managedFields has more than "
                            + MAX_FIELD_MANAGERS
                            + " entries; reuse a field manager's name");
        }
    }
}
