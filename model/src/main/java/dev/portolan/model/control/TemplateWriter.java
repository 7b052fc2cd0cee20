package dev.portolan.model.control;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.Optional;

/**
 * The port through which a leader's loop writes a template under the validation and admission of
 * the API.
 */
@FunctionalInterface
public interface TemplateWriter {
    String FIELD_MANAGER = "portolan-take-over";

    /**
     * Replaces an object, or creates it if it has no UID. Blocks, and returns the message of a
     * refusal.
     */
    Optional<String> write(ResourceKey key, Document template);
}
