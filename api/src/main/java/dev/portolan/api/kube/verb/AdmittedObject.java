package dev.portolan.api.kube.verb;

import dev.portolan.model.resource.Document;

import java.util.List;

/**
 * An object that has passed validation, admission and authorization, and may be stored.
 *
 * @param warnings messages to return to the client in {@code Warning} headers
 */
record AdmittedObject(Document content, List<String> warnings) {
    AdmittedObject {
        warnings = List.copyOf(warnings);
    }
}
