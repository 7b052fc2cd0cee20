package dev.portolan.propagation.report;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;

/**
 * Checks a status that members have supplied: one value of a wrong type would break every list in
 * Go's clients. Thread-safe.
 */
@FunctionalInterface
public interface StatusCheck {
    StatusCheck NONE = (_, _) -> Optional.empty();

    /**
     * Returns the first value that does not fit the schema of a kind, in an object that has only a
     * status.
     */
    Optional<String> problem(ResourceType type, Document object);
}
